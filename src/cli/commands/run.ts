/**
 * `sheaf run`: runs a job on this machine or on a cluster.
 */

import { Option } from "commander";
import {
  ATTEMPTS_MAX_DEFAULT,
  SLOT_MEMORY_BYTES_DEFAULT,
  SPLIT_BYTES_DEFAULT,
  TASK_TIMEOUT_MS_DEFAULT,
} from "../../base/limits.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { identityOptions, ON_A_CLUSTER, WAIT_FOLLOWING } from "../flags/cluster-options.ts";
import type { TypedRunFlags } from "../flags/run-flags.ts";
import type { CommandDefinition } from "./command.ts";

const CLUSTER_OPTIONS = [
  new Option(
    "--masters <HOST:PORT,...>",
    "run the job on a cluster: the addresses of some or all of its masters",
  ),
  new Option("--detach", "submit the job, print its id on standard output, and exit"),
  new Option("--priority <N>", "jobs with a higher priority run first, -100 to 100 (default: 0)"),
  new Option(
    "--slowstart <SHARE>",
    "share of map tasks that complete before reduce tasks start, 0 to 1",
  ),
  new Option(
    "--no-backups",
    "never run a second attempt beside a slow one; for jobs with side effects",
  ),
  new Option("--slow-start <SHARE>").conflicts("slowstart").hideHelp(),
  ...identityOptions(WAIT_FOLLOWING),
];

const SPARK_OPTIONS = [
  new Option(
    "--on <ENGINE>",
    "run the job on Spark: --on spark. All after -- goes to spark-submit",
  ),
  new Option("--spark-log <FILE>", "append what Spark prints to FILE"),
];

export const run: CommandDefinition<TypedRunFlags> = {
  name: "run",
  summary: "run a job on this machine, or on a cluster",
  description:
    "Runs a job on this machine, one worker thread per slot, on a cluster (--masters), or on Spark " +
    "(--on spark).",
  usage: "JOB INPUT... -o DIR [options]",
  arguments: [
    ["[JOB]", "a module whose default export is a job, in TypeScript or JavaScript"],
    [
      "[INPUT...]",
      "files, folders (with all below them, except names that begin with . or _) and globs in " +
        "quotes, on disk or as s3://BUCKET/KEY or hdfs:///PATH; - for standard input; none for a job whose source() lists its input",
    ],
  ],
  options: [
    new Option(
      "-o, --output <DIR>",
      "the folder for the result, s3://BUCKET/PREFIX or hdfs:///PATH; it must be empty or missing. For formats of " +
        "tables and documents, a name such as report.csv is one file; - is standard output",
    ),
    new Option("--one-file", "write the parts into one file, one after the other, for any format"),
    new Option("--overwrite", "replace the contents of the output folder when the job succeeds"),
    new Option(
      "-R, --partitions <N>",
      "number of reduce tasks and of output parts (default: by the size of the input, up to 32)",
    ),
    new Option("--reducers <N>", "the same as -R").conflicts("partitions").hideHelp(),
    new Option(
      "--slots <N>",
      "number of tasks that run at once (default: the number of cores, as far as the memory allows)",
    ),
    new Option(
      "--memory <SIZE>",
      `memory for each slot (default: ${sizeInWords(SLOT_MEMORY_BYTES_DEFAULT)}, or less in a small container)`,
    ),
    new Option(
      "--split-size <SIZE>",
      `input of one map task (default: ${sizeInWords(SPLIT_BYTES_DEFAULT)}; less if the job sorts ` +
        "its records: at most half of --memory; more on one machine if it combines numbers)",
    ),
    new Option(
      "--map-tasks <N>",
      "cut the input into at least N map tasks; for few lines that each take long",
    ),
    new Option(
      "--param <NAME=VALUE>",
      "set a param of the job; can be given several times",
    ).argParser(collect),
    new Option(
      "--env <NAME[=VALUE]>",
      "set a variable in the job's process.env; without =VALUE, to its value here",
    ).argParser(collect),
    new Option(
      "--skip-bad-records <N>",
      "skip up to N records that fail twice, or files that cannot be read, and name them in " +
        "_bad/ (default: 0)",
    ),
    new Option(
      "--task-timeout <TIME>",
      `end an attempt that makes no progress (default: ${durationInWords(TASK_TIMEOUT_MS_DEFAULT)})`,
    ),
    new Option("--max-attempts <N>", `attempts of a task (default: ${ATTEMPTS_MAX_DEFAULT})`),
    new Option(
      "--audit <SHARE>",
      "run some of the tasks twice, such as 5%, and warn of those that give other results",
    ),
    new Option(
      "--work-dir <DIR>",
      "where intermediate data goes (default: the system's temporary folder)",
    ),
    new Option("--inline", "run all tasks in this process, one after the other; for a debugger"),
    new Option(
      "--show <N>",
      "print the first N lines of the result on standard output, up to 1,000",
    ).conflicts(["json", "detach"]),
    new Option("--ui", "open the page of the run in the browser: see sheaf ui"),
    new Option(
      "--report <FILE>",
      "write how the run went into FILE, a page that opens in a browser without a network",
    ).conflicts("detach"),
    new Option("--no-records", "leave records, keys and console output out of the report"),
    new Option("--json", "print every event as a line of JSON on standard output"),
    new Option("-q, --quiet", "print nothing but errors"),
    ...CLUSTER_OPTIONS.map((option) => option.helpGroup(ON_A_CLUSTER)),
    ...SPARK_OPTIONS.map((option) => option.helpGroup("On Spark:")),
  ],
  examples: `
Examples:
  Count the words of every text file below a folder:
    $ sheaf run word-count.ts texts/ -o counts

  Read what another program writes:
    $ unzip -p texts.zip | sheaf run word-count.ts - -o counts

  Read several files, write four parts, and replace an older result:
    $ sheaf run word-count.ts a.txt "logs/**/*.gz" -o counts -R 4 --overwrite

  Read all objects below a prefix on S3, and write the result to S3 (see docs/how-to/s3.md):
    $ sheaf run word-count.ts s3://logs/2024/ -o s3://results/counts

  Write one file, or write to standard output for another program:
    $ sheaf run word-count.ts texts/ -o counts.txt --one-file
    $ sheaf run word-count.ts texts/ -o - | sort -k2nr | head

  Set a param of the job:
    $ sheaf run grep.ts logs/ -o errors --param 'pattern=ERROR|FATAL'

  Use less memory and fewer threads:
    $ sheaf run sort.ts big.txt -o sorted --slots 2 --memory 64MB

  Skip up to ten records that make the job throw, and keep them in counts/_bad/:
    $ sheaf run word-count.ts texts/ -o counts --skip-bad-records 10

  See whether the result depends on a clock, on random numbers or on an order that may change:
    $ sheaf run word-count.ts texts/ -o counts --audit 10%

  See where the time went, which key is the largest and what failed, or send it to somebody:
    $ sheaf run word-count.ts texts/ -o counts --report report.html

  Stop at a breakpoint in your map function:
    $ node --inspect-brk node_modules/.bin/sheaf run word-count.ts a.txt -o counts --inline

  Follow a run from a program:
    $ sheaf run word-count.ts texts/ -o counts --json | jq -r .type

  Run on a cluster whose machines all see these paths; with --detach, do not wait for the end:
    $ export SHEAF_CERTS=certs
    $ sheaf run word-count.ts /data/texts -o /data/counts --masters 10.0.0.1:7077,10.0.0.2:7077
    $ sheaf run word-count.ts /data/texts -o /data/counts --masters 10.0.0.1:7077 --detach

  Run on a cluster of Spark (see docs/how-to/spark.md):
    $ sheaf run word-count.ts s3://logs/ -o s3://results/counts --on spark -- --master yarn

What map and reduce write to the console is kept in DIR/_logs/; with --inline it appears here.
For a month, this machine remembers how its runs went, without their records and keys. Only the
values of a key at which reduce failed are kept, for \`sheaf replay\`. With SHEAF_HISTORY=records it
keeps excerpts of all, and with SHEAF_HISTORY=off nothing.
Exit codes: 0 done, 1 the job failed, 2 the call was wrong, 3 the cluster is out of reach,
130 interrupted. The first Ctrl-C cancels the run and cleans up, the second one ends it at once.
Sizes: 64MB, 1.5GB, 512KB; a KB is 1024 bytes. Durations: 500ms, 30s, 5m, 1h.
`,
  async run([job, ...inputs], flags, dependencies) {
    const { runCommand } = await import("../run/run-command.ts");
    return await runCommand(job, inputs, flags, dependencies);
  },
};

/** Gathers the values of an option that may be given more than once. */
function collect(word: string, words: readonly string[] | undefined): readonly string[] {
  return [...(words ?? []), word];
}

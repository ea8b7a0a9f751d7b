/**
 * `sheaf run`: runs a job on this machine or on a cluster.
 */

import { Option } from "commander";
import { identityOptions, ON_A_CLUSTER, WAIT_FOLLOWING } from "../flags/cluster-options.ts";
import type { TypedRunFlags } from "../flags/run-flags.ts";
import { SETTING_FLAGS } from "../flags/setting-flags.ts";
import type { CommandDefinition } from "./command.ts";

/** The flags of the settings for any run, or of those that need a cluster. */
function settingOptions(needsCluster: boolean): Option[] {
  const rows = SETTING_FLAGS.filter(({ only }) => (only === "cluster") === needsCluster);
  return rows.map(({ option }) => option);
}

const CLUSTER_OPTIONS = [
  new Option(
    "--masters <HOST:PORT,...>",
    "run the job on a cluster: the addresses of some or all of its masters",
  ),
  new Option("--detach", "submit the job, print its id on standard output, and exit"),
  ...settingOptions(true),
  new Option("--slow-start <SHARE>").conflicts("slowstart").hideHelp(),
  ...identityOptions(WAIT_FOLLOWING),
];

const SPARK_OPTIONS = [
  new Option(
    "--on <ENGINE>",
    "run the job on Spark: --on spark. Arguments after -- go to spark-submit",
  ),
  new Option("--spark-log <FILE>", "append Spark's output to FILE"),
];

/** Only `sheaf run` has these. The second marks the process of one run of a watch. */
const WATCH_OPTIONS = [
  new Option(
    "--watch",
    "run again whenever the job, its imports, its files or its input change, until Ctrl-C",
  ).conflicts(["masters", "on", "ui"]),
  new Option("--watched").hideHelp(),
  new Option("--own-output <stamp>").hideHelp(),
];

interface WatchFlags {
  readonly watch?: true;
  readonly watched?: true;
  readonly ownOutput?: string;
}

export const run: CommandDefinition<TypedRunFlags & WatchFlags> = {
  name: "run",
  summary: "run a job on this machine, or on a cluster",
  description:
    "Runs a job on this machine, one worker thread per slot, on a cluster (--masters), or on Spark " +
    "(--on spark).",
  usage: "JOB INPUT... -o DIR [options]",
  arguments: [
    [
      "[JOB]",
      "a module whose default export is a dataset or a job, in TypeScript or JavaScript; " +
        "FILE#NAME for a named export",
    ],
    [
      "[INPUT...]",
      "files, folders (recursively, except names that begin with . or _) and globs in quotes, " +
        "on disk or as s3://BUCKET/KEY or hdfs:///PATH; - for standard input; none if the job " +
        "names its input itself, or with --input",
    ],
  ],
  options: [
    ...settingOptions(false),
    new Option("--reducers <N>", "the same as -R").conflicts("partitions").hideHelp(),
    new Option(
      "--show <N>",
      "print the first N lines of the result on standard output, up to 1,000",
    ).conflicts(["json", "detach"]),
    new Option(
      "--analyze",
      "after the run of a dataset, print the rows and the time of each operator",
    ).conflicts(["detach", "inline"]),
    ...WATCH_OPTIONS,
    new Option("--ui", "open the run in the web UI: see sheaf ui"),
    new Option(
      "--report <FILE>",
      "write a self-contained HTML report of the run to FILE",
    ).conflicts("detach"),
    new Option("--no-records", "leave records, keys and console output out of the report"),
    new Option("--json", "print every event as a line of JSON on standard output"),
    new Option("-q, --quiet", "print only errors"),
    ...CLUSTER_OPTIONS.map((option) => option.helpGroup(ON_A_CLUSTER)),
    ...SPARK_OPTIONS.map((option) => option.helpGroup("On Spark:")),
  ],
  examples: `
Examples:
  Run a dataset on a table. The output's extension selects its format; - shows the records:
    $ sheaf run sales.ts sales.csv -o revenue.parquet
    $ sheaf run sales.ts sales.csv -o -

  Pass named inputs (\`sheaf explain\` accepts the same arguments and prints the plan):
    $ sheaf run join.ts --input sales=sales.csv --input "customers=crm/*.csv" -o revenue.csv

  Count the words of every text file below a folder:
    $ sheaf run word-count.ts texts/ -o counts

  Read standard input:
    $ unzip -p texts.zip | sheaf run word-count.ts - -o counts

  Read several files, write four parts, and replace an older result:
    $ sheaf run word-count.ts a.txt "logs/**/*.gz" -o counts -R 4 --overwrite

  Read all objects below a prefix on S3, and write the result to S3 (see docs/how-to/s3.md):
    $ sheaf run word-count.ts s3://logs/2024/ -o s3://results/counts

  Write one file, or write to standard output for another program:
    $ sheaf run word-count.ts texts/ -o counts.txt --one-file
    $ sheaf run word-count.ts texts/ -o - | sort -k2nr | head

  Run again after each edit, and see the first records:
    $ sheaf run sales.ts sales.csv -o revenue.csv --watch

  Set a param of the job:
    $ sheaf run grep.ts logs/ -o errors --param 'pattern=ERROR|FATAL'

  Compute only what has changed since the last run, or resume after a failure:
    $ sheaf run word-count.ts texts/ -o counts --overwrite --cache .cache

  Use less memory and fewer threads:
    $ sheaf run sort.ts big.txt -o sorted --slots 2 --memory 64MB

  Skip up to ten records that make the job throw, and keep them in counts/_bad/:
    $ sheaf run word-count.ts texts/ -o counts --skip-bad-records 10

  Check whether the result is deterministic:
    $ sheaf run word-count.ts texts/ -o counts --audit 10%

  Write a shareable report of timings, hot keys and failures:
    $ sheaf run word-count.ts texts/ -o counts --report report.html

  Stop at a breakpoint in your map function:
    $ node --inspect-brk node_modules/.bin/sheaf run word-count.ts a.txt -o counts --inline

  Follow a run from a program:
    $ sheaf run word-count.ts texts/ -o counts --json | jq -r .type

  Run on a cluster whose machines all see these paths; with --detach, do not wait for the end:
    $ export SHEAF_CERTS=certs
    $ sheaf run word-count.ts /data/texts -o /data/counts --masters 10.0.0.1:7077,10.0.0.2:7077
    $ sheaf run word-count.ts /data/texts -o /data/counts --masters 10.0.0.1:7077 --detach

  Run on a Spark cluster (see docs/how-to/spark.md):
    $ sheaf run word-count.ts s3://logs/ -o s3://results/counts --on spark -- --master yarn

What your functions write to the console is kept in _logs/ of the output; with --inline it appears
here.
Local runs stay in the history for a month, without their records and keys. Only the
values of a key at which reduce failed are kept, for \`sheaf replay\`. With SHEAF_HISTORY=records it
keeps excerpts of all, and with SHEAF_HISTORY=off nothing.
Exit codes: 0 done, 1 the job failed, 2 usage error, 3 cluster unreachable,
130 interrupted. The first Ctrl-C cancels the run and cleans up, the second one ends it at once.
Sizes: 64MB, 1.5GB, 512KB; a KB is 1024 bytes. Durations: 500ms, 30s, 5m, 1h.
`,
  async run([job, ...inputs], { watch, watched, ownOutput, ...flags }, dependencies) {
    if (watch) {
      const { watchCommand } = await import("../watch/watch-command.ts");
      return await watchCommand(job, inputs, flags, dependencies);
    }
    if (watched) {
      const { watchedRun } = await import("../watch/watched-run.ts");
      return await watchedRun(job, inputs, { ...flags, ownOutput }, dependencies);
    }
    const { runCommand } = await import("../run/run-command.ts");
    return await runCommand(job, inputs, flags, dependencies);
  },
};

/** The options of `sheaf run` that other commands take, too. */
export const SHARED_RUN_OPTIONS: Option[] = run.options!.filter(
  (it) => !WATCH_OPTIONS.includes(it),
);

/** The options of `sheaf run`, for a command whose help lists only those in `listed`. */
export function unlistedRunOptions(listed: readonly string[]): Option[] {
  return SHARED_RUN_OPTIONS.map((option) =>
    listed.includes(option.long!)
      ? option
      : Object.assign(new Option(option.flags), option).hideHelp(),
  );
}

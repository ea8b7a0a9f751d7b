/**
 * `sheaf stream`: runs a mapper and a reducer in any language, as Hadoop Streaming does.
 */

import { Option } from "commander";
import type { StreamFlags } from "../stream/stream-flags.ts";
import type { CommandDefinition } from "./command.ts";
import { SHARED_RUN_OPTIONS } from "./run.ts";

/** The flags of `sheaf run` that mean nothing for scripts. */
const ONLY_FOR_JOBS = ["--input", "--param", "--skip-bad-records", "--audit"];

const SCRIPT_OPTIONS = [
  new Option("--mapper <CMD>", "the shell command that reads the lines of a split"),
  new Option("--combiner <CMD>", "the shell command that reads the sorted lines of one mapper"),
  new Option(
    "--reducer <CMD>",
    "the shell command that reads the sorted lines of a partition; without it, these lines are " +
      "the output; with NONE, the mapper's lines are, unsorted",
  ),
  new Option("--key-fields <N>", "the key is the first N fields of a mapper's line (default: 1)"),
  new Option("--separator <TEXT>", "the field separator (default: a tab)"),
  new Option(
    "--partition-fields <N>",
    "lines go to the same reducer if the first N fields of their keys are equal",
  ),
  new Option("--order <KEYS>", "the order of keys, as for sort: '-k1,1 -k2,2nr' (default: bytes)"),
  new Option(
    "-D, --define <NAME=VALUE>",
    "set a Hadoop property, which scripts see as an environment variable",
  ).argParser((word, words: readonly string[] = []) => [...words, word]),
];

/** The same flag as that of `sheaf run`, with the default of this command. */
function forScripts(option: Option): Option {
  if (option.long === "--partitions") {
    return new Option(option.flags, "number of reduce tasks and of output parts (default: 1)");
  }
  if (option.long !== "--split-size") return option;
  return new Option(option.flags, "input of one map task (default: 16MB to 64MB, by the input)");
}

export const stream: CommandDefinition<StreamFlags> = {
  name: "stream",
  summary: "run a mapper and a reducer in any language",
  description:
    "Runs commands that read and write lines, as Hadoop Streaming does. The key of a line ends at " +
    "its first tab, and a reducer gets its lines sorted by their keys. Hadoop's own options work, too.",
  usage: "--mapper CMD INPUT... -o DIR [options]",
  arguments: [["[INPUT...]", "files, folders and globs, as for sheaf run; - for standard input"]],
  options: [
    ...SCRIPT_OPTIONS,
    ...SHARED_RUN_OPTIONS.filter(({ long }) => !ONLY_FOR_JOBS.includes(long!)).map(forScripts),
  ],
  examples: `
Examples:
  Count words:
    $ sheaf stream --mapper "tr -s ' ' '\\n'" --reducer 'uniq -c' texts/ -o counts

  Run scripts on a cluster, with four reducers:
    $ sheaf stream --mapper map.py --reducer reduce.py --file map.py --file reduce.py \\
        /data/logs -o /data/out -R 4 --masters 10.0.0.1:7077

  Give each user's lines to one reducer, the largest number first:
    $ sheaf stream --mapper cat --reducer ./top.py --key-fields 2 --partition-fields 1 \\
        --order '-k1,1 -k2,2nr' scores.tsv -o top -R 4

  Run a Hadoop command line, with "sheaf stream" instead of "hadoop jar ...":
    $ sheaf stream -files map.py,reduce.py -input in -output out -mapper map.py -reducer reduce.py

What scripts write to standard error is kept in DIR/_logs/. See docs/how-to/streaming.md.
Exit codes: 0 done, 1 the job failed, 2 usage error, 3 cluster unreachable,
130 interrupted.
`,
  async respell(words) {
    return (await import("../stream/hadoop-words.ts")).fromHadoop(words);
  },
  async run(inputs, flags, dependencies) {
    const { streamCommand } = await import("../stream/stream-command.ts");
    return await streamCommand(inputs, flags, dependencies);
  },
};

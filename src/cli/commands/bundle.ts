/**
 * `sheaf bundle`: packs jobs for spark-submit.
 */

import { Option } from "commander";
import { SETTING_FLAGS } from "../flags/setting-flags.ts";
import type { BundleFlags } from "../spark/bundle-command.ts";
import type { CommandDefinition } from "./command.ts";

export const bundle: CommandDefinition<BundleFlags> = {
  name: "bundle",
  summary: "package jobs for spark-submit",
  description:
    "Writes sheaf.zip and sheaf.py for spark-submit. The archive contains the jobs, Sheaf and " +
    "Node, so the cluster needs only Spark.",
  usage: "JOB... --for spark -o DIR [options]",
  arguments: [["[JOB...]", "modules whose default export is a job"]],
  options: [
    new Option("--for <ENGINE>", "the target engine: spark"),
    new Option("-o, --output <DIR>", "the folder for the two files; older ones are replaced"),
    SETTING_FLAGS.find(({ name }) => name === "files")!.option,
    new Option("--node <FILE>", "the Node binary for the cluster (default: this one, on Linux)"),
    new Option("--no-node", "omit Node, if every machine has it installed"),
  ],
  examples: `
Examples:
  Pack two jobs:
    $ sheaf bundle word-count.ts sort.ts --for spark -o spark-files

  Run one of them. sheaf.py accepts the same arguments as \`sheaf run\`:
    $ spark-submit --master yarn --deploy-mode cluster --py-files spark-files/sheaf.zip \\
        spark-files/sheaf.py word-count.ts hdfs:///texts -o hdfs:///counts

See docs/how-to/spark.md.
`,
  async run(jobs, flags, dependencies) {
    const { bundleCommand } = await import("../spark/bundle-command.ts");
    return await bundleCommand(jobs, flags, dependencies);
  },
};

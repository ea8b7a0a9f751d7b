/** `sheaf peek`: shows the records that a job would read from files. */

import { Option } from "commander";
import type { PeekFlags } from "../peek/peek-command.ts";
import type { CommandDefinition } from "./command.ts";

export const peek: CommandDefinition<PeekFlags> = {
  name: "peek",
  summary: "show what is in files, and the line of TypeScript that reads them",
  description:
    "Shows what a job would get from files: format, columns and their kinds, and the first records; " +
    "and the dataset that reads them, which runs as it is. Its format is also the `input` of defineJob.",
  usage: "FILE... [options]",
  arguments: [
    [
      "[FILE...]",
      "files, folders and globs in quotes, as `sheaf run` takes them; - for standard input",
    ],
  ],
  options: [new Option("-n, --records <N>", "how many records to show, up to 100 (default: 3)")],
  examples: `
Examples:
  $ sheaf peek sales.csv
  $ sheaf peek -n 1 "exports/*.parquet" s3://logs/2024/
  $ unzip -p export.zip | sheaf peek -

The kinds of the columns are those of the first 200 records. If a later record has another kind, it
is a bad record for the job. Files may be compressed or in archives.
Exit codes: 0 done; 2 the call was wrong, or names no file.
`,
  async run(files, flags, dependencies) {
    const { peekCommand } = await import("../peek/peek-command.ts");
    return await peekCommand(files, flags, dependencies);
  },
};

/** `sheaf peek`: shows the records that a job would read from files. */

import { Option } from "commander";
import type { PeekFlags } from "../peek/peek-command.ts";
import type { CommandDefinition } from "./command.ts";

/** `sheaf eval` has them too. */
export function readOptions(): Option[] {
  return [
    new Option(
      "--sheet <NAME>",
      "the sheet to read in Excel workbooks, or a /pattern/ for several",
    ),
    new Option("--header", "CSV files and sheets have a header (default: detected)"),
    new Option("--no-header", "they have no header"),
  ];
}

export const peek: CommandDefinition<PeekFlags & { readonly stats?: true }> = {
  name: "peek",
  summary: "preview files and print the TypeScript that reads them",
  description:
    "Shows the format, column types and first records of files, and a runnable dataset that " +
    "reads them. The same reader works as the `input` of defineJob.",
  usage: "FILE... [options]",
  arguments: [
    ["[FILE...]", "files, folders and globs in quotes, as for `sheaf run`; - for standard input"],
  ],
  options: [
    new Option("-n, --records <N>", "how many records to show, up to 100 (default: 3)"),
    new Option("--stats", "read all records, and summarize each column").conflicts("records"),
    ...readOptions(),
  ],
  examples: `
Examples:
  $ sheaf peek sales.csv
  $ sheaf peek --stats sales.csv
  $ sheaf peek -n 1 "exports/*.parquet" s3://logs/2024/
  $ unzip -p export.zip | sheaf peek -

Column types are inferred from the first few megabytes; the output says so if the file has more.
A later record of another type is a bad record for the job. Files may be compressed or in archives.
Exit codes: 0 done; 2 usage error, or no matching file or sheet.
`,
  async run(files, flags, dependencies) {
    if (flags.stats && files.length > 0) {
      const { statsCommand } = await import("../eval/column-stats.ts");
      return await statsCommand(files, flags, dependencies);
    }
    const { peekCommand } = await import("../peek/peek-command.ts");
    return await peekCommand(files, flags, dependencies);
  },
};

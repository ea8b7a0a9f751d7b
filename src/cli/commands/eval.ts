/** `sheaf eval`: answers a question that is too small for a file. */

import { Option } from "commander";
import type { EvalFlags } from "../eval/eval-command.ts";
import type { CommandDefinition } from "./command.ts";
import { unlistedRunOptions } from "./run.ts";

export const evaluate: CommandDefinition<EvalFlags> = {
  name: "eval",
  summary: "answer a question about files with one line of TypeScript",
  description:
    "Runs one expression over rows, the dataset of the inputs, in the format and with the kinds " +
    "of columns that `sheaf peek` finds. It takes all options of `sheaf run`.",
  usage: "EXPRESSION INPUT... [options]",
  arguments: [
    ["[EXPRESSION]", "TypeScript that gives a dataset, in single quotes"],
    ["[INPUT...]", "as `sheaf run` takes them; the first file decides the format"],
  ],
  options: [
    new Option("--print-job", "print the job file that does the same, and run nothing"),
    ...unlistedRunOptions(["--input", "--output"]),
  ],
  examples: `
Examples:
  $ sheaf eval 'rows.groupBy("country").count()' orders.csv
  $ sheaf eval 'rows.filter((line) => line.includes("ERROR")).take(20)' "logs/*.gz"
  $ sheaf eval rows orders.csv -o orders.parquet

  Each named input is a variable:
  $ sheaf eval 'rows.antiJoin(customers, "customer", "id")' orders.csv --input customers=c.parquet

  Let a line grow into a program:
  $ sheaf eval 'rows.groupBy("country").count()' orders.csv --print-job > countries.ts

Without -o, the result is a table on a terminal, and CSV in a pipe. The kinds of the columns are
those of the first 200 records. If a later cell of CSV has another kind, the run starts again.
With --skip-bad-records it skips and counts that record instead, and with --detach the job fails.
Exit codes: those of \`sheaf run\`.
`,
  async run([expression, ...inputs], flags, dependencies) {
    const { evalCommand } = await import("../eval/eval-command.ts");
    return await evalCommand(expression, inputs, flags, dependencies);
  },
};

/** `sheaf eval`: answers a question that is too small for a file. */

import { Option } from "commander";
import type { EvalFlags } from "../eval/eval-command.ts";
import type { CommandDefinition } from "./command.ts";
import { readOptions } from "./peek.ts";
import { unlistedRunOptions } from "./run.ts";

export const evaluate: CommandDefinition<EvalFlags> = {
  name: "eval",
  summary: "query files with one line of TypeScript",
  description:
    "Evaluates an expression over rows, a dataset of the inputs. Infers the format and column " +
    "types like `sheaf peek`, and accepts all `sheaf run` options.",
  usage: "EXPRESSION INPUT... [options]",
  arguments: [
    ["[EXPRESSION]", "a TypeScript expression that returns a dataset, in single quotes"],
    ["[INPUT...]", "as for `sheaf run`; the first file determines the format"],
  ],
  options: [
    new Option("--print-job", "print the equivalent job file without running it"),
    ...readOptions(),
    ...unlistedRunOptions(["--input", "--output"]),
  ],
  examples: `
Examples:
  $ sheaf eval 'rows.groupBy("country").count()' orders.csv
  $ sheaf eval 'rows.filter((line) => line.includes("ERROR")).take(20)' "logs/*.gz"
  $ sheaf eval rows orders.csv -o orders.parquet

  Each named input is a variable:
  $ sheaf eval 'rows.antiJoin(customers, "customer", "id")' orders.csv --input customers=c.parquet

  Save the query as a job file:
  $ sheaf eval 'rows.groupBy("country").count()' orders.csv --print-job > countries.ts

Without -o, the result is a table on a terminal, and CSV in a pipe. Column types are inferred
from the first 200 records. If a later CSV cell has another type, the run restarts.
With --skip-bad-records it skips and counts that record instead, and with --detach the job fails.
Exit codes: those of \`sheaf run\`.
`,
  async run([expression, ...inputs], flags, dependencies) {
    const { evalCommand } = await import("../eval/eval-command.ts");
    return await evalCommand(expression, inputs, flags, dependencies);
  },
};

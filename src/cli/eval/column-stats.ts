/** `sheaf peek --stats`: an expression for `sheaf eval` that gives one record for each column. */

import { usage } from "../../base/error.ts";
import { DAY_MS } from "../../types/times.ts";
import { typeName } from "../../types/type-names.ts";
import type { Dependencies } from "../dependencies.ts";
import { ROWS_TRIED } from "../peek/column-kinds.ts";
import { filesToPeek, peekFile } from "../peek/peek-file.ts";
import type { PeekedColumn, ReadFlags } from "../peek/peeked-file.ts";
import { withStandardInput } from "../run/standard-input.ts";
import { evalCommand } from "./eval-command.ts";
import { type EvalInput, evalInput } from "./eval-input.ts";

/** An aggregate has at most 250 measures. Several aggregates share one scan. */
const COLUMNS_PER_AGGREGATE = 27;
const STATS = ["missing", "distinct", "min", "max", "mean", "std", "q25", "q50", "q75"] as const;

export async function statsCommand(
  paths: readonly string[],
  given: ReadFlags,
  dependencies: Dependencies,
): Promise<number> {
  if (paths.includes("-")) {
    const copying = { onWait: () => undefined, example: "unzip -p FILE | sheaf peek --stats -" };
    return await withStandardInput(copying, dependencies, ({ url }) =>
      statsCommand(
        paths.map((path) => (path === "-" ? url : path)),
        given,
        dependencies,
      ),
    );
  }
  const input = await evalInput(paths, dependencies.cwd, false, given);
  // A table has no columns if its files are damaged. The reader of a file names the cause.
  if (input.declared?.columns.length === 0)
    await peekFile((await filesToPeek(paths, dependencies.cwd))[0]!, { given });
  if (input.record && "sampleOf" in input.record && input.record.sampleOf !== undefined)
    dependencies.stderr.write(`Only the fields of the first ${ROWS_TRIED} records are shown.\n`);
  const { sheet, header } = given;
  const read = { ...(sheet !== undefined && { sheet }), ...(header !== undefined && { header }) };
  const flags = { ...read, bigints: true, quiet: true, records: true } as const;
  return await evalCommand(statsOf(input), paths, { ...flags, rewrite: statsOf }, dependencies);
}

function statsOf({ record, declared, question }: EvalInput): string {
  const names = record && "fields" in record ? [...record.fields.keys()] : [];
  if (names.length === 0)
    throw usage(question ?? "--stats needs a table with columns, such as CSV, JSON or Parquet.");
  const known = new Map(declared?.columns.map((column) => [column.name, column]));
  const columns = names.map((name) => known.get(name) ?? { name, kind: "json" });
  const parts: string[] = [];
  while (columns.length > 0) parts.push(summaryOf(columns.splice(0, COLUMNS_PER_AGGREGATE)));
  return parts.length === 1 ? parts[0]! : `${parts.shift()}.concat(${parts})`;
}

function summaryOf(columns: readonly PeekedColumn[]): string {
  const measures = columns.map(measuresOf);
  const all = measures.flatMap((each, index) =>
    Object.entries(each).map(([stat, measure]) => `${stat}_${index}: of.${measure}`),
  );
  const records = columns.map((column, index) => {
    const result = (stat: string) =>
      stat in measures[index]! ? `all.${stat}_${index}` : "undefined";
    const type = typeOf(column, result);
    const shown = (stat: string) =>
      /^(min|max)$/.test(stat) && /^(date|day)/.test(column.kind)
        ? `(${type}) === "day" ? ${result(stat)}?.toISOString().split("T")[0] : ${result(stat)}`
        : result(stat);
    const stats = STATS.map((stat) => `${stat}: ${shown(stat)}`);
    return `{ column: ${JSON.stringify(column.name)}, type: ${type}, rows: all.rows, ${stats} }`;
  });
  return `rows.aggregate((of) => ({ rows: of.count(), ${all} })).flatMap((all) => [${records}])`;
}

function measuresOf({ name, kind, type, isUnsure }: PeekedColumn): Record<string, string> {
  const field = JSON.stringify(name);
  const value = `row?.[${field}]`;
  const only = (test: string) => `(row) => (${test} ? ${value} : undefined)`;
  // Lists and objects have no order.
  const ordered = /^(json|bytes)/.test(kind) ? only(`typeof ${value} !== "object"`) : field;
  const isNumeric =
    /^(int|decimal)$/.test(type?.kind ?? "") ||
    /^(decimal|bigint)/.test(kind) ||
    (/^(int|number)/.test(kind) && !isUnsure);
  const numeric = isNumeric
    ? field
    : only(`typeof ${value} === "number" || typeof ${value} === "bigint"`);
  return {
    missing: `count((row) => ${value} == null)`,
    distinct: `countDistinct(${field})`,
    min: `min(${ordered})`,
    max: `max(${ordered})`,
    ...((isNumeric || !/^(string|date|day|boolean|bytes)/.test(kind)) && {
      mean: `average(${numeric})`,
      std: `standardDeviation(${numeric})`,
      q25: `quantile(${numeric}, 0.25)`,
      q50: `quantile(${numeric}, 0.5)`,
      q75: `quantile(${numeric}, 0.75)`,
    }),
    ...(kind.startsWith("date") &&
      !type && {
        times: `count((row) => ${value} != null && ${value}.getTime() % ${DAY_MS} !== 0)`,
      }),
  };
}

/** An expression for the type of a column. Where the file states none, the results tell. */
function typeOf({ kind, type, isUnsure }: PeekedColumn, result: (stat: string) => string): string {
  const name = kind.replace("?", "");
  const isStated = name === "date" || (isUnsure && type?.kind === "decimal");
  if (type !== undefined) return JSON.stringify(isStated ? typeName(type) : name);
  const own = name === "date" ? `${result("times")} > 0 ? "date" : "day"` : JSON.stringify(name);
  return `${result("missing")} === all.rows ? "empty" : ${own}`;
}

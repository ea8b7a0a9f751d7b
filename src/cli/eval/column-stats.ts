/** `sheaf peek --stats`: an expression for `sheaf eval` that gives one record for each column. */

import { usage } from "../../base/error.ts";
import type { Dependencies } from "../dependencies.ts";
import type { ReadFlags } from "../peek/peeked-file.ts";
import { withStandardInput } from "../run/standard-input.ts";
import { evalCommand } from "./eval-command.ts";
import { type EvalInput, evalInput } from "./eval-input.ts";

/** An aggregate has at most 250 measures. Several aggregates share one scan. */
const COLUMNS_PER_AGGREGATE = 49;
const STATS = ["missing", "distinct", "min", "max", "mean"] as const;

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
  const { sheet, header } = given;
  const read = { ...(sheet !== undefined && { sheet }), ...(header !== undefined && { header }) };
  const flags = { ...read, quiet: true, records: true } as const;
  return await evalCommand(statsOf(input), paths, { ...flags, rewrite: statsOf }, dependencies);
}

function statsOf({ record, declared, question }: EvalInput): string {
  const names = record && "fields" in record ? [...record.fields.keys()] : [];
  if (names.length === 0)
    throw usage(question ?? "--stats needs a table with columns, such as CSV, JSON or Parquet.");
  const types = new Map(declared?.columns.map(({ name, kind }) => [name, kind.replace("?", "")]));
  const parts: string[] = [];
  while (names.length > 0) parts.push(summaryOf(names.splice(0, COLUMNS_PER_AGGREGATE), types));
  return parts.length === 1 ? parts[0]! : `${parts.shift()}.concat(${parts})`;
}

function summaryOf(names: readonly string[], types: ReadonlyMap<string, string>): string {
  const measures = names.flatMap((name, index) => {
    const [field, type = "json"] = [JSON.stringify(name), types.get(name)];
    const value = `row?.[${field}]`;
    const only = (test: string) => `(row) => (${test} ? ${value} : undefined)`;
    // Lists and objects have no order.
    const ordered = /^(json|bytes)/.test(type) ? only(`typeof ${value} !== "object"`) : field;
    const numeric = /^(decimal|bigint)/.test(type) ? field : only(`typeof ${value} === "number"`);
    const all = [
      `count((row) => ${value} == null)`,
      `countDistinct(${field})`,
      `min(${ordered})`,
      `max(${ordered})`,
      `average(${numeric})`,
    ];
    return all.map((measure, at) => `${STATS[at]}${index}: of.${measure}`);
  });
  const records = names.map((name, index) => {
    const stats = STATS.map((stat) => `${stat}: all.${stat}${index}`);
    const [column, type] = [name, types.get(name) ?? "json"].map((text) => JSON.stringify(text));
    return `{ column: ${column}, type: ${type}, rows: all.rows, ${stats} }`;
  });
  return `rows.aggregate((of) => ({ rows: of.count(), ${measures} })).flatMap((all) => [${records}])`;
}

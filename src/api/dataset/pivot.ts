/**
 * `pivot()` as two aggregates, as in Spark: the first computes the measure for each group and
 * value, and the second puts a group's results side by side.
 */

import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { wrongArgument } from "./arguments.ts";
import { MEASURES_MAX, measureNodeOf, OF, withNullableSum } from "./measures.ts";
import {
  type DatasetNode,
  type MeasureNode,
  type NodeFields,
  type Site,
  WARN,
  type WarningScope,
} from "./nodes.ts";

type Row = Readonly<Record<string, unknown>>;
type Aggregate = Extract<NodeFields, { kind: "aggregate" }>;

/** The field between the two aggregates. */
export const CELL = "(cell)";

/** Returns the second aggregate. @throws SheafError `JOB_INVALID`. */
export function pivotOf(
  { parent, key, orders }: Pick<Aggregate, "parent" | "key" | "orders">,
  [field, values, describe]: readonly unknown[],
  site: Site,
): Aggregate {
  if (key === undefined || typeof key.by === "function")
    throw jobInvalid("pivot() needs a groupBy() of field names. Compute the key in a map() first.");
  if (typeof field !== "string") throw wrongArgument("pivot()", "the name of a field", field);
  const columns = columnsOf(values);
  const taken = key.by.find((name) => columns.has(name));
  if (taken !== undefined) throw wrongArgument("pivot()", "values other than its keys", taken);
  const measure = typeof describe === "function" ? measureNodeOf(describe(OF)) : undefined;
  if (measure === undefined) {
    const wanted = 'a function that returns one measure, such as (of) => of.sum("amount")';
    throw wrongArgument("pivot()", wanted, describe);
  }
  const cells: DatasetNode = {
    kind: "aggregate",
    method: "pivot",
    site,
    parent,
    orders,
    measures: [withNullableSum({ ...measure, name: CELL })],
    key: { ...key, by: [...new Set([...key.by, field])] },
  };
  const measures = [...columns].map(([name, value]): MeasureNode => {
    const isCell = (row: unknown) => isValue(field, (row as Row)[field], value);
    const own = { name, site, pivoted: value };
    return measure.kind.startsWith("count")
      ? { ...own, kind: "sum", by: (row) => (isCell(row) ? (row as Row)[CELL] : 0) }
      : { ...own, kind: "minBy", by: CELL, key: (row) => (isCell(row) ? 0 : undefined) };
  });
  const check = (found: unknown, scope: unknown): boolean => {
    if (found === undefined || found === null) return true;
    const value = columns.get(String(found));
    if (value !== undefined) return isValue(field, found, value);
    (scope as WarningScope | undefined)?.[WARN]?.(() =>
      unlisted(field, found, [...columns.keys()]),
    );
    return true;
  };
  const checked: DatasetNode = {
    kind: "filter",
    method: "pivot",
    site,
    parent: cells,
    f: Object.assign(check, { [WARN]: true }),
    field,
    sides: new Map(),
  };
  return { kind: "aggregate", parent: checked, key, orders: [], measures };
}

function unlisted(field: string, found: unknown, names: readonly string[]): string {
  const similar = typeof found === "string" ? nearest(found, names) : undefined;
  const hint = similar === undefined ? "" : ` (it lists ${show(similar)})`;
  return (
    `pivot() leaves out the records whose ${show(field)} is not listed, such as ${show(found)}` +
    `${hint}. If that is intended, filter them out first.`
  );
}

/** The values by the names of their fields. As in SQL, a missing value gets none. */
function columnsOf(values: unknown): Map<string, unknown> {
  const isPrimitive = (value: unknown) => /^(string|number|bigint|boolean)$/.test(typeof value);
  const listed = Array.isArray(values) && values.filter((it) => it !== undefined && it !== null);
  if (listed && listed.length <= MEASURES_MAX && listed.every(isPrimitive))
    return new Map(listed.map((value) => [String(value), value]));
  throw wrongArgument("pivot()", `an array of at most ${MEASURES_MAX} strings or numbers`, values);
}

/** As in a join, 7 equals 7n, and "7" beside 7 is an error. */
function isValue(field: string, found: unknown, value: unknown): boolean {
  if (found === undefined || found === null || String(found) !== String(value)) return false;
  if ((typeof found === "string") === (typeof value === "string")) return true;
  throw jobInvalid(`pivot() lists ${show(value)}, but ${show(field)} has ${show(found)}.`);
}

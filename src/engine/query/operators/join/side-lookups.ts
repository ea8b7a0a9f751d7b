/**
 * Runs `side.get(key)` and `side.has(key)` of an expression as left joins. A `Map` needs a string
 * for each key, and has its records all over the heap. A join's table has them as columns.
 *
 * What always holds: the expression and later operators read only values of which they cannot tell
 * a copy from the frozen original. The keys of the map and of the batch are all strings, or all
 * numbers.
 */

import {
  BATCH_ROWS_USUAL,
  type Batch,
  type Column,
  NO_COLUMN,
  rowRange,
  withRows,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type Expression, INPUT, operator, UNDEFINED } from "../../expressions/expression.ts";
import { fieldUsesOf, inputUse } from "../../expressions/field-uses.ts";
import { isOpen, mayNotEnd } from "../../expressions/loops.ts";
import { type FieldUse, type FieldUses, NO_USES } from "../../expressions/uses.ts";
import { field, has, isSame, nodesOf, pathOf, transform } from "../../expressions/walk.ts";
import { resultUse, type WholeGraph } from "../../physical/add-writers.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { changeableColumns, hasAll } from "../batches/batch-loops.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { asBatch, asColumn, columnOf, isWhole, listOf } from "../batches/columns.ts";
import { compiledMap } from "../compiled/compiled-map.ts";
import type { LoopHost } from "../compiled/row-loop.ts";
import { Budget } from "../vectors/store.ts";
import { isRecord } from "../vectors/struct-store.ts";
import { Vector } from "../vectors/vector.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, Probe } from "./join-table.ts";

type Narrow = OperatorOf<"map" | "flatMap" | "filter">;
type Side = ReadonlyMap<unknown, unknown>;

/** The tables of one expression take at most this share of the slot's memory. */
const TABLES_SHARE = 1 / 4;

interface Lookup {
  readonly name: string;
  readonly key: Expression;
  /** Null for a side that cannot be one. */
  readonly tables: WeakMap<Side, SideTable | null>;
}

interface SideTable {
  readonly table: JoinTable;
  readonly keyKind: "text" | "number";
}

/** `e` reads a list of the record, and of what each lookup has found. */
interface Rewritten {
  readonly e: Expression;
  readonly lookups: readonly Lookup[];
  readonly uses: FieldUses;
  /** Whether it could tell a field that a record lacks from one that is undefined. */
  readonly seesShapes: boolean;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same. */
const rewritten = new WeakMap<Narrow, Rewritten | undefined>();

/** Undefined if `given` has no such lookup. The result leaves other batches to the caller. */
export function withSideLookups(
  given: Expression,
  operator: Narrow,
  { used }: WholeGraph,
  host: LoopHost & { readonly memoryBytes: number },
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch | undefined {
  const { kind, sides } = operator;
  const names = sides.flatMap(({ name, node }) => (node.kind === "map" ? name : []));
  if (names.length === 0) return undefined;
  if (!rewritten.has(operator))
    rewritten.set(operator, rewrite(given, resultUse(used, operator), names));
  const { e, lookups = [], uses = NO_USES, seesShapes = false } = rewritten.get(operator) ?? {};
  const change = e && compile(e);
  if (change === undefined) return undefined;
  const bytesMax = (TABLES_SHARE * host.memoryBytes) / lookups.length;
  const finders = lookups.map((it, at) =>
    finderOf(it, host, (side) => {
      const read = [...(uses.get(String(at + 1)) as FieldUses).keys()];
      const names = seesShapes ? commonNames(side, read) : read;
      return names ? tableOf(side, names, bytesMax) : null;
    }),
  );
  const own = uses.get("0") ?? NO_USES;
  const ofFound = new Map([...uses].filter(([name]) => name !== "0"));
  let isRefused = false;
  return (batch, base) => {
    if (isRefused) return undefined;
    const found = finders.map((find) => find(batch, base));
    const asFields = !isWhole(batch) && typeof own === "object" && hasAll(batch, own);
    const joined = listOf([asFields ? columnOf(batch) : asColumn(batch), ...(found as Column[])]);
    if (found.includes(NO_COLUMN)) return undefined;
    isRefused = found.includes(undefined) || changeableColumns(joined, ofFound).length > 0;
    const result = isRefused ? undefined : change(asBatch(columnOf(joined), batch.rows), base);
    if (result === undefined) return undefined;
    noteFastPath("side lookups", batch.rows.length);
    return kind === "filter" ? withRows(batch, result.rows) : result;
  };
}

function rewrite(
  given: Expression,
  wanted: FieldUse,
  names: readonly string[],
): Rewritten | undefined {
  const lookups: Lookup[] = [];
  const record = field(INPUT, "0");
  const e = transform(given, (it, original) => {
    if (it.kind === "input") return record;
    if (original.kind !== "call" || !/^(get|has)$/.test(original.name)) return it;
    const [side, key, other] = original.args;
    if (side?.kind !== "field" || side.of.kind !== "scope" || !names.includes(side.name)) return it;
    if (key === undefined || other !== undefined || has(key, "scope", "count")) return it;
    // A key is computed for all rows, also for those that would not come to it.
    if (isOpen(key) || mayNotEnd(key)) return it;
    let at = lookups.findIndex((each) => each.name === side.name && isSame(each.key, key));
    if (at < 0) at = lookups.push({ name: side.name, key, tables: new WeakMap() }) - 1;
    const found = field(INPUT, String(at + 1));
    return original.name === "get" ? found : operator("!==", found, UNDEFINED);
  });
  const [whole, read] = [fieldUsesOf(e), inputUse(e, wanted)];
  if (whole === undefined || typeof read !== "object" || lookups.length === 0) return undefined;
  const found = lookups.map((_, at) => String(at + 1));
  const uses = new Map([...whole, ...found.map((at) => [at, read.get(at) ?? NO_USES] as const)]);
  if (found.some((at) => typeof uses.get(at) !== "object")) return undefined;
  // A spread tells a field that a record lacks from one that is undefined, and columns do not.
  const spread = nodesOf(e)
    .flatMap((it) => (it.kind === "object" ? it.parts : []))
    .flatMap(({ name, value }) => (name === undefined ? value : []))
    .filter((it) => it !== record || whole.get("0") !== "kept");
  if (!spread.every((it) => pathOf(it)?.length === 1 && it !== record)) return undefined;
  const seesShapes = spread.length > 0 || found.some((at) => whole.get(at) === "kept");
  return { e, lookups, uses, seesShapes };
}

/** Gives the records that a batch finds: `NO_COLUMN` for none, undefined if it cannot be joined. */
function finderOf(
  { name, key, tables }: Lookup,
  host: LoopHost,
  build: (side: Side) => SideTable | null,
): (batch: Batch, base: number) => Column | undefined {
  const side = Reflect.get(host.scope, name) as Side;
  const [keysOf, probe] = [compiledMap(key, host, false), new Probe("leftJoin", 0)];
  return (batch, base) => {
    const result = keysOf(batch, base);
    const keys = result && !result.left ? asColumn(result) : undefined;
    if (keys === undefined) return undefined;
    if (!tables.has(side)) tables.set(side, build(side));
    const { table, keyKind } = tables.get(side) ?? {};
    if (table === undefined || keys.kind !== keyKind) return undefined;
    const rows = probe.find(table, keys, batch.rows)!;
    const [pairs] = probe.results(table, NO_COLUMN, rows);
    const found = pairs?.columns[1];
    return found?.kind === "values" && found.inner ? found : NO_COLUMN;
  };
}

/** Those that the records have. Undefined if some have one that others lack. */
function commonNames(side: Side, names: readonly string[]): string[] | undefined {
  const records = [...side.values()];
  const counts = names.map((name) => records.filter((it) => name in Object(it)).length);
  const areRegular = counts.every((count) => count === 0 || count === records.length);
  return areRegular ? names.filter((_, at) => counts[at]! > 0) : undefined;
}

function tableOf(side: Side, names: readonly string[], bytesMax: number): SideTable | null {
  const [keys, records] = [[...side.keys()], [...side.values()]];
  const isText = keys.every((it) => typeof it === "string");
  const isNumber = keys.every((it) => typeof it === "number" && !Number.isNaN(it));
  if (!(isText || isNumber) || !records.every(isRecord)) return null;
  if (names.some((name) => name in Object.prototype)) return null;
  const table = new JoinTable(new Vector(new Budget(side.size)));
  for (let first = 0; first < side.size; first += BATCH_ROWS_USUAL) {
    const rows = rowRange(0, Math.min(BATCH_ROWS_USUAL, side.size - first));
    const columnWith = (at: (index: number) => unknown): Column => ({
      kind: "values",
      at: (row) => at(first + row),
    });
    const columns = names.map((name) => columnWith((index) => records[index]![name]));
    const keyColumn = columnWith((index) => keys[index]);
    table.add(joinKeys.ofColumn(keyColumn, rows), columnOf({ names, columns }), rows);
    if (table.sizeBytes > bytesMax) return null;
  }
  table.index.finish();
  return { table, keyKind: isText ? "text" : "number" };
}

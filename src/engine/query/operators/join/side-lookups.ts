/**
 * Runs `side.get(key)` and `side.has(key)` of an expression as left joins. A `Map` needs a string
 * for each key, and has its records all over the heap. A join's table has them as columns.
 *
 * What always holds: the expression and later operators read only values of which they cannot tell
 * a copy from the frozen original. The keys of the map and of the batch are all strings, or all
 * numbers.
 */

import { type Batch, type Column, NO_COLUMN, withRows } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type Expression, INPUT, operator, UNDEFINED } from "../../expressions/expression.ts";
import { fieldUsesOf, inputUse } from "../../expressions/field-uses.ts";
import { isOpen, mayNotEnd } from "../../expressions/loops.ts";
import { type FieldUse, type FieldUses, NO_USES, usesEachItem } from "../../expressions/uses.ts";
import { field, has, isSame, nodesOf, pathOf, transform } from "../../expressions/walk.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { resultUse } from "../../physical/used-fields.ts";
import { changeableColumns, hasAll } from "../batches/batch-loops.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import {
  asBatch,
  asColumn,
  columnNamed,
  columnOf,
  isWhole,
  knownFieldsOf,
  listOf,
  someOf,
} from "../batches/columns.ts";
import { compiledMap } from "../compiled/compiled-map.ts";
import type { LoopHost } from "../compiled/row-loop.ts";
import type { FlowTask } from "../flow-task.ts";
import type { MapSide } from "../map-side.ts";
import { mapSideOf } from "../sides.ts";
import { Budget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, Probe } from "./join-table.ts";

type Narrow = OperatorOf<"map" | "flatMap" | "filter">;

/** The tables of one expression take at most this share of the slot's memory. */
const TABLES_SHARE = 1 / 4;

interface Lookup {
  readonly name: string;
  readonly key: Expression;
  /** Null for a side that cannot be one. */
  readonly tables: WeakMap<MapSide, SideTable | null>;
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
  task: FlowTask,
  host: LoopHost,
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch | undefined {
  const { kind, sides } = operator;
  const names = sides.flatMap(({ name, node }) => (node.kind === "map" ? name : []));
  if (names.length === 0) return undefined;
  if (!rewritten.has(operator))
    rewritten.set(operator, rewrite(given, resultUse(task.graph.used, operator), names));
  const { e, lookups = [], uses = NO_USES, seesShapes = false } = rewritten.get(operator) ?? {};
  const change = e && compile(e);
  if (change === undefined) return undefined;
  const bytesMax = (TABLES_SHARE * task.spec.memoryBytes) / lookups.length;
  const finders = lookups.map((it, at) => {
    const side = mapSideOf(task, sides.find(({ name }) => name === it.name)!.node);
    const read = [...(uses.get(String(at + 1)) as FieldUses).keys()];
    return finderOf(it.key, host, () => {
      if (!it.tables.has(side)) it.tables.set(side, tableOf(side, read, seesShapes, bytesMax));
      return it.tables.get(side)!;
    });
  });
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
  if (found.some((at) => typeof uses.get(at) !== "object" || usesEachItem(uses.get(at))))
    return undefined;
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
  key: Expression,
  host: LoopHost,
  build: () => SideTable | null,
): (batch: Batch, base: number) => Column | undefined {
  const [keysOf, probe] = [compiledMap(key, host, { isLast: false }), new Probe("leftJoin", 0)];
  return (batch, base) => {
    const result = keysOf(batch, base);
    const keys = result && !result.left ? asColumn(result) : undefined;
    if (keys === undefined) return undefined;
    const { table, keyKind } = build() ?? {};
    if (table === undefined || keys.kind !== keyKind) return undefined;
    const rows = probe.find(table, keys, batch.rows)!;
    const [pairs] = probe.results(table, NO_COLUMN, rows);
    // The lists of a table may have more items for these rows than a batch holds.
    if (pairs && pairs.rows.length < rows.length) return undefined;
    const found = pairs?.columns[1];
    return found?.kind === "values" && found.inner ? found : NO_COLUMN;
  };
}

/**
 * The table with these fields of the records. With `seesShapes`, each must be in all records or in
 * none.
 */
function tableOf(
  side: MapSide,
  read: readonly string[],
  seesShapes: boolean,
  bytesMax: number,
): SideTable | null {
  const { keyKind } = side;
  if (keyKind === undefined || read.some((name) => name in Object.prototype)) return null;
  const table = new JoinTable(new Vector(new Budget(side.size)));
  for (const { keys, records, rows } of side.batches()) {
    const [fields, some] = [knownFieldsOf(records), someOf(records)];
    if (!fields || fields.present || fields.isList || (some && !some.areAll)) return null;
    const names = seesShapes ? read.filter((name) => fields.names.includes(name)) : read;
    const shapes = (seesShapes && some?.shapes()?.all) || [];
    if (!shapes.every((shape) => names.every((name) => shape.includes(name)))) return null;
    const columns = names.map((name) => columnNamed(fields, name) ?? NO_COLUMN);
    table.add(joinKeys.ofColumn(keys, rows), columnOf({ names, columns }), rows);
    if (table.sizeBytes > bytesMax) return null;
  }
  table.index.finish();
  return { table, keyKind };
}

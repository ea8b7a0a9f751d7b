/**
 * Runs `side.get(key)` and `side.has(key)` of an expression as left joins. A `Map` needs a string
 * for each key, and has its records all over the heap. A join's table has them as columns. So it is
 * with the lookups in a large constant (`constant-tables.ts`).
 *
 * What always holds: the expression and later operators read only values of which they cannot tell
 * a copy from the frozen original. The keys of the map and of the batch are all strings, or all
 * numbers.
 */

import {
  type Batch,
  type Column,
  NO_COLUMN,
  valueAt,
  withoutNull,
  withRows,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import {
  type Expression,
  INPUT,
  operator,
  resultOf,
  sequence,
  UNDEFINED,
} from "../../expressions/expression.ts";
import { fieldUsesOf, inputUse } from "../../expressions/field-uses.ts";
import { isOpen, mayNotEnd } from "../../expressions/loops.ts";
import {
  bothUses,
  type FieldUse,
  type FieldUses,
  NO_USES,
  usesEachItem,
} from "../../expressions/uses.ts";
import {
  childrenOf,
  field,
  has,
  isCallOf,
  isSame,
  nodesOf,
  pathOf,
  transform,
} from "../../expressions/walk.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { resultUse } from "../../physical/used-fields.ts";
import { changeableColumns, hasAll } from "../batches/batch-loops.ts";
import { type ChangeBatch, mappedOf } from "../batches/batch-ways.ts";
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
import { mayCompareObjects } from "../compiled/writers/identities.ts";
import type { FlowTask } from "../flow-task.ts";
import type { KeyedRecords } from "../map-side.ts";
import { mapSideOf } from "../sides.ts";
import { Budget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { constantAskedBy, constantRecords } from "./constant-tables.ts";
import { JoinTable, Probe } from "./join-table.ts";

type Narrow = OperatorOf<"map" | "flatMap" | "filter">;

/** The columns of the tables of one expression take at most this share of the slot's memory. */
const TABLES_SHARE = 1 / 4;

interface Lookup {
  /** The name of a side, or a constant. */
  readonly source: string | object;
  /** It reads the same list as the whole expression, up to the lookup before. */
  readonly key: Expression;
  /** By side or constant. Null for one that cannot be a table. */
  readonly tables: WeakMap<object, SideTable | null>;
}

interface SideTable {
  readonly table: JoinTable;
  readonly keyKind: "text" | "number";
  /** See `KeyedRecords`. */
  readonly ownRows: number;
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

/**
 * Undefined if `given` has no such lookup. The result leaves other batches to the caller. With
 * `mayCopy`, no later function could tell an object from a copy.
 */
export function withSideLookups(
  given: Expression,
  operator: Narrow,
  task: FlowTask,
  host: LoopHost,
  mayCopy: boolean,
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch | undefined {
  const { kind, sides } = operator;
  const names = sides.flatMap(({ name, node }) => (node.kind === "map" ? name : []));
  if (!rewritten.has(operator))
    rewritten.set(operator, rewrite(given, resultUse(task.graph.used, operator), names));
  const { e, lookups = [], uses = NO_USES, seesShapes = false } = rewritten.get(operator) ?? {};
  const ofFound = new Map([...uses].filter(([name]) => name !== "0"));
  const givesCopies = mayCopy && !mayCompareObjects(given);
  const change = e && (givesCopies || [...ofFound.values()].every(namesIn)) && compile(e);
  if (!change) return undefined;
  const bytesMax = (TABLES_SHARE * task.spec.memoryBytes) / lookups.length;
  const finders = lookups.map(({ source, key, tables }, at) => {
    const node = sides.find(({ name }) => name === source)?.node;
    const side = node && mapSideOf(task, node);
    const read = namesIn(uses.get(String(at + 1))!);
    const build = () => {
      const records = side ?? (read && !seesShapes && constantRecords(source as object, read));
      return records ? tableOf(records, read, seesShapes, bytesMax) : null;
    };
    return finderOf(key, host, () => tables.getOrInsertComputed(side ?? (source as object), build));
  });
  const own = uses.get("0") ?? NO_USES;
  let isRefused = false;
  return (whole, base) => {
    if (isRefused) return undefined;
    let batch = whole;
    const [record, found] = [asColumn(batch), [] as Column[]];
    for (const find of finders) {
      const next = find(asBatch(columnOf(listOf([record, ...found])), batch.rows), base);
      if (next === undefined) return undefined;
      found.push(next.column);
      batch = withRows(batch, next.rows);
    }
    const asFields = !isWhole(batch) && typeof own === "object" && hasAll(batch, own);
    const joined = listOf([asFields ? columnOf(batch) : record, ...found]);
    isRefused = !givesCopies && changeableColumns(joined, ofFound).length > 0;
    const result = isRefused ? undefined : change(asBatch(columnOf(joined), batch.rows), base);
    if (result === undefined) return undefined;
    noteFastPath("side lookups", batch.rows.length);
    const done = batch.rows.length - (result.left?.length ?? 0);
    const passed = kind === "filter" ? withRows(batch, result.rows) : result;
    return mappedOf(passed, whole.rows, done, result.refusesNext);
  };
}

/** Undefined if records are needed whole. */
function namesIn(use: FieldUse): string[] | undefined {
  return typeof use === "object" && !usesEachItem(use) ? [...use.keys()] : undefined;
}

/** The key, or undefined where an earlier lookup has found no record. */
function unlessMissed(key: Expression): Expression {
  return transform(key, (it) => {
    const path = pathOf(it);
    const readsFound = it.kind === "field" && path?.length === 2 && path[0] !== "0";
    return readsFound && !it.isOptional ? { ...it, isOptional: true } : it;
  });
}

function sideAskedBy(e: Expression, names: readonly string[]): string | undefined {
  const side = isCallOf(e, "get", "has") ? e.args[0] : undefined;
  const isSide = side?.kind === "field" && side.of.kind === "scope" && names.includes(side.name);
  return isSide ? side.name : undefined;
}

/** Whether a spread of it gives only the fields of literals, as that of `test && { name }` does. */
function isLiteral(given: Expression): boolean {
  const e = resultOf(given);
  const chooses = e.kind === "operator" && (e.name === "?:" || e.name === "&&");
  return chooses ? e.args.slice(1).every(isLiteral) : e.kind === "object" || e.kind === "constant";
}

function rewrite(
  given: Expression,
  wanted: FieldUse,
  names: readonly string[],
): Rewritten | undefined {
  if (names.length === 0 && !nodesOf(given).some(constantAskedBy)) return undefined;
  const lookups: Lookup[] = [];
  const record = field(INPUT, "0");
  const e = transform(given, (it) => {
    if (it.kind === "input") return record;
    const source = sideAskedBy(it, names) ?? constantAskedBy(it);
    const [, key, other] = childrenOf(it);
    if (source === undefined) return it;
    if (key === undefined || other !== undefined || has(key, "scope", "count")) return it;
    // A key is computed for all rows, also for those that would not come to it.
    if (isOpen(key) || mayNotEnd(key)) return it;
    const sure = unlessMissed(key);
    let at = lookups.findIndex((each) => each.source === source && isSame(each.key, sure));
    if (at < 0) at = lookups.push({ source, key: sure, tables: new WeakMap() }) - 1;
    // The key still fails where the function would.
    const found = sequence(sure === key ? [] : [key], field(INPUT, String(at + 1)));
    return isCallOf(it, "has") ? operator("!==", found, UNDEFINED) : found;
  });
  const whole = fieldUsesOf(e);
  const read = lookups
    .map(({ key }) => inputUse(key, "kept"))
    .reduce(bothUses, inputUse(e, wanted));
  if (whole === undefined || typeof read !== "object" || lookups.length === 0) return undefined;
  const found = lookups.map((_, at) => String(at + 1));
  const uses = new Map([...whole, ...found.map((at) => [at, read.get(at) ?? NO_USES] as const)]);
  // A spread tells a field that a record lacks from one that is undefined, and columns do not.
  const spread = nodesOf(e)
    .flatMap((it) => (it.kind === "object" ? it.parts : []))
    .flatMap(({ name, value }) => (name === undefined ? value : []))
    .filter((it) => !isLiteral(it) && (it !== record || whole.get("0") !== "kept"));
  if (!spread.every((it) => pathOf(resultOf(it))?.length === 1 && it !== record)) return undefined;
  const seesShapes = spread.length > 0 || found.some((at) => whole.get(at) === "kept");
  return { e, lookups, uses, seesShapes };
}

/**
 * Gives the records that the first rows of a batch find: as many as have room for the items of
 * their lists. Undefined if the batch cannot be joined.
 */
function finderOf(
  key: Expression,
  host: LoopHost,
  build: () => SideTable | null,
): (batch: Batch, base: number) => { column: Column; rows: Int32Array } | undefined {
  const [keysOf, probe] = [compiledMap(key, host, { mayCopy: false }), new Probe("leftJoin", 0)];
  return (batch, base) => {
    const { table, keyKind, ownRows = 0 } = build() ?? {};
    if (table === undefined) return undefined;
    const rows = batch.rows.subarray(0, table.rowsPerBatch);
    const result = keysOf(withRows(batch, rows), base);
    if (result === undefined || result.left) return undefined;
    const [keys, none] = [withoutNull(asColumn(result)), { column: NO_COLUMN, rows }];
    if (keys.kind !== keyKind)
      return rows.every((row) => valueAt(keys, row) == null) ? none : undefined;
    const [pairs] = probe.results(table, NO_COLUMN, probe.find(table, keys, rows)!);
    if (rows.every((row) => probe.firsts[row]! < 0)) return none;
    if (ownRows < Infinity && rows.some((row) => probe.firsts[row]! >= ownRows)) return undefined;
    const column = pairs!.columns[1]!;
    return column.kind === "values" && column.inner ? { column, rows } : undefined;
  };
}

/**
 * The table with these fields of the records, or with all. With `seesShapes`, each must be in all
 * records or in none.
 */
function tableOf(
  side: KeyedRecords,
  read: readonly string[] | undefined,
  seesShapes: boolean,
  bytesMax: number,
): SideTable | null {
  const keys = side.index;
  if (keys === undefined || read?.some((name) => name in Object.prototype)) return null;
  const table = new JoinTable(new Vector(new Budget(side.size)), keys.index);
  for (const [records, rows] of side.batches()) {
    const [fields, some] = [knownFieldsOf(records), someOf(records)];
    if (!fields || fields.present || fields.isList || (some && !(some.areAll && read))) return null;
    const names =
      read?.filter((name) => !seesShapes || fields.names.includes(name)) ?? fields.names;
    const shapes = (seesShapes && some?.shapes()?.all) || [];
    if (!shapes.every((shape) => names.every((name) => shape.includes(name)))) return null;
    const columns = names.map((name) => columnNamed(fields, name) ?? NO_COLUMN);
    table.records.append(columnOf({ names, columns }), rows);
    if (table.recordBytes > bytesMax) return null;
  }
  return { table, keyKind: keys.keyKind, ownRows: side.ownRows ?? Infinity };
}

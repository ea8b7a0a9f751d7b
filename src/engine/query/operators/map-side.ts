/**
 * A side that functions get as a `Map`. Its records are held as columns, which is all that compiled
 * lookups need (`join/side-lookups.ts`). The `Map` is made when a function first asks for it.
 *
 * What always holds: keys that a `Map` would refuse fail the side while it is loaded.
 */

import { BATCH_ROWS_USUAL, type Column, rowRange, valueAt } from "../../../api/batch.ts";
import type { Picker, SideNode, UserFunction } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { SheafError } from "../../../base/error.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { show } from "../../../base/wording/show.ts";
import { addQuickLookups } from "../expressions/quick/sets.ts";
import { getterOf } from "../physical/graph-builder.ts";
import { columnNamed, knownFieldsOf } from "./batches/columns.ts";
import { presentRows } from "./batches/missing-rows.ts";
import { ResultColumn } from "./batches/result-column.ts";
import { freezeAll, freezeEntries, type OpenValues } from "./frozen-values.ts";
import { joinKeys } from "./join/join-keys.ts";
import { KeyIndex } from "./join/key-index.ts";
import { Budget } from "./vectors/store.ts";
import { Vector } from "./vectors/vector.ts";

type MapNode = SideNode & { readonly kind: "map" };

/** Finds the position of a record. */
interface SideIndex {
  readonly index: KeyIndex;
  readonly keyKind: "text" | "number";
}

/** Records by their keys, as a lookup needs them. */
export interface KeyedRecords {
  readonly size: number;
  /** Later ones stand for the names that an object inherits. A batch that finds one is refused. */
  readonly ownRows?: number;
  /** Undefined unless the keys are all strings or all numbers. */
  readonly index: SideIndex | undefined;
  /** The records, in the order of their positions. */
  batches(): Iterable<Slice>;
}

export function keyedRecords(keys: readonly unknown[], records: Iterable<unknown>): KeyedRecords {
  const batches = () => slicesOf(vectorOf(records, keys.length));
  return { size: keys.length, index: indexOfKeys(keys), batches };
}

export class MapSide implements KeyedRecords {
  readonly size: number;
  readonly #node: MapNode;
  readonly #open: OpenValues;
  /** The columns, until the `Map` takes their place. */
  #held: Vector | ReadonlyMap<unknown, unknown>;
  #index: SideIndex | undefined;

  /** `key` is set if it is known to be a field of a record, or a function without any effect. */
  constructor(node: MapNode, key: Picker | undefined, records: Vector, open: OpenValues) {
    this.size = records.length;
    this.#node = node;
    this.#open = open;
    if (typeof key === "string") this.#index = indexOf(records, (it) => fieldOf(it, key));
    else if (key !== undefined) this.#index = indexOf(records, computedBy(key));
    this.#held = this.#index ? records : this.#mapOf(records);
  }

  asMap(): ReadonlyMap<unknown, unknown> {
    if (this.#held instanceof Vector) this.#held = this.#mapOf(this.#held);
    return this.#held;
  }

  #mapOf(records: Vector): ReadonlyMap<unknown, unknown> {
    const frozen = (_: unknown, index: number) => freezeAll(records.at(index), this.#open);
    const all = Array.from({ length: records.length }, frozen);
    return recordsByKey(this.#node, all, addQuickLookups);
  }

  get index(): SideIndex | undefined {
    this.#index ??= indexOfKeys([...this.asMap().keys()]);
    return this.#index;
  }

  batches(): Iterable<Slice> {
    if (!(this.#held instanceof Vector)) return slicesOf(vectorOf(this.#held.values(), this.size));
    noteFastPath("side columns", this.size);
    return slicesOf(this.#held);
  }
}

function vectorOf(values: Iterable<unknown>, count: number): Vector {
  const all = new Vector(new Budget(count));
  for (const value of values) all.add(value);
  return all;
}

function indexOfKeys(keys: readonly unknown[]): SideIndex | undefined {
  const areScalars = keys.every((it) => typeof it === "string" || typeof it === "number");
  return areScalars ? indexOf(vectorOf(keys, keys.length), (it) => it) : undefined;
}

type Slice = [values: Column, rows: Int32Array];

function* slicesOf(all: Vector): Generator<Slice> {
  for (let first = 0; first < all.length; first += BATCH_ROWS_USUAL) {
    const end = Math.min(all.length, first + BATCH_ROWS_USUAL);
    yield [all.slice(first, end), rowRange(0, end - first)];
  }
}

/** Undefined unless each row has a record. */
function fieldOf(records: Column, name: string): Column | undefined {
  const fields = knownFieldsOf(records);
  return fields && !fields.present && !fields.isList ? columnNamed(fields, name) : undefined;
}

function computedBy(keyOf: UserFunction): (records: Column, rows: Int32Array) => Column {
  const keys = new ResultColumn(false);
  return (records, rows) => {
    for (const row of rows) keys.put(row, keyOf(valueAt(records, row)));
    return keys.take(rows);
  };
}

/** Undefined unless each value has another string as its key, or each another number. */
function indexOf(
  all: Vector,
  keysOf: (values: Column, rows: Int32Array) => Column | undefined,
): SideIndex | undefined {
  const index = new KeyIndex(new Budget(all.length));
  let keyKind: SideIndex["keyKind"] | undefined;
  for (const [values, rows] of slicesOf(all)) {
    const keys = keysOf(values, rows);
    if (keys?.kind !== "text" && keys?.kind !== "number") return undefined;
    keyKind ??= keys.kind;
    if (keys.kind !== keyKind || presentRows(keys, rows).length < rows.length) return undefined;
    index.add(joinKeys.ofColumn(keys, rows), rows);
  }
  index.finish();
  return keyKind && !index.nexts ? { index, keyKind } : undefined;
}

/** @throws SheafError `VALUE_INVALID` if two records have one key. */
export function recordsByKey(
  { by, site }: MapNode,
  records: readonly unknown[],
  beforeFreezing?: (map: Map<unknown, unknown>) => void,
): Map<unknown, unknown> {
  const keyOf = typeof by === "string" ? getterOf(by) : by;
  const map = new Map<unknown, unknown>();
  for (const record of records) {
    const key = keyOf(record);
    const isObject = typeof key === "object" && key !== null;
    if (isObject || map.has(key)) {
      const message = isObject
        ? `asMap() cannot take the key ${show(key)}: a Map finds only strings, numbers and bigints.`
        : `asMap() has two records with the key ${show(key)}: ${show(map.get(key))} and ` +
          `${show(record)}. To keep the first, add distinct(). To get both, use join().`;
      throw errorAt(site, new SheafError("VALUE_INVALID", message));
    }
    map.set(key, record);
  }
  beforeFreezing?.(map);
  return freezeEntries(map);
}

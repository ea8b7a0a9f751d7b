/**
 * A side that functions get as a `Map`. Its records are held as columns, which is all that compiled
 * lookups need (`join/side-lookups.ts`). The `Map` is made when a function first asks for it.
 *
 * What always holds: keys that a `Map` would refuse fail the side while it is loaded.
 */

import { BATCH_ROWS_USUAL, type Column, rowRange } from "../../../api/batch.ts";
import type { SideNode } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { SheafError } from "../../../base/error.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { show } from "../../../base/wording/show.ts";
import { getterOf } from "../physical/graph-builder.ts";
import { columnNamed, knownFieldsOf, presentRows } from "./batches/columns.ts";
import { freezeAll, freezeEntries, type OpenValues } from "./frozen-values.ts";
import { joinKeys } from "./join/join-keys.ts";
import { KeyIndex } from "./join/key-index.ts";
import { Budget } from "./vectors/store.ts";
import { Vector } from "./vectors/vector.ts";

type MapNode = SideNode & { readonly kind: "map" };

interface KeyedRows {
  readonly keys: Column;
  readonly records: Column;
  readonly rows: Int32Array;
}

export class MapSide {
  readonly size: number;
  readonly #node: MapNode;
  readonly #open: OpenValues;
  /** The columns, with the field that has the keys, until the `Map` takes their place. */
  #held: { readonly records: Vector; readonly field: string } | ReadonlyMap<unknown, unknown>;

  /** `field` is set if the key is known to be that field of a record. */
  constructor(node: MapNode, field: string | undefined, records: Vector, open: OpenValues) {
    this.size = records.length;
    this.#node = node;
    this.#open = open;
    const hasColumn = field !== undefined && isUniqueColumn(records, field);
    this.#held = hasColumn ? { records, field } : this.#mapOf(records);
  }

  asMap(): ReadonlyMap<unknown, unknown> {
    if ("records" in this.#held) this.#held = this.#mapOf(this.#held.records);
    return this.#held;
  }

  #mapOf(records: Vector): ReadonlyMap<unknown, unknown> {
    const frozen = (_: unknown, index: number) => freezeAll(records.at(index), this.#open);
    return recordsByKey(this.#node, Array.from({ length: records.length }, frozen));
  }

  /** Undefined unless the keys are all strings or all numbers. */
  get keyKind(): "text" | "number" | undefined {
    const held = this.#held;
    if ("records" in held)
      return fieldOf(held.records.slice(0, 1), held.field)!.kind as "text" | "number";
    const keys = [...held.keys()];
    if (keys.every((it) => typeof it === "string")) return "text";
    return keys.every((it) => typeof it === "number" && !Number.isNaN(it)) ? "number" : undefined;
  }

  *batches(): Generator<KeyedRows> {
    const held = this.#held;
    if ("records" in held) {
      noteFastPath("side columns", this.size);
      for (const [records, rows] of slicesOf(held.records))
        yield { keys: fieldOf(records, held.field)!, records, rows };
      return;
    }
    const [keys, all] = [[...held.keys()], new Vector(new Budget(this.size))];
    for (const record of held.values()) all.add(record);
    for (const [records, rows, first] of slicesOf(all))
      yield { keys: { kind: "values", at: (row) => keys[first + row] }, records, rows };
  }
}

function* slicesOf(all: Vector): Generator<[values: Column, rows: Int32Array, first: number]> {
  for (let first = 0; first < all.length; first += BATCH_ROWS_USUAL) {
    const end = Math.min(all.length, first + BATCH_ROWS_USUAL);
    yield [all.slice(first, end), rowRange(0, end - first), first];
  }
}

/** Undefined unless each row has a record. */
function fieldOf(records: Column, name: string): Column | undefined {
  const fields = knownFieldsOf(records);
  return fields && !fields.present && !fields.isList ? columnNamed(fields, name) : undefined;
}

/** Whether each record has another string, or each another number, in this field. */
function isUniqueColumn(all: Vector, name: string): boolean {
  const index = new KeyIndex(new Budget(all.length));
  let kind: Column["kind"] | undefined;
  for (const [records, rows] of slicesOf(all)) {
    const keys = fieldOf(records, name);
    kind ??= keys?.kind;
    if (keys === undefined || keys.kind !== kind || (kind !== "text" && kind !== "number"))
      return false;
    if (presentRows(keys, rows).length < rows.length) return false;
    index.add(joinKeys.ofColumn(keys, rows), rows);
  }
  index.finish();
  return kind !== undefined && index.nexts === undefined;
}

/** @throws SheafError `VALUE_INVALID` if two records have one key. */
export function recordsByKey(
  { by, site }: MapNode,
  records: readonly unknown[],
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
  return freezeEntries(map);
}

/**
 * The right side of a broadcast `asOfJoin` or `rangeJoin`. Its index finds the group of a key's
 * first parts, and a binary search the last part among the group's sorted bounds.
 *
 * What always holds: a key has the matches that `as-of-join.ts` gives it, in the same order.
 */

import { type Column, NO_COLUMN, valueAt } from "../../../../../api/batch.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { dateAt } from "../../../../../base/fine-date.ts";
import type { OperatorOf } from "../../../physical/operators.ts";
import { keyNames } from "../../../physical/schema/casts.ts";
import { timeOf } from "../../batches/column-values.ts";
import { asKeyColumn, columnOf, fieldsOf, hasScalarKeys, listOf } from "../../batches/columns.ts";
import { writeOrderedKey } from "../../encoding/keys.ts";
import { joinKeys } from "../join-keys.ts";
import { JoinTable, type Probe } from "../join-table.ts";
import { EMPTY, KEY_TYPE, numberOf, typesOfKey } from "../key-types.ts";
import { differentTypes } from "./as-of-join.ts";

/** The double that equals a value, or else its ordered key, with a character for each byte. */
type Bound = number | string;

/** By position in the sorted order. All bounds have one form. Only ranges have `highs`. */
interface Bounds {
  readonly lows: readonly Bound[];
  readonly highs: readonly Bound[];
}

const encoded = new ByteWriter();

export class OrderedTable extends JoinTable {
  /** Whether a key may lie in several ranges. */
  #overlaps = false;
  /** If so: the last parts of the keys that `findAll` has got. */
  #probed: Float64Array | Column = NO_COLUMN;
  readonly #join: OperatorOf<"join">;
  /** By row: the type of its bounds, or 0 if a part of its key is missing. */
  readonly #types: number[] = [];
  #given: Record<keyof Bounds, Bound[]> = { lows: [], highs: [] };
  /** The rows by group, and then by lower bound. */
  readonly #sorted: number[] = [];
  /** By the first row of a group: its first position, and its end. */
  #groups = new Int32Array(0);
  /**
   * For each position, the nearest earlier one with a greater upper bound, or one before the group.
   */
  readonly #wider: number[] = [];
  #doubles: Bounds | undefined;
  #keys: Bounds | undefined;
  /** The further matches of the latest `first`, the next one last. */
  readonly #matches: number[] = [];

  constructor(join: OperatorOf<"join">) {
    super();
    this.#join = join;
  }

  /** @throws SheafError for a value that is no key, and for bounds of two types. */
  addAll([keys, highs]: readonly Column[], records: Column, rows: Int32Array): void {
    const groups: unknown[] = [];
    for (const row of rows) {
      const [group, low] = this.#split(valueAt(keys!, row));
      const high = highs ? valueAt(highs, row) : low;
      const type = group === undefined || this.#typeOf(high) === 0 ? 0 : this.#typeOf(low);
      if (type !== 0 && type !== this.#typeOf(high))
        throw differentTypes(this.#join, "its two bounds");
      groups[row] = type === 0 ? undefined : group;
      this.#types.push(type);
      this.#given.lows.push(type && this.#boundOf(low));
      if (highs) this.#given.highs.push(type && this.#boundOf(high));
    }
    this.add(joinKeys.ofColumn({ kind: "values", at: (row) => groups[row] }, rows), records, rows);
  }

  finish(): void {
    const [{ index }, types, sorted] = [this, this.#types, this.#sorted];
    index.finish();
    const areDoubles = Object.values(this.#given).every((all) =>
      all.every((it) => typeof it === "number"),
    );
    const { lows, highs } = areDoubles ? this.#given : this.#asKeys(this.#given, (row) => row);
    const isPlaced = new Uint8Array(index.count);
    this.#groups = new Int32Array(2 * index.count);
    for (let first = 0; first < index.count; first++) {
      if (isPlaced[first] || types[first] === 0) continue;
      const [rows, start] = [[] as number[], sorted.length];
      for (let row = first; row >= 0; row = super.after(row)) rows.push(row);
      if (rows.some((row) => types[row] !== types[first])) throw this.#mixedTypes();
      rows.sort((a, b) => (lows[a]! < lows[b]! ? -1 : Number(lows[a]! > lows[b]!)));
      for (const row of rows) {
        let wider = highs.length > 0 ? sorted.length - 1 : -1;
        this.#overlaps ||= wider >= start && highs[sorted[wider]!]! >= lows[row]!;
        while (wider >= start && highs[sorted[wider]!]! <= highs[row]!) wider = this.#wider[wider]!;
        this.#wider.push(wider);
        sorted.push(row);
        isPlaced[row] = 1;
      }
      this.#groups.set([start, sorted.length], 2 * first);
    }
    const inOrder = (all: readonly Bound[]) =>
      all.length > 0 ? sorted.map((row) => all[row]!) : [];
    const bounds = { lows: inOrder(lows), highs: inOrder(highs) };
    if (areDoubles) this.#doubles = bounds;
    else this.#keys = bounds;
    this.#given = { lows: [], highs: [] };
    // The other rows of a group are no further matches.
    index.nexts = undefined;
  }

  override get repeats(): boolean {
    return this.#overlaps;
  }

  override firstOf(group: number, row: number): number {
    const probed = this.#probed;
    if (group < 0) return -1;
    return probed instanceof Float64Array
      ? this.#search(this.#doubles!, group, probed[row]!)
      : this.#firstIn(group, valueAt(probed, row));
  }

  /** The first match of a key, or -1. `after` gives the others. */
  first(probe: Probe, key: unknown): number {
    const [group, value] = this.#split(key);
    const [type, first] = [this.#typeOf(value), probe.findOne(this, joinKeys.ofValue(group))];
    if (type === 0 || first < 0) return -1;
    if (type !== this.#types[first]) throw this.#mixedTypes();
    return this.#firstIn(first, value);
  }

  override after(): number {
    return this.#matches.pop() ?? -1;
  }

  override noteSteps(): void {
    // Its matches are no chains of the index, so it gets no lists.
  }

  /** As `Probe.find`. Undefined if the keys must come one by one. */
  findAll(probe: Probe, keys: Column, rows: Int32Array): Int32Array | undefined {
    const list = fieldsOf(keys);
    const parts = (list?.isList ? list.columns : [keys]).map((it) => asKeyColumn(it, rows));
    if (parts.length === 0 || !parts.every(hasScalarKeys)) return undefined;
    const [last, { firsts }] = [parts.pop()!, probe];
    if (parts.length > 0)
      probe.find(this, parts.length > 1 ? columnOf(listOf(parts)) : parts[0]!, rows);
    else firsts.fill(probe.findOne(this, joinKeys.ofValue([])), 0, (rows.at(-1) ?? 0) + 1);
    const areFound =
      this.#doubles && (last.kind === "number" || last.kind === "date")
        ? this.#findDoubles(last.values, KEY_TYPE[last.kind], rows, firsts)
        : this.#findValues(last, rows, firsts);
    if (!areFound) return undefined;
    noteFastPath("ordered table", rows.length);
    return probe.refined(rows);
  }

  /**
   * Replaces each group in `firsts` by its match, unless ranges overlap. False if one has another
   * type.
   */
  #findDoubles(values: Float64Array, type: number, rows: Int32Array, firsts: Int32Array): boolean {
    const [{ lows, highs }, groups] = [this.#doubles!, this.#groups];
    this.#probed = values;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const first = firsts[row]!;
      if (first < 0) continue;
      if (this.#types[first] !== type) return false;
      if (this.#overlaps) continue;
      // NaN stands for a missing value, and no bound is at or below it.
      const at = lastUpTo(lows, groups[2 * first]!, groups[2 * first + 1]!, values[row]!);
      const matches = at >= 0 && (highs.length === 0 || highs[at]! >= (values[row] as Bound));
      firsts[row] = matches ? this.#sorted[at]! : -1;
    }
    return true;
  }

  #findValues(column: Column, rows: Int32Array, firsts: Int32Array): boolean {
    this.#probed = column;
    for (const row of rows) {
      const [first, value] = [firsts[row]!, valueAt(column, row)];
      const type = first < 0 ? 0 : this.#typeOf(value);
      if (type !== 0 && type !== this.#types[first]) return false;
      if (type === 0) firsts[row] = -1;
      else if (!this.#overlaps) firsts[row] = this.#firstIn(first, value);
    }
    return true;
  }

  #firstIn(group: number, value: unknown): number {
    const bound = this.#doubles ? this.#boundOf(value) : this.#keyOf(value);
    if (typeof bound === "string")
      this.#keys ??= this.#asKeys(this.#doubles!, (at) => this.#sorted[at]!);
    return this.#search(typeof bound === "string" ? this.#keys! : this.#doubles!, group, bound);
  }

  #search({ lows, highs }: Bounds, group: number, bound: Bound): number {
    const start = this.#groups[2 * group]!;
    let at = lastUpTo(lows, start, this.#groups[2 * group + 1]!, bound);
    if (highs.length === 0) return at < 0 ? -1 : this.#sorted[at]!;
    if (this.#matches.length > 0) this.#matches.length = 0;
    while (at >= start)
      if (highs[at]! >= bound) this.#matches.push(this.#sorted[at--]!);
      else at = this.#wider[at]!;
    return this.after();
  }

  /** The join key of its group, which is undefined if a part is missing, and its last part. */
  #split(key: unknown): [group: unknown, last: unknown] {
    if (!Array.isArray(key)) return [[], key];
    const [parts, last] = [key.slice(0, -1), key.at(-1)];
    if (parts.map((it) => this.#typeOf(it)).includes(0)) return [undefined, last];
    // A join key cannot hold arrays, and no other group is an array of one string.
    if (parts.some(Array.isArray)) return [[parts.map((it) => this.#keyOf(it)).join("")], last];
    return [parts.length === 1 ? parts[0] : parts, last];
  }

  /** 0 if the value or a part of it is missing. Throws if it is no key. */
  #typeOf(value: unknown): number {
    encoded.position = 0;
    const isScalar =
      typeof value === "number" || typeof value === "string" || value instanceof Date;
    return isScalar || writeOrderedKey(encoded, value, this.#join.site)
      ? typesOfKey(value) & ~EMPTY
      : 0;
  }

  #boundOf(value: unknown): Bound {
    const double = value instanceof Date ? timeOf(value) : numberOf(value);
    return Number.isNaN(double) ? this.#keyOf(value) : double;
  }

  #keyOf(value: unknown): string {
    encoded.position = 0;
    writeOrderedKey(encoded, value, this.#join.site);
    return encoded.bytes.toString("latin1", 0, encoded.position);
  }

  #asKeys({ lows, highs }: Bounds, rowAt: (index: number) => number): Bounds {
    const asKey = (bound: Bound, index: number): string =>
      typeof bound === "string"
        ? bound
        : this.#keyOf(this.#types[rowAt(index)] === KEY_TYPE.date ? dateAt(bound) : bound);
    return { lows: lows.map(asKey), highs: highs.map(asKey) };
  }

  #mixedTypes(): Error {
    return differentTypes(this.#join, keyNames(this.#join).join(" and "));
  }
}

/**
 * The last position in [start, end) whose bound is at most `value`, or -1. It has no branch to
 * mispredict.
 */
function lastUpTo(bounds: readonly Bound[], start: number, end: number, value: Bound): number {
  let at = start;
  for (let count = end - start; count > 1; count -= count >> 1)
    at += (count >> 1) * Number(bounds[at + (count >> 1)]! <= value);
  return bounds[at]! <= value ? at : -1;
}

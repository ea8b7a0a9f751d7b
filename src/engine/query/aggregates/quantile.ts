/**
 * `quantile`. The state of a group is its values:
 *
 *     [how many are NaN][how many others][these, as doubles]
 *
 * A map task sends its states before one gets large. A reduce task selects the wanted ranks among
 * a group's values: in memory, or by their bits in some passes over a file.
 */

import type { Column } from "../../../api/batch.ts";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { FLOAT64 } from "../../../types/data-type.ts";
import {
  type Accumulator,
  type AggregateContext,
  type AggregateFunction,
  numberOf,
  type Spill,
  type StateReader,
  type StateWriter,
} from "./aggregate.ts";

/** The most values in the states of one group, of all its measures together. */
const SENT_VALUES_MAX = 32 * 1024;
/** Values do not combine. More of them at once would only save bytes of their groups' keys. */
const HELD_VALUES_MAX = 1023 * 1024;
/** A value and its group, and its place when they are sorted. */
const VALUE_BYTES = 20;
/** A pass over the file finds this many bits of a value. */
const DIGIT_BITS = 16;

export const quantile: AggregateFunction = {
  takes: "numbers",
  resultType: () => FLOAT64,
  accumulator: (measure, context) => new Quantile(measure, context),
};

class Quantile implements Accumulator {
  readonly #measure: MeasureNode;
  readonly #context: AggregateContext;
  #values = new Float64Array(256);
  #count = 0;
  /** In a map task: the group of each value, and how many each group has. */
  #groups = new Int32Array(256);
  #sizes = new Int32Array(16);
  #groupCount = 0;
  #largest = 0;
  /** The values by group, and where those of each end. These are known once one is written. */
  #sorted = new Float64Array(0);
  #ends: Int32Array | undefined;
  /** In a reduce task: how many values are NaN, and those that `#values` has no room for. */
  #nans = 0;
  #kept: Spill | undefined;
  #keptCount = 0;

  constructor(measure: MeasureNode, context: AggregateContext) {
    this.#measure = measure;
    this.#context = context;
  }

  get extraBytes(): number {
    const isLarge =
      this.#largest * this.#context.measures > SENT_VALUES_MAX || this.#count >= HELD_VALUES_MAX;
    return isLarge ? Number.POSITIVE_INFINITY : VALUE_BYTES * this.#count;
  }

  check(value: unknown): void {
    numberOf(value, this.#measure);
  }

  start(group: number): void {
    if (group === 0) this.close();
    this.#sizes = grown(this.#sizes, group + 1);
    this.#sizes[group] = 0;
    this.#groupCount = group + 1;
  }

  close(): void {
    this.#count = this.#largest = this.#nans = this.#keptCount = 0;
    this.#ends = undefined;
    this.#kept?.clear();
  }

  add(group: number, value: unknown): void {
    const number = numberOf(value, this.#measure);
    if (number === undefined) return;
    this.#reserve(1);
    this.#push(group, number);
  }

  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    if (column.kind !== "number") return false;
    this.#reserve(rows.length);
    for (let i = 0; i < rows.length; i++) {
      const value = column.values[rows[i]!]!;
      if (!Number.isNaN(value)) this.#push(groups[i]!, value);
    }
    return true;
  }

  #reserve(more: number): void {
    this.#values = grown(this.#values, this.#count + more);
    this.#groups = grown(this.#groups, this.#count + more);
  }

  #push(group: number, value: number): void {
    // 0 and -0 are one value.
    this.#values[this.#count] = value + 0;
    this.#groups[this.#count++] = group;
    this.#largest = Math.max(this.#largest, ++this.#sizes[group]!);
  }

  write(group: number, to: StateWriter): void {
    const writer = to.bytes;
    this.#ends ??= this.#sortByGroup();
    const [values, ends] = [this.#sorted, this.#ends];
    const [start, end] = [ends[group]! - this.#sizes[group]!, ends[group]!];
    let nans = 0;
    for (let i = start; i < end; i++) if (Number.isNaN(values[i])) nans++;
    to.number(nans);
    to.number(end - start - nans);
    writer.reserve(8 * (end - start));
    const view = viewOf(writer.bytes);
    for (let i = start; i < end; i++) {
      if (Number.isNaN(values[i])) continue;
      view.setFloat64(writer.position, values[i]!, true);
      writer.position += 8;
    }
  }

  #sortByGroup(): Int32Array {
    const [given, groups, count] = [this.#values, this.#groups, this.#count];
    if (this.#sorted.length < count) this.#sorted = new Float64Array(given.length);
    const [values, ends] = [this.#sorted, new Int32Array(this.#groupCount)];
    for (let group = 1; group < ends.length; group++)
      ends[group] = ends[group - 1]! + this.#sizes[group - 1]!;
    for (let i = 0; i < count; i++) values[ends[groups[i]!]!++] = given[i]!;
    return ends;
  }

  merge(from: StateReader): void {
    const reader = from.bytes;
    this.#nans += from.number();
    const count = from.number();
    const { bytes, position } = reader;
    reader.position += 8 * count;
    if (8 * (this.#count + count) > this.#context.bytes) {
      this.#kept ??= this.#context.openSpill();
      this.#kept.add(bytes, position, reader.position);
      this.#keptCount += count;
      return;
    }
    this.#values = grown(this.#values, this.#count + count);
    const [values, view] = [this.#values, viewOf(bytes)];
    for (let i = 0; i < count; i++) values[this.#count++] = view.getFloat64(position + 8 * i, true);
  }

  finish(): number | undefined {
    const count = this.#count + this.#keptCount + this.#nans;
    if (count === 0) return undefined;
    const at = this.#measure.share! * (count - 1);
    const low = this.#ranked(Math.floor(at));
    const high = at % 1 === 0 ? low : this.#after(Math.floor(at));
    return low === high ? high : low + (high - low) * (at % 1);
  }

  /** NaN comes after all numbers. */
  #ranked(rank: number): number {
    if (rank >= this.#count + this.#keptCount) return Number.NaN;
    return this.#keptCount === 0 ? select(this.#values, this.#count, rank) : this.#byBits(rank);
  }

  /** The value after that of this rank, which was just selected. */
  #after(rank: number): number {
    if (this.#keptCount > 0 || rank + 1 >= this.#count) return this.#ranked(rank + 1);
    const values = this.#values;
    let least = values[rank + 1]!;
    for (let i = rank + 2; i < this.#count; i++) if (values[i]! < least) least = values[i]!;
    return least;
  }

  /** Finds the bits of the value from the highest on. They sort as the values, if flipped so. */
  #byBits(wanted: number): number {
    const found = new DataView(new ArrayBuffer(8));
    const [counts, kept] = [new Float64Array(2 ** DIGIT_BITS), this.#kept!];
    let rank = wanted;
    for (let digit = 0; digit < 64 / DIGIT_BITS; digit++) {
      const moveTo = (bytes: Uint8Array, start: number, end: number): void => {
        const view = viewOf(bytes);
        for (let at = start + 6; at < end; at += 8) {
          let same = 0;
          while (same < digit && view.getUint16(at - 2 * same, true) === found.getUint16(2 * same))
            same++;
          if (same === digit) counts[view.getUint16(at - 2 * digit, true)]!++;
        }
        this.#context.onAlive();
      };
      counts.fill(0);
      moveTo(new Uint8Array(this.#values.buffer), 0, 8 * this.#count);
      for (kept.rewind(); kept.next({ reset: moveTo }); );
      for (let place = 0; rank >= 0; place++) {
        const isNegative = digit === 0 ? place < 0x8000 : found.getInt8(0) < 0;
        const bits = isNegative ? place ^ 0xffff : digit === 0 ? place ^ 0x8000 : place;
        found.setUint16(2 * digit, bits);
        if (rank < counts[bits]!) break;
        rank -= counts[bits]!;
      }
    }
    return found.getFloat64(0);
  }
}

/**
 * The value of this rank among the first `count`. It reorders them, so that no smaller one follows
 * that rank (Hoare's selection).
 */
function select(values: Float64Array, count: number, rank: number): number {
  let [low, end] = [0, count];
  for (let rounds = 0; end - low > 8 && rounds < 64; rounds++) {
    const [a, b, c] = [values[low]!, values[(low + end) >> 1]!, values[end - 1]!];
    const pivot = Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
    const border = moveLessFirst(values, low, end, pivot);
    if (rank < border) end = border;
    else if (border > low) low = border;
    else {
      low = moveEqualFirst(values, low, end, pivot);
      if (rank < low) return pivot;
    }
  }
  return values.subarray(low, end).sort()[rank - low]!;
}

/** Returns where the others begin. A branch here would be mispredicted half of the time. */
function moveLessFirst(values: Float64Array, low: number, end: number, pivot: number): number {
  let border = low;
  for (let i = low; i < end; i++) {
    const value = values[i]!;
    values[i] = values[border]!;
    values[border] = value;
    border += +(value < pivot);
  }
  return border;
}

function moveEqualFirst(values: Float64Array, low: number, end: number, pivot: number): number {
  let border = low;
  for (let i = low; i < end; i++) {
    if (values[i] !== pivot) continue;
    values[i] = values[border]!;
    values[border++] = pivot;
  }
  return border;
}

/**
 * `quantile`. The state of a group is its values:
 *
 *     [how many NaN are left out][how many values follow][these, as doubles]
 *
 * A reduce task selects the wanted ranks among a group's values: in memory, or by their bits in
 * some passes over a file.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { ByteViews, viewOf } from "../../../base/bytes/byte-views.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { FLOAT64 } from "../../../types/data-type.ts";
import {
  type Accumulator,
  type AggregateContext,
  type AggregateFunction,
  interpolate,
  numberOf,
  type Spill,
  type StateReader,
  type StateWriter,
} from "./aggregate.ts";
import { GroupedValues } from "./values/grouped-values.ts";
import { selectRank } from "./values/select-rank.ts";

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);
const views = new ByteViews();
/** A pass over the file finds this many bits of a value. */
const DIGIT_BITS = 16;
const HAS_NAN =
  "of.quantile() got NaN, which counts as the greatest value. Arithmetic on a missing value gives NaN; return undefined to skip it.";

export const quantile: AggregateFunction = {
  takes: "numbers",
  holdsValues: true,
  resultType: () => FLOAT64,
  accumulator: (measure, context) => new Quantile(measure, context),
};

class Quantile implements Accumulator {
  readonly #measure: MeasureNode;
  readonly #context: AggregateContext;
  hasMore = false;
  /** In a map task: the bits of the values. */
  readonly #held = new GroupedValues();
  /** In a reduce task: the values, how many more are NaN, and those that had no room. */
  #values = new Float64Array(256);
  #count = 0;
  #nans = 0;
  #kept: Spill | undefined;
  #keptCount = 0;
  #hasWarned = false;

  constructor(measure: MeasureNode, context: AggregateContext) {
    this.#measure = measure;
    this.#context = context;
  }

  get extraBytes(): number {
    return this.#held.sizeBytes;
  }

  check(value: unknown): void {
    numberOf(value, this.#measure);
  }

  start(group: number): void {
    if (group === 0) this.close();
  }

  close(): void {
    this.#count = this.#nans = this.#keptCount = 0;
    this.#held.clear();
    this.#kept?.clear();
  }

  add(group: number, value: unknown): void {
    const number = numberOf(value, this.#measure);
    if (number === undefined) return;
    // 0 and -0 are one value.
    double[0] = number + 0;
    this.#held.add(group, halves[0]!, halves[1]!);
  }

  write(group: number, to: StateWriter): void {
    this.#held.open(group);
    this.writeMore(to);
  }

  writeMore(to: StateWriter): void {
    const held = this.#held;
    const count = Math.min(held.end - held.at, 1 + (this.#context.pieceBytes >> 3));
    to.number(0);
    to.number(count);
    held.write(count, to.bytes);
    this.hasMore = held.at < held.end;
  }

  merge(from: StateReader): void {
    this.#nans += from.number();
    const count = from.number();
    const first = this.#count;
    this.#values = grown(this.#values, first + count);
    const values = this.#values;
    const view = views.of(from.bytes.bytes);
    for (let i = 0; i < count; i++) {
      const value = view.getFloat64(from.bytes.position + 8 * i, true);
      if (Number.isNaN(value)) this.#nans++;
      else values[this.#count++] = value;
    }
    from.bytes.position += 8 * count;
    if (8 * this.#count <= this.#context.bytes) return;
    this.#kept ??= this.#context.openSpill();
    this.#kept.add(Buffer.from(values.buffer), 8 * first, 8 * this.#count);
    this.#keptCount += this.#count - first;
    this.#count = first;
  }

  finish(): unknown {
    const { share, shares } = this.#measure;
    if (this.#nans > 0 && !this.#hasWarned) this.#context.warn(HAS_NAN);
    this.#hasWarned ||= this.#nans > 0;
    return shares?.map((it) => this.#quantile(it)) ?? this.#quantile(share!);
  }

  #quantile(share: number): number | undefined {
    const count = this.#count + this.#keptCount + this.#nans;
    if (count === 0) return undefined;
    const at = share * (count - 1);
    const low = this.#ranked(Math.floor(at));
    const high = at % 1 === 0 ? low : this.#after(Math.floor(at));
    return interpolate(low, high, at % 1);
  }

  /** NaN comes after all numbers. */
  #ranked(rank: number): number {
    if (rank >= this.#count + this.#keptCount) return Number.NaN;
    return this.#keptCount === 0 ? selectRank(this.#values, this.#count, rank) : this.#byBits(rank);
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
      for (kept.rewind(); kept.next({ reset: moveTo }););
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

/**
 * Many exact sums in one array. Two doubles hold nearly every sum: the rounded one, and what
 * rounding has lost (Knuth's two-sum). What they cannot hold goes to an `ExactSum`. A sum is named
 * by the index of its first double.
 */

import { ADDEND_MAX, ExactSum } from "../../../../api/aggregates/exact-sum.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import type { StateReader, StateWriter } from "../aggregate.ts";

export class Sums {
  /** Its owner may keep other numbers between the sums. */
  pairs: Float64Array = new Float64Array(32);
  readonly rests: Map<number, ExactSum> = new Map();

  /** Sets a sum to 0. The sum 0 comes first, and ends all others. */
  start(at: number): void {
    if (at === 0 && this.rests.size > 0) this.rests.clear();
    this.pairs = grown(this.pairs, at + 2);
    this.pairs[at] = 0;
    this.pairs[at + 1] = 0;
  }

  add(at: number, value: number): void {
    if (!(Math.abs(value) <= ADDEND_MAX)) return this.#addRest(at, value);
    const { pairs } = this;
    const high = pairs[at]!;
    const sum = high + value;
    const lost = lostIn(sum, high, value);
    pairs[at] = sum;
    if (lost === 0) return;
    const low = pairs[at + 1]!;
    const lowSum = low + lost;
    const rest = lostIn(lowSum, low, lost);
    pairs[at + 1] = lowSum;
    if (rest !== 0) this.#addRest(at, rest);
  }

  #addRest(at: number, value: number): void {
    if (!this.rests.has(at)) this.rests.set(at, new ExactSum());
    this.rests.get(at)!.add(value);
  }

  /** Adds a product without rounding it. */
  addProduct(at: number, a: number, b: number): void {
    const product = a * b;
    this.add(at, product);
    const lost = lostInProduct(product, a, b);
    if (lost !== 0) this.add(at, lost);
  }

  /** A few numbers that add up to a sum exactly. */
  partsOf(at: number): number[] {
    const high = this.pairs[at]!;
    const low = this.pairs[at + 1]!;
    const parts = low === 0 ? [high] : [high, low];
    if (this.rests.size > 0) this.rests.get(at)?.eachPart((part) => parts.push(part));
    return parts;
  }

  write(at: number, writer: StateWriter): void {
    const parts = this.partsOf(at);
    writer.number(parts.length);
    for (const part of parts) writer.number(part);
  }

  /** Reads what `write` has written, and adds it to the sum 0. */
  merge(reader: StateReader): void {
    for (let left = reader.number(); left > 0; left--) this.add(0, reader.number());
  }

  /** The sum 0, rounded once. */
  get total(): number {
    if (this.rests.size === 0) return this.pairs[0]! + this.pairs[1]!;
    const sum = new ExactSum();
    for (const part of this.partsOf(0)) sum.add(part);
    return sum.total;
  }
}

/** What rounding has lost in `sum`, which is `a + b`. */
export function lostIn(sum: number, a: number, b: number): number {
  const taken = sum - a;
  return a - (sum - taken) + (b - taken);
}

/** What rounding has lost in `product`, which is `a * b` (Dekker, 1971). */
export function lostInProduct(product: number, a: number, b: number): number {
  const aHigh = upperHalf(a);
  const bHigh = upperHalf(b);
  const aLow = a - aHigh;
  const bLow = b - bHigh;
  return aLow * bLow - (product - aHigh * bHigh - aLow * bHigh - aHigh * bLow);
}

/** The upper 26 bits of a number. */
function upperHalf(value: number): number {
  const scaled = value * (2 ** 27 + 1);
  return scaled - (scaled - value);
}

/**
 * Numbers, none of them NaN, that are asked for by rank while more are added. One array has them:
 *
 *     [a long sorted run][a short sorted run][the latest ones, unsorted]
 *
 * To insert each into the long run would make a running median quadratic.
 */

import { grown } from "../../../../base/bytes/key-table.ts";

/** The short run is merged when it has this many times the root of the count. */
const ROOTS_MAX = 4;

export class RankedNumbers {
  count = 0;
  #values = new Float64Array(16);
  /** The ends of the two runs. */
  #merged = 0;
  #sorted = 0;

  clear(): void {
    this.#merged = this.#sorted = this.count = 0;
  }

  add(value: number): void {
    this.#values = grown(this.#values, this.count + 1);
    this.#values[this.count++] = value;
  }

  /** It must have the value. */
  remove(value: number): void {
    this.#sort();
    this.#merge();
    const at = this.#placeOf(value, 0, this.count);
    this.#values.copyWithin(at, at + 1, this.count);
    this.#merged = this.#sorted = --this.count;
  }

  /** The least has the rank 0. */
  at(rank: number): number {
    this.#sort();
    const [values, short] = [this.#values, this.#merged];
    // How many of the values up to this rank are in the short run.
    let [low, high] = [Math.max(0, rank + 1 - short), Math.min(this.count - short, rank + 1)];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (values[short + middle]! < values[rank - middle]!) low = middle + 1;
      else high = middle;
    }
    if (low === 0) return values[rank]!;
    const last = values[short + low - 1]!;
    return low > rank ? last : Math.max(last, values[rank - low]!);
  }

  #sort(): void {
    const [values, { count }] = [this.#values, this];
    if (count - this.#sorted > this.#sorted / 64 + 1) {
      values.subarray(0, count).sort();
      this.#merged = this.#sorted = count;
    }
    while (this.#sorted < count) {
      const value = values[this.#sorted]!;
      const at = this.#placeOf(value, this.#merged, this.#sorted);
      values.copyWithin(at + 1, at, this.#sorted++)[at] = value;
      if ((this.#sorted - this.#merged) ** 2 > ROOTS_MAX ** 2 * count) this.#merge();
    }
  }

  #merge(): void {
    const [values, length] = [this.#values, this.#sorted - this.#merged];
    const short = length > 1 ? values.slice(this.#merged, this.#sorted) : [values[this.#merged]!];
    for (let i = length - 1, end = this.#merged; i >= 0; i--) {
      const at = this.#placeOf(short[i]!, 0, end);
      values.copyWithin(at + i + 1, at, end)[at + i] = short[i]!;
      end = at;
    }
    this.#merged = this.#sorted;
  }

  #placeOf(value: number, start: number, end: number): number {
    let [low, high] = [start, end];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#values[middle]! < value) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

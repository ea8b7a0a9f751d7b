/** `standardDeviation` of a sample, from exact sums of the values and of their squares. */

import { ExactSum } from "../../../api/aggregates/exact-sum.ts";
import { FLOAT64 } from "../../../types/data-type.ts";
import {
  type AggregateFunction,
  numberOf,
  type StateReader,
  type StateWriter,
} from "./aggregate.ts";
import { Moments, REST_BYTES } from "./exact/moments.ts";
import { lostInProduct, Sums } from "./exact/sums.ts";
export const standardDeviation: AggregateFunction = {
  takes: "numbers",
  kernel: "squares",
  resultType: () => FLOAT64,
  accumulator: (measure) => new StandardDeviation(measure),
};

class StandardDeviation extends Moments {
  readonly #squares = new Sums();

  override get extraBytes(): number {
    return super.extraBytes + REST_BYTES * this.#squares.rests.size;
  }

  override start(group: number): void {
    super.start(group);
    this.#squares.start(2 * group);
  }

  override add(group: number, value: unknown): void {
    const number = numberOf(value, this.measure);
    super.add(group, number);
    if (number !== undefined) this.#squares.addProduct(2 * group, number, number);
  }

  override remove(value: unknown): boolean {
    const number = numberOf(value, this.measure);
    if (number !== undefined) this.#squares.addProduct(0, -number, number);
    return super.remove(number);
  }

  override write(group: number, to: StateWriter): void {
    super.write(group, to);
    this.#squares.write(2 * group, to);
  }

  override merge(from: StateReader): void {
    super.merge(from);
    this.#squares.merge(from);
  }

  finish(): number | undefined {
    const count = this.counts[0]!;
    if (count < 2) return undefined;
    // The count times the squares, minus the square of the sum. It is exact, so nothing cancels
    // out.
    spread.clear();
    const parts = this.sums.partsOf(0);
    for (const square of this.#squares.partsOf(0)) addProduct(count, square);
    for (const a of parts) for (const b of parts) addProduct(-a, b);
    return Math.sqrt(Math.max(0, spread.total) / count / (count - 1));
  }
}

const spread = new ExactSum();

function addProduct(a: number, b: number): void {
  spread.add(a * b);
  spread.add(lostInProduct(a * b, a, b));
}

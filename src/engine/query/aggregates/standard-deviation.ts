/** `standardDeviation` of a sample, from exact sums of the values and of their squares. */

import { ExactSum } from "../../../api/aggregates/exact-sum.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { FLOAT64 } from "../../../types/data-type.ts";
import {
  type AggregateFunction,
  numberOf,
  type StateReader,
  type StateWriter,
} from "./aggregate.ts";
import { Moments, REST_BYTES } from "./exact/moments.ts";
import { lostIn, lostInProduct, Sums } from "./exact/sums.ts";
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
    const [parts, squares] = [this.sums.partsOf(0), this.#squares.partsOf(0)];
    terms.count = 0;
    terms.values = grown(terms.values, 2 * (squares.length + parts.length * parts.length));
    for (let i = 0; i < squares.length; i++) addProduct(count, squares[i]!);
    for (let i = 0; i < parts.length; i++)
      for (let j = 0; j < parts.length; j++) addProduct(-parts[i]!, parts[j]!);
    return Math.sqrt(Math.max(0, sumOf(terms.values, terms.count)) / count / (count - 1));
  }
}

const terms = { values: new Float64Array(16), count: 0 };
const exact = new ExactSum();

function addProduct(a: number, b: number): void {
  terms.values[terms.count++] = a * b;
  terms.values[terms.count++] = lostInProduct(a * b, a, b);
}

/** The exact sum, rounded once. Mostly a compensated sum and its error bound decide it. */
export function sumOf(values: Float64Array, count: number): number {
  let high = 0;
  let low = 0;
  let size = 0;
  for (let i = 0; i < count; i++) {
    const sum = high + values[i]!;
    const lost = lostIn(sum, high, values[i]!);
    high = sum;
    low += lost;
    size += Math.abs(lost);
  }
  const error = 4 * count * size * Number.EPSILON;
  if (high + (low - error) === high + (low + error)) return high + low;
  exact.clear();
  for (let i = 0; i < count; i++) exact.add(values[i]!);
  return exact.total;
}

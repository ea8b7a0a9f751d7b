/** `sum`: exact, and rounded once. Bigints and decimals are added apart from numbers. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { FLOAT64, hasDuration, INT64, tentative, UNKNOWN } from "../../../types/data-type.ts";
import { DECIMAL_DIGITS_MAX, Decimal } from "../../../types/decimal.ts";
import type { AggregateFunction, StateReader, StateWriter, SumTyping } from "./aggregate.ts";
import { Moments, REST_BYTES } from "./exact/moments.ts";
import { type Exact, isExact, plus, totalOf } from "./exact/totals.ts";
export const sum: AggregateFunction = {
  takes: "numbers",
  kernel: "sum",
  keepsDecimals: true,
  resultType(of) {
    const { isTentative } = of;
    if (of.kind === "float") return { ...FLOAT64, isTentative };
    // A sum of integers may need more than 64 bits.
    if (of.kind === "int")
      return tentative(hasDuration(of) ? { ...INT64, arrow: of.arrow } : INT64);
    if (of.kind !== "decimal") return UNKNOWN;
    const precision = of.precision > 38 ? DECIMAL_DIGITS_MAX : 38;
    return { kind: "decimal", precision, scale: of.scale, isTentative };
  },
  accumulator: (measure, context) => new Sum(measure, () => context.warn(ROUNDED)),
};

const ROUNDED =
  'of.sum() has rounded a sum that has more digits than a number. Declare its column as "bigint" or "decimal(p,s)".';

/** Within these bounds, one division gives the result. */
const [PLAIN_TOTAL_MAX, PLAIN_FACTOR_MAX] = [1e15, 1e22];

/** In the place of a state's count: a scale and digits follow, and nothing else. */
const DIGITS = -2;
const NO_PARTS: readonly number[] = [];

/** -1 for a bigint. */
function scaleOf(value: Exact): number {
  return typeof value === "bigint" ? -1 : value.scale;
}

class Sum extends Moments {
  /** By group: the sum of its bigints and decimals. A state that has one has a negative count. */
  readonly #exact = new Map<number, Exact>();
  /** Their greatest `scaleOf`, and how many have it. The sum has their type and their scale. */
  #finest = -1;
  #finestCount = 0;
  /** The digits that were merged and are not yet in `#exact`, and their scale. */
  #digits = 0;
  #scale: number | undefined;
  readonly #factor: number;
  readonly #onRounded: () => void;

  constructor(measure: MeasureNode & SumTyping, onRounded: () => void) {
    super(measure);
    this.#factor = Number(`1e${measure.scale ?? 0}`);
    this.#onRounded = onRounded;
  }

  override get extraBytes(): number {
    return super.extraBytes + REST_BYTES * this.#exact.size;
  }

  override start(group: number): void {
    if (group === 0 && this.#exact.size > 0) this.#exact.clear();
    this.#finest = -1;
    this.#finestCount = 0;
    this.#scale = undefined;
    super.start(group);
  }

  override add(group: number, value: unknown): void {
    if (typeof value === "number" || !isExact(value)) return super.add(group, value);
    const scale = scaleOf(value);
    if (scale > this.#finest) this.#finestCount = 0;
    if (scale >= this.#finest) this.#finestCount++;
    this.#finest = Math.max(this.#finest, scale);
    this.#exact.set(group, plus(this.#exact.get(group), value, this.measure.scale));
  }

  override remove(value: unknown): boolean {
    if (typeof value === "number" || !isExact(value)) return super.remove(value);
    const negated = typeof value === "bigint" ? -value : value.times(-1);
    this.#exact.set(0, plus(this.#exact.get(0), negated, this.measure.scale));
    return scaleOf(value) < this.#finest || --this.#finestCount > 0;
  }

  override write(group: number, to: StateWriter): void {
    this.#addDigits();
    const exact = this.#exact.get(group);
    if (exact !== undefined) this.counts[group] = -1;
    super.write(group, to);
    if (exact !== undefined) to.value(exact, this.measure.site);
  }

  writeDigits(digits: number, scale: number, to: StateWriter): void {
    to.number(DIGITS);
    to.number(scale);
    to.number(digits);
  }

  givesDigits(scale: number, mayLack: boolean): boolean {
    return scale >= (this.measure.scale ?? -1) && (!mayLack || this.measure.isNullable === true);
  }

  #mergeDigits(scale: number, digits: number): void {
    if (scale !== this.#scale || !Number.isSafeInteger(this.#digits + digits)) this.#addDigits();
    this.#digits = this.#scale === undefined ? digits : this.#digits + digits;
    this.#scale = scale;
  }

  #addDigits(): void {
    if (this.#scale === undefined) return;
    this.add(0, this.#exactDigits(this.#scale));
    this.#scale = undefined;
  }

  #exactDigits(scale: number): Exact {
    return scale < 0 ? BigInt(this.#digits) : new Decimal(BigInt(this.#digits), scale);
  }

  override merge(from: StateReader): void {
    const count = from.number();
    if (count === DIGITS) return this.#mergeDigits(from.number(), from.number());
    this.counts[0]! += Math.abs(count);
    this.sums.merge(from);
    if (count < 0) this.add(0, from.value());
  }

  finishAll(totals: Float64Array, counts: Float64Array): boolean {
    const factor = this.#factor;
    const empty = this.measure.isNullable ? Number.NaN : 0;
    for (let i = 0; i < totals.length; i++) {
      if (Math.abs(totals[i]!) >= PLAIN_TOTAL_MAX) return false;
      totals[i] = counts[i] === 0 ? empty : totals[i]! / factor;
    }
    return factor <= PLAIN_FACTOR_MAX;
  }

  finish(): unknown {
    if (this.#scale !== undefined && this.counts[0] === 0 && this.#exact.size === 0)
      return totalOf(NO_PARTS, this.#exactDigits(this.#scale), this.measure, this.#onRounded);
    this.#addDigits();
    if (this.measure.isNullable && this.counts[0] === 0 && this.#exact.size === 0) return undefined;
    const { total } = this.sums;
    const isPlain =
      Math.abs(total) < PLAIN_TOTAL_MAX &&
      this.#factor <= PLAIN_FACTOR_MAX &&
      this.#exact.size === 0;
    if (isPlain) return total / this.#factor;
    return totalOf(this.sums.partsOf(0), this.#exact.get(0), this.measure, this.#onRounded);
  }
}

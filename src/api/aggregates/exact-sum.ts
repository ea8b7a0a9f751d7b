/**
 * Sums of floating-point numbers without rounding. A sum is a list of numbers whose bits do not
 * overlap, and which add up to it exactly: Shewchuk, "Adaptive Precision Floating-Point Arithmetic
 * and Fast Robust Geometric Predicates" (1997), as in `math.fsum` of Python.
 *
 * What always holds: the total depends neither on the order of the numbers nor on how they were
 * grouped.
 */

/** Even 2^53 numbers of this size add up to less than the largest double. */
export const ADDEND_MAX = 1e292;
/** The smallest positive double is 2^-UNIT_BITS. */
const UNIT_BITS = 1074n;
/** A dividend is shifted left by this many bits, so that the quotient keeps its precision. */
const EXTRA_BITS = 64n;

export class ExactSum {
  /** The sum of the numbers up to `ADDEND_MAX`, by rising magnitude. */
  readonly parts: number[] = [];
  /** The sum of the numbers above `ADDEND_MAX`, which are all integers. */
  #large = 0n;
  /** The sum of the infinities and NaN among the numbers; 0 without any. */
  special = 0;

  clear(): void {
    this.#keep(0);
    this.#large = 0n;
    this.special = 0;
  }

  add(value: number): void {
    if (!(Math.abs(value) <= ADDEND_MAX)) {
      if (Number.isFinite(value)) this.#large += BigInt(value);
      else this.special += value;
      return;
    }
    const { parts } = this;
    let sum = value;
    let count = 0;
    for (let i = 0; i < parts.length; i++) {
      const part = parts[i]!;
      const isLarger = Math.abs(sum) >= Math.abs(part);
      const large = isLarger ? sum : part;
      const small = isLarger ? part : sum;
      sum = large + small;
      const lost = small - (sum - large);
      if (lost !== 0) parts[count++] = lost;
    }
    if (sum !== 0) parts[count++] = sum;
    this.#keep(count);
  }

  /** Setting the length of an array would call the runtime, and free its memory. */
  #keep(count: number): void {
    while (this.parts.length > count) this.parts.pop();
  }

  get isZero(): boolean {
    return this.parts.length === 0 && this.#large === 0n && this.special === 0;
  }

  /** Calls `add` with a few numbers that add up to the sum exactly. */
  eachPart(add: (value: number) => void): void {
    for (const part of this.parts) add(part);
    for (let left = this.#large; left !== 0n;) {
      const part = Math.max(-Number.MAX_VALUE, Math.min(Number(left), Number.MAX_VALUE));
      left -= BigInt(part);
      add(part);
    }
    if (this.special !== 0) add(this.special);
  }

  /** The sum, rounded once, to the nearest double; infinite if it overflows. */
  get total(): number {
    if (this.special !== 0) return this.special;
    if (this.#large !== 0n) return this.#largeTotal();
    const { parts } = this;
    let index = parts.length - 1;
    if (index < 0) return 0;
    let sum = parts[index]!;
    let lost = 0;
    while (lost === 0 && --index >= 0) {
      const large = sum;
      const small = parts[index]!;
      sum = large + small;
      lost = small - (sum - large);
    }
    // `sum` is now rounded. If `lost` is exactly half of its last digit, the next smaller part
    // decides whether to round up or down.
    const below = index > 0 ? parts[index - 1]! : 0;
    if ((lost < 0 && below < 0) || (lost > 0 && below > 0)) {
      const twice = lost * 2;
      const rounded = sum + twice;
      if (twice === rounded - sum) return rounded;
    }
    return sum;
  }

  #largeTotal(): number {
    let units = this.#large << UNIT_BITS;
    for (const part of this.parts) units += unitsOf(part);
    return nearestDouble(units, 1n);
  }
}

/** Converts a double to a count of units. A unit is the smallest positive double. */
export function unitsOf(value: number): bigint {
  const bits = new BigUint64Array(new Float64Array([Math.abs(value)]).buffer)[0]!;
  const exponent = bits >> 52n;
  const fraction = bits & 0xf_ffff_ffff_ffffn;
  const units = exponent === 0n ? fraction : (fraction | (1n << 52n)) << (exponent - 1n);
  return value < 0 ? -units : units;
}

/** Converts `units / divisor` units (see `unitsOf`) to the nearest double. */
export function nearestDouble(units: bigint, divisor: bigint): number {
  const magnitude = (units < 0n ? -units : units) << EXTRA_BITS;
  const quotient = magnitude / divisor;
  // More than 53 bits are kept, and the last one says whether others were left out. So the
  // conversion to a number rounds correctly.
  const left = Math.max(0, 4 * quotient.toString(16).length - 64);
  const kept = quotient >> BigInt(left);
  const isRounded = (kept << BigInt(left)) * divisor !== magnitude;
  const exponent = left - Number(UNIT_BITS + EXTRA_BITS);
  // Scales in two steps, because `2 ** exponent` alone may underflow.
  const near = Number(isRounded ? kept | 1n : kept) * 2 ** Math.max(exponent, -1000);
  const total = near * 2 ** Math.min(0, exponent + 1000);
  return units < 0n ? -total : total;
}

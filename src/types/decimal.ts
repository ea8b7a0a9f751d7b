/** Exact decimal numbers: the values of a column that is declared as `"decimal(18,2)"`. */

import { show } from "../base/wording/show.ts";

/** The precision of Arrow's widest decimal. */
export const DECIMAL_DIGITS_MAX = 76;
/** A JavaScript number keeps any decimal with this many significant digits. */
export const EXACT_DIGITS = 15;
/** The powers of ten that are exact numbers. */
export const EXACT_POWERS: readonly number[] = Array.from({ length: 23 }, (_, n) =>
  Number(`1e${n}`),
);
/** A number with more decimal places mostly has too many digits to be exact. */
const SHORT_SCALE_MAX = 6;
const SCALE_MAX = 2000;
const DECIMAL = /^([-+]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([-+]?\d{1,3}))?$/i;

/** What the methods of a {@link Decimal} accept. Numbers convert via their decimal string. */
export type DecimalLike = Decimal | string | number | bigint;

/**
 * An exact, immutable decimal number. It carries its scale, so it prints and multiplies as the
 * amount that it stands for. Datasets group, sort, join and sum decimals by value.
 *
 * @example
 * ```ts
 * import { Decimal } from "sheaf";
 *
 * const price = Decimal.from("19.90"); // or a value of a "decimal(18,2)" column
 * console.log(`${price.times("1.075").round(2)}`); // 21.39
 * ```
 */
export class Decimal {
  /** The digits without the point: `1230n` for 12.30. */
  readonly unscaled: bigint;
  /** The number of digits after the point. */
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    if (typeof unscaled !== "bigint")
      throw new TypeError(`Write Decimal.from(${show(unscaled)}) to convert a value.`);
    this.unscaled = unscaled;
    this.scale = checkScale(scale);
  }

  /** @throws RangeError if the value is not a finite number. */
  static from(value: DecimalLike): Decimal {
    const decimal = decimalOf(value);
    if (decimal === undefined) throw new RangeError(`${show(value)} is not a decimal number.`);
    return decimal;
  }

  plus(other: DecimalLike): Decimal {
    const addend = operandOf(other);
    const scale = Math.max(this.scale, addend.scale);
    return new Decimal(unscaledAt(this, scale)! + unscaledAt(addend, scale)!, scale);
  }

  minus(other: DecimalLike): Decimal {
    const { unscaled, scale } = operandOf(other);
    return this.plus(new Decimal(-unscaled, scale));
  }

  /** The exact product, whose scale is the sum of both scales. */
  times(other: DecimalLike): Decimal {
    const { unscaled, scale } = operandOf(other);
    return new Decimal(this.unscaled * unscaled, this.scale + scale);
  }

  /** The quotient with `scale` digits after the point. Halves round away from zero. */
  dividedBy(other: DecimalLike, scale: number): Decimal {
    const by = operandOf(other);
    const dividend = this.unscaled * powerOfTen(checkScale(scale) + by.scale);
    const doubled = (2n * dividend) / (by.unscaled * powerOfTen(this.scale));
    return new Decimal((doubled + (doubled < 0n ? -1n : 1n)) / 2n, scale);
  }

  /** The value with `scale` digits after the point. Halves round away from zero. */
  round(scale: number): Decimal {
    return this.dividedBy(1n, scale);
  }

  /** -1, 0 or 1 if this value is less than, equal to or greater than the other. */
  compare(other: DecimalLike): number {
    const operand = operandOf(other);
    const scale = Math.max(this.scale, operand.scale);
    const [left, right] = [unscaledAt(this, scale)!, unscaledAt(operand, scale)!];
    return Number(left > right) - Number(left < right);
  }

  equals(other: DecimalLike): boolean {
    return this.compare(other) === 0;
  }

  /** The nearest number. */
  toNumber(): number {
    const [digits, power] = [Number(this.unscaled), EXACT_POWERS[this.scale]];
    // A division of two exact numbers is rounded as the decimal's text is.
    if (power !== undefined && Number.isSafeInteger(digits)) return digits / power;
    return shortNumber(this) ?? Number(`${this.unscaled}e-${this.scale}`);
  }

  /** For operators such as `<`. @throws RangeError if a number would lose digits. */
  valueOf(): number {
    const number = exactNumber(this);
    if (number !== undefined) return number;
    throw new RangeError(
      `${this.toString()} has more digits than a number. Use compare(), plus() or times(), or ` +
        "round it with toNumber().",
    );
  }

  toString(): string {
    const { unscaled, scale } = this;
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
    const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
    return unscaled < 0n ? `-${text}` : text;
  }

  /** As a number's method, but exact. Halves round away from zero. */
  toFixed(digits = 0): string {
    return this.round(digits).toString();
  }

  /** As a number's method, but exact. */
  toLocaleString(locales?: Intl.LocalesArgument, options?: Intl.NumberFormatOptions): string {
    return (
      exactNumber(this)?.toLocaleString(locales, options) ??
      new Intl.NumberFormat(locales, options).format(this.toString() as `${number}`)
    );
  }

  toJSON(): string {
    return this.toString();
  }
}

Object.defineProperty(Decimal.prototype, Symbol.for("nodejs.util.inspect.custom"), {
  value(this: Decimal) {
    return this.toString();
  },
});

/** Most operands that are no decimals are a few literals, and parsing one takes 250 ns. */
const literals = new Map<DecimalLike, Decimal>();
const LITERALS_MAX = 64;

function operandOf(value: DecimalLike): Decimal {
  const known = value instanceof Decimal ? value : literals.get(value);
  if (known !== undefined) return known;
  if (literals.size === LITERALS_MAX) literals.clear();
  return literals.set(value, Decimal.from(value)).get(value)!;
}

function checkScale(scale: number): number {
  if (Number.isInteger(scale) && scale >= 0 && scale <= SCALE_MAX) return scale;
  const what = "A scale, the number of digits after the point,";
  throw new RangeError(`${what} is an integer from 0 to ${SCALE_MAX}, not ${show(scale)}.`);
}

const powers: bigint[] = [];

export function powerOfTen(exponent: number): bigint {
  powers[exponent] ??= 10n ** BigInt(exponent);
  return powers[exponent];
}

/** Undefined if the value is not a finite number, or the text of one. */
export function decimalOf(value: unknown): Decimal | undefined {
  if (value instanceof Decimal) return value;
  if (typeof value === "bigint" || Number.isSafeInteger(value))
    return new Decimal(BigInt(value as number), 0);
  const quick = typeof value === "number" ? shortDecimal(value) : plainDecimal(value);
  if (quick !== undefined) return quick;
  const isSpelt = typeof value === "string" || typeof value === "number";
  const match = isSpelt ? DECIMAL.exec(String(value)) : null;
  if (match === null) return undefined;
  const [, sign, whole, fraction = "", exponent = "0"] = match;
  const scale = fraction.length - Number(exponent);
  if (scale > SCALE_MAX) return undefined;
  const digits = BigInt(`${sign}${whole}${fraction}`);
  return scale < 0 ? new Decimal(digits * powerOfTen(-scale), 0) : new Decimal(digits, scale);
}

/**
 * No other decimal of up to `EXACT_DIGITS` digits rounds to the same number, so it prints as this.
 */
function shortDecimal(value: number): Decimal | undefined {
  for (let scale = 1; scale <= SHORT_SCALE_MAX; scale++) {
    const digits = Math.round(value * EXACT_POWERS[scale]!);
    if (!(Math.abs(digits) < EXACT_POWERS[EXACT_DIGITS]!)) break;
    if (digits / EXACT_POWERS[scale]! === value) return new Decimal(BigInt(digits), scale);
  }
  return undefined;
}

const [MINUS, POINT, ZERO] = [0x2d, 0x2e, 0x30];

/** For a text such as "-12.50", without a regular expression. */
function plainDecimal(text: unknown): Decimal | undefined {
  if (typeof text !== "string" || text.length > DECIMAL_DIGITS_MAX) return undefined;
  const first = Number(text.charCodeAt(0) === MINUS);
  let digits = 0;
  let point = -1;
  for (let at = first; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit === POINT && point < 0 && at > first) point = at;
    else if (unit >= ZERO && unit <= ZERO + 9) digits = 10 * digits + (unit - ZERO);
    else return undefined;
  }
  if (text.length === first) return undefined;
  const scale = point < 0 ? 0 : text.length - 1 - point;
  if (Number.isSafeInteger(digits)) return new Decimal(BigInt(first ? -digits : digits), scale);
  const whole = point < 0 ? text : text.slice(0, point) + text.slice(point + 1);
  return new Decimal(BigInt(whole), scale);
}

/** The digits of a decimal at another scale; undefined if it would have to be rounded. */
export function unscaledAt({ unscaled, scale: own }: Decimal, scale: number): bigint | undefined {
  if (scale >= own) return scale === own ? unscaled : unscaled * powerOfTen(scale - own);
  const divisor = powerOfTen(own - scale);
  return unscaled % divisor === 0n ? unscaled / divisor : undefined;
}

/** The number that prints as this decimal, if there is one. */
export function exactNumber(decimal: Decimal): number | undefined {
  const short = shortNumber(decimal);
  if (short !== undefined) return short;
  // A number prints at most 17 digits, and the logarithm may be off by one.
  const zeros = Math.floor(Math.log10(Math.abs(Number(decimal.unscaled)))) - 17;
  if (zeros > 0 && zeros < 300 && decimal.unscaled % powerOfTen(zeros) !== 0n) return undefined;
  const number = decimal.toNumber();
  return decimalOf(number)?.equals(decimal) ? number : undefined;
}

/**
 * As `exactNumber`, and far quicker, for a decimal of up to `EXACT_DIGITS` digits and any zeros
 * that pad its fraction, as in most values of a `decimal(38,18)`.
 */
export function shortNumber({ unscaled, scale }: Decimal): number | undefined {
  let [digits, zeros] = [Number(unscaled), 0];
  if (Math.abs(digits) >= 10 ** EXACT_DIGITS) {
    zeros = Math.floor(Math.log10(Math.abs(digits))) + 1 - EXACT_DIGITS;
    if (zeros > scale || unscaled % powerOfTen(zeros) !== 0n) return undefined;
    digits = Number(unscaled / powerOfTen(zeros));
  }
  const power = EXACT_POWERS[scale - zeros];
  return power !== undefined && Math.abs(digits) < 10 ** EXACT_DIGITS ? digits / power : undefined;
}

/** Returns the function that gives the digits of a numeric value at a scale, if exact. */
export function unscaler(scale: number): (value: unknown) => number | bigint | undefined {
  const factor = EXACT_POWERS[scale] ?? Number.NaN;
  return (value) => {
    if (typeof value === "number") {
      const unscaled = Math.round(value * factor);
      if (Math.abs(unscaled) < 1e15 && unscaled / factor === value) return unscaled + 0;
    }
    const decimal = decimalOf(value);
    return decimal && unscaledAt(decimal, scale);
  };
}

/**
 * Writes arithmetic on columns of decimals as arithmetic on their digits, for `column-writer.ts`.
 * The digits are NaN where a value is missing or too long, and a `Decimal` then does the work.
 */

import { BATCH_ROWS_MAX } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { EXACT_DIGITS, unscaledAt } from "../../../../../types/decimal.ts";
import {
  type Expression,
  type ExpressionOf,
  operator,
  resultOf,
  stepsOf,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { allSourcesOf, childrenOf, comparesIdentity, nodesOf } from "../../../expressions/walk.ts";
import { type DecimalForm, DecimalForms } from "./decimal-forms.ts";
import { SubstringWriter } from "./substring-writer.ts";

/** The decimal places that a number may have where rounding hides its scale. */
const FRACTION_DIGITS = 4;
const DIGITS_END = 10 ** EXACT_DIGITS;

/** Each result that is below the bound is exact, and so was each step to it. */
function checked(digits: number): number {
  return Math.abs(digits) < DIGITS_END ? digits + 0 : Number.NaN;
}

/** NaN if the number has a greater scale than this power of ten. */
function digitsAt(number: number, power: number): number {
  const digits = Math.round(number * power);
  return digits / power === number ? checked(digits) : Number.NaN;
}

/** That of the number with these digits. */
function leastScale(digits: number, scale: number): number {
  let least = scale;
  for (let power = 10; least > 0 && Number.isInteger(digits / power); power *= 10) least--;
  return least;
}

/** Halves round away from zero. */
function quotient(dividend: number, divisor: number): number {
  const doubled = Math.trunc((2 * checked(dividend)) / divisor);
  return checked(Math.trunc((doubled + (doubled < 0 ? -1 : 1)) / 2));
}

export class DecimalWriter extends SubstringWriter {
  #forms = new DecimalForms(this.bound, 0);
  readonly #fractions = new DecimalForms(this.bound, FRACTION_DIGITS);

  /** Undefined unless it is a decimal of one scale that `storedDigits` takes. */
  scaleOf(e: Expression, mayCopy = false): number | undefined {
    const form = this.#forms.ofDecimal(e);
    return form?.isScale && (mayCopy || !form.mayBeShared) ? form.scale : undefined;
  }

  /** The greatest scale of a decimal that `storedDigits` takes. Undefined for anything else. */
  greatestScaleOf(e: Expression): number | undefined {
    return this.#forms.ofDecimal(e)?.scale;
  }

  /** Within `write`, the numbers among the operands may have decimal places. */
  withFractions<T>(write: () => T): T {
    const usual = this.#forms;
    this.#forms = this.#fractions;
    const result = write();
    this.#forms = usual;
    return result;
  }

  /** The scale of a value, if it has digits. */
  ownScale(e: Expression): string {
    const { scale, isScale, values, isNumber } = this.#forms.of(e)!;
    if (isScale) return `${scale}`;
    if (values) {
      const scales = new Map(Array.from(values, ([key, it]) => [key, it.scale]));
      return this.shared(`${this.constant(scales)}.get(${this.value(e)})`);
    }
    if (isNumber) return this.shared(`${this.constant(leastScale)}(${this.#digits(e)}, ${scale})`);
    if (e.kind === "sequence") return this.ownScale(resultOf(e));
    const { name, args } = e as ExpressionOf<"call" | "operator">;
    const [first, second, third] = args.map((it) => () => this.ownScale(it));
    if (name === "decimalFrom") return first!();
    if (name === "?:") return this.#either(this.truth(args[0]!), second!, third!);
    if (name === "??")
      return this.#either(this.value(operator("==", args[0]!, UNDEFINED)), second!, first!);
    return this.shared(
      name === "times" ? `${first!()} + ${second!()}` : `Math.max(${first!()}, ${second!()})`,
    );
  }

  /** At a scale that is at least that of its form. */
  #digits(e: Expression, scale = this.#forms.of(e)!.scale): string {
    const form = this.#forms.of(e)!;
    const digits = this.once(form, () => this.#orOfFractions(e, this.#ownDigits(e, form)));
    return scale === form.scale ? digits : this.#checked(`${digits} * 1e${scale - form.scale}`);
  }

  /** Computes a rounded value again where one of its numbers is no integer. */
  #orOfFractions(e: Expression, digits: string): string {
    const [usual, fractions] = [this.#forms, this.#fractions];
    const isRounded = e.kind === "call" && /^(round|dividedBy)$/.test(e.name);
    if (usual === fractions || !isRounded || !fractions.of(e)) return digits;
    if (!nodesOf(e).some((it) => usual.of(it)?.isNumber)) return digits;
    return this.withFractions(() => this.#orElse(digits, () => this.#digits(e)));
  }

  #ownDigits(e: Expression, { scale, values, isNumber }: DecimalForm): string {
    if (this.slot(e)?.scale !== undefined) return this.number(e);
    if (values) {
      const all = new Map(
        Array.from(values, ([key, it]) => [key, checked(Number(unscaledAt(it, scale)))]),
      );
      if (e.kind === "constant") return this.constant(all.get(e.value) ?? Number.NaN);
      return this.shared(`${this.constant(all)}.get(${this.value(e)}) ?? NaN`);
    }
    if (isNumber) return this.shared(`${this.constant(digitsAt)}(${this.numeric(e)}, 1e${scale})`);
    for (const step of stepsOf(e)) this.step(step);
    return e.kind === "sequence" ? this.#digits(resultOf(e)) : this.#computed(e as never, scale);
  }

  #computed({ name, args }: ExpressionOf<"call" | "operator">, scale: number): string {
    const [first, second, third] = args as [Expression, Expression, Expression];
    const at = (e: Expression) => () => this.#digits(e, scale);
    noteFastPath("decimal digits", 1);
    if (name === "decimalFrom") return this.#digits(first);
    if (name === "?:") return this.#either(this.truth(first), at(second), at(third));
    if (name === "??")
      return this.#either(this.value(operator("==", first, UNDEFINED)), at(second), at(first));
    if (name === "times") return this.#checked(`${this.#digits(first)} * ${this.#digits(second)}`);
    if (name === "plus" || name === "minus")
      return this.#checked(`${at(first)()} ${name === "plus" ? "+" : "-"} ${at(second)()}`);
    const [by, byScale] =
      name === "round" ? ["1", 0] : [this.#digits(second), this.#forms.of(second)!.scale];
    const shift = scale + byScale - this.#forms.of(first)!.scale;
    const dividend = `${this.#digits(first)} * 1e${Math.max(0, shift)}`;
    return this.shared(`${this.constant(quotient)}(${dividend}, ${by} * 1e${Math.max(0, -shift)})`);
  }

  #checked(code: string): string {
    return this.shared(`${this.constant(checked)}(${code})`);
  }

  #either(test: string, yes: () => string, no: () => string): string {
    const result = this.variable();
    this.block(`if (${test})`, test, () => this.line(`${result} = ${yes()};`));
    this.block("else", `!${test}`, () => this.line(`${result} = ${no()};`));
    return result;
  }

  /** `quick` where it is a number, and otherwise what `slow` writes. */
  #orElse(quick: string, slow: () => string, of = (it: string) => it): string {
    const known = this.shared(quick);
    return this.#either(this.shared(`${known} === ${known}`), () => of(known), slow);
  }

  /** A decimal as a number. Undefined for anything else. */
  protected decimal(e: Expression, slow: () => string): string | undefined {
    const form = this.#forms.ofDecimal(e);
    return form && this.#asNumber(e, form, slow);
  }

  /** The same, also for a decimal with an integer as its default, such as `discount ?? 0`. */
  protected decimalOrDefault(e: Expression, slow: () => string): string | undefined {
    const [given, otherwise] = e.kind === "operator" && e.name === "??" ? e.args : [];
    const value = otherwise?.kind === "constant" ? otherwise.value : undefined;
    const isInteger = Number.isInteger(value) && !Object.is(value, -0);
    const form = isInteger && this.#forms.ofDecimal(given!) && this.#forms.of(e);
    return form ? this.#asNumber(e, form, slow) : this.decimal(e, slow);
  }

  #asNumber(e: Expression, { scale }: DecimalForm, slow: () => string): string {
    return this.#orElse(`${this.#digits(e)} / 1e${scale}`, slow);
  }

  /** For `compare` and `equals`. Undefined for any other call. */
  protected comparison(
    { name, args }: ExpressionOf<"call">,
    slow: () => string,
  ): string | undefined {
    if ((name !== "compare" && name !== "equals") || args.length !== 2) return undefined;
    const [own, other] = [this.#forms.ofDecimal(args[0]!), this.#forms.of(args[1]!)];
    if (own === undefined || other === undefined) return undefined;
    const both = args.map((it) => this.#digits(it, Math.max(own.scale, other.scale)));
    const of = (sign: string) => (name === "equals" ? `${sign} === 0` : sign);
    return this.#orElse(`Math.sign(${both.join(" - ")}) + 0`, slow, of);
  }

  /** Makes a computed decimal only where that may fail. False for anything else. */
  protected stepDecimal(e: Expression): boolean {
    const compares = (it: Expression) =>
      comparesIdentity(it) && allSourcesOf(...childrenOf(it)).has(e);
    const form = this.#forms.of(e);
    const isComputed = form && !form.values && this.type(e).kind !== "number";
    if (!isComputed || nodesOf(this.bound.e).some(compares)) return false;
    this.#orElse(this.#digits(e), () => this.value(e));
    return true;
  }

  /** The digits for a column, whose `ResultDecimals` has this name. */
  storedDigits(e: Expression, result: string, scale?: number): string {
    return this.#orElse(this.#digits(e, scale), () => `${result}.digitsOf(${this.value(e)})`);
  }

  /** As arguments, for a decimal of one scale. */
  protected digitsAndScale(e: Expression): string {
    return `${this.#digits(e)}, ${this.scaleOf(e, true)}`;
  }
}

/** The digits of a map's computed decimals. */
export class ResultDecimals {
  readonly numbers: Float64Array = new Float64Array(BATCH_ROWS_MAX);
  /** Set once a value did not fit. */
  isFull = false;

  /** For a value that the loop has no digits of. Throws unless it is missing. */
  digitsOf(value: unknown): number {
    this.isFull = value !== undefined;
    if (this.isFull) throw new RangeError("The decimal does not fit.");
    return Number.NaN;
  }
}

/**
 * Writes arithmetic on columns of decimals as arithmetic on their digits, for `column-writer.ts`.
 * The digits are NaN where a value is missing or too long, and a `Decimal` then does the work.
 */

import { BATCH_ROWS_MAX, type ValueColumn } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { decimalOf, EXACT_DIGITS, EXACT_POWERS } from "../../../../types/decimal.ts";
import type { Expression, ExpressionOf } from "../../expressions/expression.ts";
import {
  allSourcesOf,
  childrenOf,
  comparesIdentity,
  has,
  nodesOf,
} from "../../expressions/walk.ts";
import { ItemWriter } from "./item-writer.ts";

const DIGITS_END = 10 ** EXACT_DIGITS;

/** Each result that is below the bound is exact, and so was each step to it. */
function checked(digits: number): number {
  return Math.abs(digits) < DIGITS_END ? digits + 0 : Number.NaN;
}

/** Halves round away from zero. */
function quotient(dividend: number, divisor: number): number {
  const doubled = Math.trunc((2 * checked(dividend)) / divisor);
  return checked(Math.trunc((doubled + (doubled < 0 ? -1 : 1)) / 2));
}

export class DecimalWriter extends ItemWriter {
  readonly #scales = new Map<Expression, number | undefined>();

  /** Undefined unless it is a decimal that `digits` takes. */
  scaleOf(e: Expression): number | undefined {
    if (!this.#scales.has(e)) {
      const scale = this.slot(e)?.scale ?? this.#computedScale(e);
      this.#scales.set(e, scale !== undefined && scale < EXACT_POWERS.length ? scale : undefined);
    }
    return this.#scales.get(e);
  }

  #computedScale(e: Expression): number | undefined {
    if (e.kind !== "call" && e.kind !== "operator") return undefined;
    const [first, second, third] = e.args as [Expression, Expression?, Expression?];
    const own = first && this.scaleOf(e.name === "?:" ? second! : first);
    if (own === undefined || !second || has(e, "count")) return undefined;
    if (e.name === "?:") return own === this.scaleOf(third!) ? own : undefined;
    if (e.name === "round") return scaleIn(second);
    const other = this.#operandScale(second);
    if (other === undefined) return undefined;
    if (e.name === "dividedBy") return scaleIn(third);
    if (e.name === "times") return own + other;
    return e.name === "plus" || e.name === "minus" ? Math.max(own, other) : undefined;
  }

  /** A number is taken for an integer. */
  #operandScale(e: Expression): number | undefined {
    if (e.kind !== "constant") return this.type(e).kind === "number" ? 0 : this.scaleOf(e);
    const scale = decimalOf(e.value)?.scale;
    return scale !== undefined && scale < EXACT_POWERS.length ? scale : undefined;
  }

  protected digits(e: Expression): string {
    if (!this.slot(e)) return this.once(childrenOf(e), () => this.#computed(e as never));
    const digits = this.cell<ValueColumn>(e, "digits", (it) => it.decimals!.unscaled.values);
    return this.unlessOrphan(e, "NaN", `${digits}[${this.row(e)}]`);
  }

  #computed({ name, args }: ExpressionOf<"call" | "operator">): string {
    const [first, second, third] = args as [Expression, Expression, Expression?];
    noteFastPath("decimal digits", 1);
    if (name === "?:")
      return this.#either(
        this.truth(first),
        () => this.digits(second),
        () => this.digits(third!),
      );
    for (const it of args.slice(name === "dividedBy" ? 3 : 2)) this.step(it);
    const [own, other] = [this.scaleOf(first)!, name === "round" ? 0 : this.#operandScale(second)!];
    const [a, b] = [this.digits(first), name === "round" ? "1" : this.#operand(second)];
    if (name === "times") return this.shared(`${this.constant(checked)}(${a} * ${b})`);
    if (name === "plus" || name === "minus") {
      const sum = aligned(a, b, other - own).join(name === "plus" ? " + " : " - ");
      return this.shared(`${this.constant(checked)}(${sum})`);
    }
    const shift = scaleIn(third && name === "dividedBy" ? third : second)! + other - own;
    return this.shared(`${this.constant(quotient)}(${aligned(a, b, shift)})`);
  }

  #operand(e: Expression): string {
    if (e.kind === "constant") return this.constant(checked(Number(decimalOf(e.value)!.unscaled)));
    if (this.type(e).kind !== "number") return this.digits(e);
    const number = this.numeric(e);
    return this.shared(`Number.isInteger(${number}) ? ${this.constant(checked)}(${number}) : NaN`);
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
    const scale = this.scaleOf(e);
    return scale === undefined ? scale : this.#orElse(`${this.digits(e)} / 1e${scale}`, slow);
  }

  /** For `compare` and `equals`. Undefined for any other call. */
  protected comparison(
    { name, args }: ExpressionOf<"call">,
    slow: () => string,
  ): string | undefined {
    if ((name !== "compare" && name !== "equals") || args.length !== 2) return undefined;
    const [own, other] = [this.scaleOf(args[0]!), this.#operandScale(args[1]!)];
    if (own === undefined || other === undefined) return undefined;
    const difference = aligned(this.digits(args[0]!), this.#operand(args[1]!), other - own);
    const of = (sign: string) => (name === "equals" ? `${sign} === 0` : sign);
    return this.#orElse(`Math.sign(${difference.join(" - ")}) + 0`, slow, of);
  }

  /** Makes a computed decimal only where that may fail. False for anything else. */
  protected stepDecimal(e: Expression): boolean {
    const compares = (it: Expression) =>
      comparesIdentity(it) && allSourcesOf(...childrenOf(it)).has(e);
    if (this.scaleOf(e) === undefined || nodesOf(this.bound.e).some(compares)) return false;
    this.#orElse(this.digits(e), () => this.value(e));
    return true;
  }

  /** The digits for a column, whose `ResultDecimals` has this name. */
  storedDigits(e: Expression, result: string): string {
    return this.#orElse(this.digits(e), () => `${result}.digitsOf(${this.value(e)})`);
  }
}

/** Multiplies the first by this power of ten, or the second by its inverse. */
function aligned(a: string, b: string, power: number): string[] {
  return [`${a} * 1e${Math.max(0, power)}`, `${b} * 1e${Math.max(0, -power)}`];
}

function scaleIn(e: Expression | undefined): number | undefined {
  const scale = e?.kind === "constant" ? e.value : undefined;
  return typeof scale === "number" && Number.isInteger(scale) && scale >= 0 ? scale + 0 : undefined;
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

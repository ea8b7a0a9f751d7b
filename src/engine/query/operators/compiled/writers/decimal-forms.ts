/** Finds the expressions whose decimals a loop can hold as digits (`decimal-writer.ts`). */

import { contentsOf } from "../../../../../base/contents.ts";
import { Decimal, decimalOf, EXACT_POWERS } from "../../../../../types/decimal.ts";
import { type Expression, isObject, resultOf } from "../../../expressions/expression.ts";
import { has, nodesOf } from "../../../expressions/walk.ts";
import { slotOf } from "../layout.ts";
import type { Bound } from "./cell-writer.ts";
import { isLookup } from "./memos.ts";

export interface DecimalForm {
  /** That of the digits. */
  readonly scale: number;
  /** False if the value may have a smaller scale. */
  readonly isScale: boolean;
  /** False if it may be a number or a text, which a method takes as its argument. */
  readonly isDecimal: boolean;
  /** Set for a computed number, which is taken to have at most this scale. */
  readonly isNumber?: boolean;
  /** Set if it may be an object that other code has too, and could tell from a copy. */
  readonly mayBeShared?: boolean;
  /** For a constant, or a lookup among constants: all that it may be. */
  readonly values?: ReadonlyMap<unknown, Decimal>;
}

const VALUES_MAX = 4096;
const INTEGER: DecimalForm = { scale: 0, isScale: true, isDecimal: false };

export class DecimalForms {
  readonly #bound: Bound;
  readonly #numberScale: number;
  readonly #known = new Map<Expression, DecimalForm | undefined>();

  constructor(bound: Bound, numberScale: number) {
    this.#numberScale = numberScale;
    this.#bound = bound;
  }

  of(e: Expression): DecimalForm | undefined {
    if (!this.#known.has(e)) {
      const form = this.#find(e);
      this.#known.set(e, form && form.scale < EXACT_POWERS.length ? form : undefined);
    }
    return this.#known.get(e);
  }

  /** Undefined unless it is a decimal. */
  ofDecimal(e: Expression): DecimalForm | undefined {
    const isPossible = /^(data|any)$/.test(this.#bound.inference.types.get(e)?.kind ?? "data");
    return isPossible && this.of(e)?.isDecimal ? this.of(e) : undefined;
  }

  #find(e: Expression): DecimalForm | undefined {
    const scale = slotOf(this.#bound.input, e)?.scale;
    if (scale !== undefined) return { scale, isScale: true, isDecimal: true };
    if (has(e, "count")) return undefined;
    if (isLookup(e) && !(e.kind === "operator" && e.name === "?:")) return formOfConstants(e);
    const isChoice = e.kind === "operator" && (e.name === "?:" || e.name === "??");
    if (isChoice) return this.#ofChoice(e.args.slice(-2));
    // A writer knows each value by its form.
    if (this.#bound.inference.types.get(e)?.kind === "number")
      return { ...INTEGER, scale: this.#numberScale, isScale: !this.#numberScale, isNumber: true };
    if (e.kind === "sequence") return this.of(resultOf(e)) && passedOn(this.of(resultOf(e))!);
    if (e.kind !== "call") return undefined;
    const [first, second, third] = e.args as (Expression | undefined)[];
    if (e.name === "decimalFrom" && first && !second)
      return this.of(first) && { ...passedOn(this.of(first)!), isDecimal: true, mayBeShared: true };
    const own = /^(plus|minus|times|round|dividedBy)$/.test(e.name) && this.ofDecimal(first!);
    const other = own && second && (e.name === "round" ? INTEGER : this.of(second));
    if (!own || !other || e.args.length !== (e.name === "dividedBy" ? 3 : 2)) return undefined;
    if (e.name === "round" || third) return formOfScale(third ?? second);
    const result = e.name === "times" ? own.scale + other.scale : Math.max(own.scale, other.scale);
    const decides = (it: DecimalForm) => it.isScale && it.scale === result && e.name !== "times";
    const isScale = (own.isScale && other.isScale) || decides(own) || decides(other);
    return { scale: result, isScale, isDecimal: true };
  }

  #ofChoice(values: readonly Expression[]): DecimalForm | undefined {
    const [a, b] = values.map((it) => this.of(it));
    if (!a || !b) return undefined;
    const isScale = a.isScale && b.isScale && a.scale === b.scale;
    const [isDecimal, mayBeShared] = [
      a.isDecimal && b.isDecimal,
      !!(a.mayBeShared || b.mayBeShared),
    ];
    return { scale: Math.max(a.scale, b.scale), isScale, isDecimal, mayBeShared };
  }
}

/** For another expression with the same value. */
function passedOn({ values: _, isNumber: __, ...form }: DecimalForm): DecimalForm {
  return form;
}

function formOfScale(e: Expression): DecimalForm | undefined {
  const scale = e.kind === "constant" ? e.value : undefined;
  const isValid = typeof scale === "number" && Number.isInteger(scale) && scale >= 0;
  return isValid ? { scale: scale + 0, isScale: true, isDecimal: true } : undefined;
}

/** It may count more values than the lookup can give. */
function formOfConstants(e: Expression): DecimalForm | undefined {
  const all = new Set(nodesOf(e).flatMap((it) => (it.kind === "constant" ? [it.value] : [])));
  const values = new Map<unknown, Decimal>();
  for (const it of all) {
    const decimal = decimalOf(it);
    if (decimal) values.set(it, decimal);
    else if (isObject(it)) for (const each of contentsOf(it) ?? []) all.add(each);
    if (all.size > VALUES_MAX) return undefined;
  }
  const scales = new Set(Array.from(values.values(), (it) => it.scale));
  const isDecimal = [...values.keys()].every((it) => it instanceof Decimal);
  if (values.size === 0) return undefined;
  return {
    scale: Math.max(...scales),
    isScale: scales.size === 1,
    isDecimal,
    mayBeShared: true,
    values,
  };
}

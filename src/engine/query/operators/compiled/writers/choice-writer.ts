/**
 * Writes choices among columns where only the truth of the result counts, or the time of a date, as
 * in `if (start && end)` and `(end ?? TODAY) - start`. Neither then makes a string or an object.
 */

import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import { childrenOf, has } from "../../../expressions/walk.ts";
import { MemoWriter } from "./memo-writer.ts";

/** Each is also the key of the variable that holds its answer. */
type Findings = Map<Expression, { readonly holds: boolean }>;

export abstract class ChoiceWriter extends MemoWriter {
  readonly #tests: Findings = new Map();
  readonly #times: Findings = new Map();

  protected testsColumns(e: Expression): boolean {
    if (!isOperator(e, /^(&&|\|\|)$/) || this.hasMemo(e)) return false;
    const isOfColumns = (it: Expression) => this.slot(it) !== undefined || this.testsColumns(it);
    const find = () => ({ holds: e.args.some(isOfColumns) && !has(e, "count") });
    return this.#tests.getOrInsertComputed(e, find).holds;
  }

  protected truthOfLogical(e: Expression): string {
    const [left, right] = childrenOf(e);
    return this.once(this.#tests.get(e)!, () => {
      const first = this.truth(left!);
      const result = this.variable(`!!${first}`);
      const test = isOperator(e, /^&&$/) ? first : `!${first}`;
      this.block(`if (${test})`, test, () => this.line(`${result} = !!${this.truth(right!)};`));
      return result;
    });
  }

  protected choosesTime(e: Expression): boolean {
    if (!isOperator(e, /^(\?:|\?\?|\|\|)$/) || this.hasMemo(e)) return false;
    const isTime = (it: Expression) =>
      it.kind === "constant"
        ? it.value?.constructor === Date
        : this.hasTime(it) || this.choosesTime(it);
    const find = () => {
      const all = alternativesOf(e);
      const areDates =
        e.name === "?:"
          ? e.args.slice(1).every(isTime)
          : isTime(all.pop()!) && all.every((it) => this.slot(it)?.kind === "date");
      return { holds: areDates && !has(e, "count") };
    };
    return this.#times.getOrInsertComputed(e, find).holds;
  }

  /** NaN if the chosen date is missing or invalid. */
  protected chosenTime(e: Expression): string {
    return this.once(this.#times.get(e)!, () => {
      if (!isOperator(e, /^\?:$/)) return this.#firstTime(alternativesOf(e));
      const [test, time] = [this.truth(e.args[0]!), this.variable()];
      this.block(`if (${test})`, test, () => this.line(`${time} = ${this.numeric(e.args[1]!)};`));
      this.block("else", `!${test}`, () => this.line(`${time} = ${this.numeric(e.args[2]!)};`));
      return time;
    });
  }

  #firstTime([date, ...others]: readonly Expression[]): string {
    if (others.length === 0) return this.numeric(date!);
    const [lacks, time] = [this.isMissing(date!), this.variable(this.time(date!))];
    this.block(`if (${lacks})`, lacks, () => this.line(`${time} = ${this.#firstTime(others)};`));
    return time;
  }
}

function isOperator(e: Expression, names: RegExp): e is ExpressionOf<"operator"> {
  return e.kind === "operator" && names.test(e.name);
}

/** The operands of `a ?? b ?? c`. For dates, `||` means the same. */
function alternativesOf(e: Expression): Expression[] {
  return isOperator(e, /^(\?\?|\|\|)$/) ? e.args.flatMap(alternativesOf) : [e];
}

/**
 * Writes the function that evaluates the foreign nodes of an expression, and makes the rest of that
 * expression on the way (`split-calls.ts`). The function has JavaScript's own operations, and no
 * common subexpressions.
 */

import { compiled } from "../../../../../base/compiled.ts";
import { CodeWriter } from "../../../expressions/code-writer.ts";
import {
  type Expression,
  type ExpressionOf,
  INPUT,
  operator,
  sequence,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { isForeignCall, operandsOf } from "../../../expressions/front-end/foreign-calls.ts";
import { BAILOUT } from "../../../expressions/front-end/machine.ts";
import { SELECTS } from "../../../expressions/standard.ts";
import { childrenOf, field, isConditional, withChildren } from "../../../expressions/walk.ts";
import type { Slot } from "../layout.ts";
import type { ForeignNodes } from "./foreign-nodes.ts";

export type Calls = (pair: unknown, scope: object) => unknown[];

const [RECORD, VALUES] = [field(INPUT, "0"), field(INPUT, "1")];

export class CallsWriter extends CodeWriter {
  isPossible = true;
  readonly operands: Expression[] = [];
  /** What only the rest evaluates, under the conditions that are not foreign. */
  readonly postponed: Expression[] = [];
  /** Those in the list that the function gives. */
  readonly values: Expression[] = [];
  /** The nodes that the function evaluates for their effects or their truth. */
  readonly evaluated: Expression[] = [];
  readonly #foreign: ForeignNodes;
  readonly #input: Slot;
  readonly #kept: ReadonlySet<Expression>;
  readonly #early: ReadonlySet<Expression>;
  /** The node of the rest for each node, so that shared ones stay shared. */
  readonly #placed = new Map<Expression, Expression>();
  readonly #spelt = new Map<Expression, Expression | undefined>();
  readonly #truths = new Map<Expression, Expression>();
  readonly #written = new Set<Expression>();

  /** The steps of `kept` must stay (`tree.ts`). The primitives in `early` may be operands. */
  constructor(
    foreign: ForeignNodes,
    input: Slot,
    { kept, early }: Record<"kept" | "early", ReadonlySet<Expression>>,
  ) {
    super();
    this.#foreign = foreign;
    this.#input = input;
    this.#kept = kept;
    this.#early = early;
  }

  compile(): Calls | undefined {
    const names = this.values.map((_, at) => `v${at}`);
    return compiled<(...constants: unknown[]) => Calls>(
      this.constants.map((_, at) => `k${at}`),
      `return function foreignCalls(pair, scope) {
        const record = pair[0];
        ${names.map((it) => `let ${it};`).join(" ")}
        ${this.statements}
        return [${names}];
      };`,
    )?.(...this.constants);
  }

  /** Writes the foreign parts of `e`. Returns the rest, which has its value only if that is used. */
  place(e: Expression, isUsed: boolean): Expression {
    const foreign = this.#foreign;
    if (!foreign.has(e)) {
      if (foreign.holdsShared(e) && isUsed) return this.#placeHolder(e);
      this.postponed.push(e);
      return this.#moved(e);
    }
    if (e.kind === "throw" || !foreign.isSpelt(e)) {
      const name = this.value(e);
      if (isUsed && e.kind !== "throw") return this.#listed(e, name);
      this.evaluated.push(e);
      return isUsed ? BAILOUT : UNDEFINED;
    }
    if (e.kind === "sequence") return this.#placeSteps(e, isUsed);
    if (isConditional(e)) return this.#placeChoice(e, isUsed);
    // A step makes an object that goes to several places.
    const isMade = isUsed || this.#kept.has(e);
    const parts = childrenOf(e).map((it) => this.place(it, isMade));
    return isMade ? this.#same(e, () => withChildren(e, parts)) : sequence(parts, UNDEFINED);
  }

  #placeSteps({ args }: ExpressionOf<"sequence">, isUsed: boolean): Expression {
    const certain = new Set<Expression>();
    const isIdle = args.toReversed().map((it, at) => {
      const isEvaluatedLater = at > 0 && certain.has(it);
      addCertain(certain, it);
      return isEvaluatedLater && !this.#foreign.has(it) && !this.#kept.has(it);
    });
    const own = args.filter((_, at) => !isIdle.at(-1 - at));
    const all = own.map((it, at) => this.place(it, isUsed && at === own.length - 1));
    return sequence(
      all.slice(0, -1).filter((it) => it !== UNDEFINED),
      all.at(-1)!,
    );
  }

  #placeChoice({ args }: ExpressionOf<"operator">, isUsed: boolean): Expression {
    const test = args[0]!;
    // A literal that is placed twice is made once, so its tests keep their places in the list.
    if (!this.#truths.has(test)) this.#truths.set(test, operator("!", operator("!", test)));
    const [name, truth] = [this.truth(test), this.#truths.get(test)!];
    const isForeign = this.#foreign.has(truth);
    const placed = isForeign ? this.#listed(truth, this.value(truth)) : this.#moved(test);
    this.evaluated.push(truth);
    const sides = [test, operator("!", test)].map((condition, at) => {
      let side = UNDEFINED;
      const first = this.postponed.length;
      this.block(at ? "else" : `if (${name})`, at ? `!${name}` : name, () => {
        side = this.place(args[at + 1]!, isUsed);
      });
      const own = sequence(this.postponed.splice(first), UNDEFINED);
      this.postponed.push(isForeign ? own : operator("?:", condition, own, UNDEFINED));
      return side;
    });
    return operator("?:", placed, ...sides);
  }

  #placeHolder(e: Expression): Expression {
    if (!this.#spelt.has(e)) this.#spelt.set(e, this.#foreign.spelt(e, this.#input));
    const literal = this.#spelt.get(e);
    this.isPossible &&= literal !== undefined;
    return literal ? this.place(literal, true) : UNDEFINED;
  }

  #listed(e: Expression, name: string): Expression {
    if (!this.values.includes(e)) this.values.push(e);
    const at = this.values.indexOf(e);
    this.line(`v${at} = ${name};`);
    return field(VALUES, String(at));
  }

  /** For a node that is not foreign. */
  #moved(e: Expression): Expression {
    const move = () => childrenOf(e).map((it) => this.#moved(it));
    return e.kind === "input" ? RECORD : this.#same(e, () => withChildren(e, move()));
  }

  #same(e: Expression, make: () => Expression): Expression {
    if (!this.#placed.has(e)) this.#placed.set(e, make());
    return this.#placed.get(e)!;
  }

  /** Equal code may give another value after a call. */
  protected override shared(code: string): string {
    return this.variable(code);
  }

  protected override write(e: Expression): string {
    if (this.#early.has(e) && !this.#foreign.has(e)) {
      if (!this.operands.includes(e)) this.operands.push(e);
      return this.variable(`pair[1][${this.operands.indexOf(e)}]`);
    }
    if (e.kind === "count" || isForeignCall(e)) {
      this.isPossible &&= !this.#written.has(e);
      this.#written.add(e);
    }
    if (e.kind !== "opaque") return super.write(e);
    if (e.reference) return this.constant(e.reference.value);
    const [first, ...others] = operandsOf(e).map((it) => this.value(it));
    if (!isForeignCall(e)) return first!;
    if (e.foreign === "method")
      return this.variable(
        `${this.constant(Reflect.apply)}(${first}, ${others[0]}, [${others.slice(1)}])`,
      );
    return this.variable(`${e.foreign === "new" ? "new " : ""}${first}(${others})`);
  }
}

/** Adds the nodes that are evaluated whenever `e` is. */
export function addCertain(all: Set<Expression>, e: Expression): Set<Expression> {
  if (all.has(e)) return all;
  all.add(e);
  const selects = e.kind === "loop" || (e.kind === "operator" && SELECTS.test(e.name));
  for (const it of selects ? e.args.slice(0, 1) : operandsOf(e)) addCertain(all, it);
  return all;
}

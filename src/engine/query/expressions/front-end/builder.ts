/**
 * Makes the nodes of one function's expression. It folds constants, keeps the steps that are
 * evaluated on the way to a value, and notes which new objects reach opaque code.
 */

import type { Node } from "@babel/types";
import {
  constant,
  type Expression,
  type ExpressionOf,
  isObject,
  operator,
  resultOf,
  sequence,
  UNDEFINED,
} from "../expression.ts";
import { interpret } from "../interpret.ts";
import { givesPrimitive, SELECTS } from "../standard.ts";
import { partOf } from "../tree.ts";
import { type Effects, NO_EFFECTS } from "../uses.ts";
import { ANY } from "../value-type.ts";
import {
  allSourcesOf,
  childrenOf,
  field,
  isMissing,
  nodesOf,
  sharedObjects,
  transform,
  withChildren,
} from "../walk.ts";
import { isFlat } from "./captured.ts";
import { withHoistedLists } from "./hoisted-lists.ts";
import { temporalCallOf } from "./temporal.ts";
import { urlPartOf, withoutQueries, withoutUrls } from "./urls.ts";

/** These give a part of their first operand. */
const LOOKS_UP = /^(\[]|get|at|valueOf)$/;
/** These tell an object from its copy, unless it is the receiver. */
const FINDS = /^(has|get|includes|indexOf|lastIndexOf)$/;

export class Builder {
  readonly #escaping: Set<Node>;
  #steps: Expression[] = [];
  /** Those of the regions around the current one. */
  readonly #outerSteps: Expression[][] = [];
  /** The syntax that has made each new object. */
  readonly #makers = new Map<Expression, Node>();
  /** New objects that do not depend on the record. */
  readonly #closed = new Set<Expression>();
  readonly #foldsVarying: boolean;
  /** Opaque objects that the function has made, and so may change without an effect. */
  readonly own: Set<Expression> = new Set();

  /**
   * `escaping` has the syntax whose objects reach opaque code. If it grows, the pass is repeated.
   */
  constructor(escaping: Set<Node>, foldsVarying = false) {
    this.#foldsVarying = foldsVarying;
    this.#escaping = escaping;
  }

  /** Notes that `e` is evaluated here, even if nothing uses its value. */
  step(e: Expression): Expression {
    if (!/^(input|scope|constant|variable)$/.test(e.kind) && !this.#steps.includes(e))
      this.#steps.push(e);
    return e;
  }

  /** Gives a function that adds a step at this point, before those that have followed. */
  mark(): (e: Expression) => void {
    const [steps, { length }] = [this.#steps, this.#steps];
    return (e) => void steps.splice(length, 0, e);
  }

  /** Keeps the steps of `evaluate` apart from those around it. */
  apart<T>(evaluate: () => T): [steps: Expression[], result: T] {
    this.#outerSteps.push(this.#steps);
    this.#steps = [];
    try {
      return [this.#steps, evaluate()];
    } finally {
      this.#steps = this.#outerSteps.pop()!;
    }
  }

  region(evaluate: () => Expression): Expression {
    const [steps, value] = this.apart(evaluate);
    return sequence(steps.at(-1) === value ? steps.slice(0, -1) : steps, value);
  }

  /** Drops the steps that make objects of constants and hoists lists, where nothing can tell. */
  finish(given: Expression): Expression {
    const root = withoutQueries(withoutUrls(given));
    const shared = sharedObjects(root);
    const isIdle = (step: Expression) =>
      this.#closed.has(step) && !nodesOf(step).some((it) => shared.has(it));
    const trimmed = transform(root, (e) =>
      e.kind === "sequence"
        ? sequence(
            e.args.slice(0, -1).filter((it) => !isIdle(it)),
            e.args.at(-1)!,
          )
        : e,
    );
    return withHoistedLists(trimmed, (e) => this.#closed.has(e));
  }

  /** `reason` continues "it ...". It is empty for a consequence of another opaque part. */
  opaque(
    reason: string,
    args: readonly Expression[],
    effects: Effects = NO_EFFECTS,
  ): ExpressionOf<"opaque"> {
    this.escape(args);
    return { kind: "opaque", reason, args, effects };
  }

  escape(values: readonly Expression[]): void {
    for (const e of allSourcesOf(...values))
      if (this.#makers.has(e)) this.letEscape(this.#makers.get(e)!);
  }

  /** Where `evaluate` gives up, no object has escaped in it. */
  attempt<T>(evaluate: () => T | undefined): T | undefined {
    const known = this.#escaping.size;
    const result = evaluate();
    if (result === undefined)
      for (const maker of [...this.#escaping].slice(known)) this.#escaping.delete(maker);
    return result;
  }

  /** Whether this very syntax has made the object, so that no other code has got it yet. */
  isMadeBy(e: Expression, node: Node): boolean {
    return this.#makers.get(e) === node;
  }

  makerOf(e: Expression): Node | undefined {
    return this.#makers.get(e);
  }

  escapes(maker: Node): boolean {
    return this.#escaping.has(maker);
  }

  letEscape(maker: Node): void {
    this.#escaping.add(maker);
  }

  /** The objects that have been made so far, but by no step on the way here. */
  looseObjects(): ReadonlySet<Expression> {
    const made = new Set([...this.#outerSteps, this.#steps].flat().flatMap(nodesOf));
    return new Set([...this.#makers.keys()].filter((it) => !made.has(it)));
  }

  owned(e: Expression): Expression {
    this.own.add(e);
    return e;
  }

  field(of: Expression, name: string): Expression {
    // Such as `TIERS.find(test).name`, which then is a choice among texts.
    if (of.kind !== "constant" && isChoiceOfConstants(of)) return this.#ofEach(of, name, of);
    const count = name === "length" && of.kind !== "array" ? lengthOfLiterals(of) : undefined;
    if (count) return sequence([of], count);
    if (of.kind !== "array" && of.kind !== "object")
      return this.make(urlPartOf(of, name) ?? temporalCallOf(of, name) ?? field(of, name));
    const part =
      of.kind === "array" && name === "length" ? constant(of.args.length) : partOf(of, name, ANY);
    if (part) this.step(of);
    return part ?? field(of, name);
  }

  #ofEach(choice: Expression, name: string, whole: Expression): Expression {
    // It fails, unless a test of the whole has shown that it cannot be chosen.
    if (isMissing(choice)) return sequence([field(whole, name)], UNDEFINED);
    if (choice.kind === "constant") return this.field(choice, name);
    const all = childrenOf(choice);
    const first = choice.kind === "sequence" ? all.length - 1 : 1;
    return withChildren(
      choice,
      all.map((it, at) => (at < first ? it : this.#ofEach(it, name, whole))),
    );
  }

  /** For a literal, a field, a call, or an operator that evaluates all its operands. */
  make(e: Expression, maker?: Node): Expression {
    const children = childrenOf(e);
    const isPart = e.kind === "field" || ("name" in e && LOOKS_UP.test(e.name));
    const known = children.every((it) => this.#isClosed(it)) ? valueIfAny(e) : undefined;
    if (known && typeof known.value === "function")
      return this.opaque("uses a method as a value", children);
    if (known && (!isObject(known.value) || (isPart && children[0]!.kind === "constant")))
      return constant(known.value);
    const made = known
      ? e
      : withChildren(
          e,
          children.map((it, at) => this.#operand(e, it, at)),
        );
    if (known) this.#closed.add(made);
    if (!maker || isPart || (e.kind === "call" && givesPrimitive(e.name))) return made;
    this.#makers.set(made, maker);
    return this.#escaping.has(maker)
      ? this.owned({ ...this.opaque("", [made]), isAlias: true })
      : made;
  }

  #isClosed(e: Expression): boolean {
    return e.kind === "constant" ? !e.source || this.#foldsVarying : this.#closed.has(e);
  }

  /** One object can serve all records if `user` neither keeps it nor compares its identity. */
  #operand(user: Expression, e: Expression, at: number): Expression {
    if (!this.#closed.has(e) || (user.kind !== "call" && user.kind !== "operator")) return e;
    const { name } = user;
    if (
      /^([=!]==?|Object\.is|concat|valueOf|new \w*Error)$/.test(name) ||
      SELECTS.test(name) ||
      (at > 0 && FINDS.test(name))
    )
      return e;
    const value = interpret(e);
    return isFlat(value) ? constant(value) : e;
  }

  /** The value of `e` as far as tests can tell, if it is the same for all records. */
  known(e: Expression): { value: unknown } | undefined {
    return this.#isClosed(e) ? valueIfAny(e) : undefined;
  }
}

/** That of a list which is chosen and concatenated from literals. */
function lengthOfLiterals(list: Expression): Expression | undefined {
  if (list.kind === "array") return constant(list.args.length);
  const isChoice = list.kind === "operator" && list.name === "?:";
  if (!isChoice && !(list.kind === "call" && list.name === "concat")) return undefined;
  const all = list.args.slice(Number(isChoice)).map(lengthOfLiterals);
  if (!all.every((it) => it !== undefined)) return undefined;
  return isChoice
    ? operator("?:", list.args[0]!, ...all)
    : all.reduce((a, b) => operator("+", a, b));
}

function isChoiceOfConstants(given: Expression): boolean {
  const e = resultOf(given);
  if (e.kind === "operator") return e.name === "?:" && e.args.slice(1).every(isChoiceOfConstants);
  return e.kind === "constant";
}

function valueIfAny(e: Expression): { value: unknown } | undefined {
  try {
    return { value: interpret(e) };
  } catch {
    // It fails for each record that comes here.
    return undefined;
  }
}

/**
 * A *foreign call* stands for a call whose code has no expression, such as a package's. Generated
 * code makes it with the real callee, so the rest of the function can still be compiled.
 *
 * What always holds: each operand in a function that makes such calls is a step, so the tree has
 * the order of evaluation. The helpers that are inlined between these steps make none.
 */

import {
  type Expression,
  type ExpressionOf,
  type ForeignKind,
  operator,
  resultOf,
  sequence,
} from "../expression.ts";
import { globalNamed } from "../standard.ts";
import { childrenOf, has, nodesOf } from "../walk.ts";
import { effectsOfReading } from "./captured.ts";
import { type Foreign, isExpression, type Machine, type Value } from "./machine.ts";

export class ForeignCalls implements Foreign {
  /** The number of calls around the code that may make them. */
  depth = 1;
  readonly #machine: Machine;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  ordered<V extends Value>(value: V): V {
    if (isExpression(value)) this.#machine.build.step(value);
    return value;
  }

  call(
    kind: ForeignKind,
    operands: readonly Value[],
    follow: () => Value,
    lookUp?: (step: Expression) => void,
  ): Value {
    const { build } = this.#machine;
    const isReal = (it: Value) => isExpression(it) || /^(captured|standard)$/.test(it.kind);
    if (!operands.every(isReal)) return follow();
    // A standard name means nothing on a foreign value.
    const isForced = operands.some((it) => isExpression(it) && has(it, "opaque"));
    const isHelper = operands[0]!.kind === "captured" && kind !== "new";
    let survey: Expression | undefined;
    if (isHelper || !isForced) {
      const [steps, value] = build.apart(follow);
      const found = isExpression(value) ? [...steps, value] : steps;
      const mayUseResource = isHelper && found.some((it) => has(it, "scope"));
      const isExact = !isForced && !mayUseResource && !found.some((it) => has(it, "opaque"));
      if (isExact || found.flatMap(nodesOf).some(readsLastMatch)) {
        for (const step of steps) build.step(step);
        return value;
      }
      if (isHelper && isExpression(value)) survey = sequence(steps, value);
    }
    const opened = survey && mayGiveLiteral(survey) && this.#opened(follow);
    if (opened) return opened;
    const args = operands.map((it) => this.#operand(it));
    if (lookUp) {
      args.splice(0, 2, operator("[]", args[0]!, args[1]!), args[0]!);
      lookUp(args[0]!);
    }
    const call = foreignCall(kind, args, survey ?? build.opaque("", args));
    build.escape([call]);
    return build.step(call);
  }

  /** A helper that makes a record is inlined, and makes the foreign calls itself. */
  #opened(follow: () => Value): Expression | undefined {
    const { build } = this.#machine;
    this.depth++;
    try {
      const [steps, value] = build.apart(() => this.#machine.settle(follow()));
      if (!isEvaluable(sequence(steps, value))) return undefined;
      for (const step of steps) build.step(step);
      return value;
    } finally {
      this.depth--;
    }
  }

  #operand(value: Value): Expression {
    if (value.kind === "standard") return referenceTo(globalNamed(value.name));
    const isActive = value.kind === "captured" && effectsOfReading(value.value, value.changeable);
    return isActive ? referenceTo(value.value) : this.#machine.settle(value);
  }
}

export function foreignCall(
  foreign: ForeignKind,
  operands: readonly Expression[],
  survey: Expression,
): Expression {
  return { kind: "opaque", reason: "", args: [...operands, survey], foreign };
}

/** Stands for an object or a function as it is, whatever it holds. */
export function referenceTo(value: unknown): Expression {
  return { kind: "opaque", reason: "", args: [], reference: { value } };
}

/** `RegExp.$1` needs the match before it in its place, so such a function runs as written. */
function readsLastMatch(e: Expression): boolean {
  return e.kind === "opaque" && e.reason.startsWith("reads RegExp.");
}

function mayGiveLiteral(given: Expression): boolean {
  const e = resultOf(given);
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1).some(mayGiveLiteral);
  return e.kind === "object" || e.kind === "array";
}

/** Its children, without the survey of a foreign call. */
export function operandsOf(e: Expression): readonly Expression[] {
  return isForeignCall(e) ? e.args.slice(0, -1) : childrenOf(e);
}

export function isForeignCall(
  e: Expression,
): e is ExpressionOf<"opaque"> & { foreign: ForeignKind } {
  return e.kind === "opaque" && e.foreign !== undefined;
}

/** The nodes that may be evaluated, each after its operands. */
export function evaluatedNodesOf(e: Expression, all = new Set<Expression>()): Set<Expression> {
  if (all.has(e)) return all;
  for (const operand of operandsOf(e)) evaluatedNodesOf(operand, all);
  return all.add(e);
}

/** Whether generated code can evaluate all its opaque parts. */
export function isEvaluable(root: Expression): boolean {
  return [...evaluatedNodesOf(root)].every(
    (e) => e.kind !== "opaque" || e.foreign || e.reference || e.isAlias,
  );
}

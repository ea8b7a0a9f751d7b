/**
 * Turns `(right ?? left).id`, as it follows a full join, into `right != null ? right.id : left.id`.
 * The field is then read from its column, and neither record is made. Likewise, a method of one of
 * two texts then works on the bytes of each.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { constant, type Expression, operator, UNDEFINED } from "../../../expressions/expression.ts";
import {
  childrenOf,
  has,
  isMissing,
  nodesOf,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { ofOutcomes, outcomesOf } from "./chosen-records.ts";

const ON_BYTES = /^(slice|substring|startsWith|endsWith|includes|charAt|at)$/;

export function withoutChosenOwners(given: Expression, input: Slot): Expression {
  const root = withoutDefaultOwners(given, input);
  const choiceOf = (e: Expression) => {
    const isMethod =
      e.kind === "call" &&
      ON_BYTES.test(e.name) &&
      e.args.slice(1).every((it) => it.kind === "constant");
    const [owner] = isMethod || e.kind === "field" || e.kind === "check" ? childrenOf(e) : [];
    if (owner?.kind !== "operator" || !/^(\?:|\?\?|\|\|)$/.test(owner.name)) return undefined;
    const slots = owner.args.slice(-2).map((it) => slotOf(input, it));
    return slots.every(Boolean) && slots.some((it) => it!.kind === (isMethod ? "text" : "record"))
      ? owner
      : undefined;
  };
  if (!nodesOf(root).some(choiceOf)) return root;
  noteFastPath("chosen owners", 1);
  return transform(root, (e) => {
    const { name, args } = choiceOf(e) ?? {};
    if (args === undefined) return e;
    const test = name === "??" ? operator("!=", args[0]!, constant(null)) : args[0]!;
    return operator(
      "?:",
      test,
      ...args.slice(-2).map((it) => withChildren(e, childrenOf(e).with(0, it))),
    );
  });
}

/** The same for `(test ? record : {}).name` and `(test ? record : null)?.name`. */
function withoutDefaultOwners(root: Expression, input: Slot): Expression {
  const isRecord = (e: Expression) => slotOf(input, e)?.kind === "record";
  const isEmpty = (e: Expression) => e.kind === "object" && e.parts.length === 0;
  const hasDefault = (e: Expression) => {
    const others = outcomesOf(e).filter((it) => !isRecord(it));
    const areNone = others.every((it) => isEmpty(it) || isMissing(it));
    return others.length > 0 && areNone && outcomesOf(e).some(isRecord);
  };
  const isAsked = (e: Expression) => e.kind === "field" && !(e.name in {}) && hasDefault(e.of);
  if (!nodesOf(root).some(isAsked) || has(root, "count")) return root;
  noteFastPath("chosen owners", 1);
  return transform(root, (e) => {
    if (e.kind !== "field" || !isAsked(e)) return e;
    const isNone = (it: Expression) => isEmpty(it) || (isMissing(it) && e.isOptional);
    return ofOutcomes(e.of, (it) => (isNone(it) ? UNDEFINED : { ...e, of: it }))!;
  });
}

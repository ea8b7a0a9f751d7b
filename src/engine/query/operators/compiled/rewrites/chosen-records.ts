/**
 * A helper such as `parse(line)` gives one of several literals, or null. This moves the tests of
 * such a record, and the reads of its fields, into the branches of the choice, so that it is not
 * made.
 */

import {
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { partOf } from "../../../expressions/tree.ts";
import { infer } from "../../../expressions/typing.ts";
import { ANY, DATA, isPrimitive, type ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isConditional,
  isMissing,
  nodesOf,
  onlyReads,
  sharedObjects,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";

const FAILURE: Expression = { kind: "throw", args: [UNDEFINED] };

export function isChosenRecord(e: Expression): boolean {
  const all = outcomesOf(e).filter((it) => !isMissing(it) && it.kind !== "throw");
  return all.length > 0 && all.every(({ kind }) => kind === "object") && !has(e, "count");
}

export function withoutChosenRecords(root: Expression, inputType: ValueType): Expression {
  const asks = (e: Expression) =>
    /^(field|check|operator)$/.test(e.kind) && isChosenRecord(childrenOf(e)[0]!);
  if (!nodesOf(root).some(asks) || sharedObjects(root).size > 0) return root;
  const mayBeCopy = copyTest(root, inputType);
  return transform(root, (e, original) => {
    if (!asks(e)) return e;
    const [record, ...others] = childrenOf(e) as [Expression, ...Expression[]];
    const each = (change: (outcome: Expression) => Expression) =>
      sequence([record], withOutcomes(record, change));
    if (e.kind === "field") {
      const ofOutcome = (it: Expression) =>
        it.kind === "object" ? partOf(it, e.name, inputType) : e.isOptional ? UNDEFINED : FAILURE;
      return mayBeCopy(original) && outcomesOf(record).every(ofOutcome)
        ? each((it) => ofOutcome(it)!)
        : e;
    }
    const name = "name" in e ? e.name : "";
    // Any truthy value answers these as a record does.
    const withTrue = (it: Expression) => (it.kind === "object" ? constant(true) : it);
    if (/^(!|\?:|present)$/.test(name)) return withChildren(e, [each(withTrue), ...others]);
    if (name === "&&")
      return operator(
        "?:",
        each(withTrue),
        others[0]!,
        each((it) => (isMissing(it) ? it : FAILURE)),
      );
    const asksIfMissing = /^[=!]==?$/.test(name) && isMissing(others[0]!);
    return asksIfMissing ? withChildren(e, [each(withTrue), ...others]) : e;
  });
}

/** Returns the test whether nothing could tell a field of such a record from a value made anew. */
function copyTest(root: Expression, inputType: ValueType): (field: Expression) => boolean {
  const { types } = infer(root, inputType, DATA);
  const uses = new Map(nodesOf(root).map((e) => [e, [] as [user: Expression, at: number][]]));
  for (const user of nodesOf(root))
    for (const [at, it] of childrenOf(user).entries()) uses.get(it)!.push([user, at]);
  /** Up to two of the uses through which a value, or an object in it, may leave the function. */
  const exits = new Map<Expression, readonly Expression[]>();
  for (const e of nodesOf(root).toReversed()) {
    const type = types.get(e) ?? ANY;
    const own = uses.get(e)!.flatMap(([user, at]) => {
      if (onlyTests(user, at)) return [];
      if (/^(field|sequence)$/.test(user.kind) || isConditional(user)) return exits.get(user)!;
      return type.kind === "date" && onlyReads(user, at) ? [] : [user];
    });
    exits.set(e, isPrimitive(type) ? [] : e === root ? [e] : own.slice(0, 2));
  }
  return (field) => {
    const [exit] = exits.get(field)!;
    if (exit === undefined) return true;
    let record = field;
    while (record.kind === "field") record = record.of;
    // An object that leaves only once, in a literal, has no twin to be compared with.
    const leavesOnce = (it: Expression) => exits.get(it)!.length < 2;
    return exit.kind === "object" && !has(root, "loop") && outcomesOf(record).every(leavesOnce);
  };
}

/** Whether `user` only asks if this operand is there. */
function onlyTests(user: Expression, at: number): boolean {
  if (user.kind === "sequence") return at < user.args.length - 1;
  if (user.kind !== "operator") return user.kind === "check" && user.name === "present";
  return (
    at === 0 &&
    (/^(!|\?:)$/.test(user.name) || (/^[=!]==?$/.test(user.name) && isMissing(user.args[1]!)))
  );
}

export function outcomesOf(whole: Expression): readonly Expression[] {
  const e = resultOf(whole);
  return isConditional(e) ? e.args.slice(1).flatMap(outcomesOf) : [e];
}

/** The same choice among other values, without its steps. */
export function withOutcomes(
  whole: Expression,
  change: (outcome: Expression) => Expression,
): Expression {
  const e = resultOf(whole);
  if (!isConditional(e)) return change(e);
  return operator("?:", e.args[0]!, ...e.args.slice(1).map((it) => withOutcomes(it, change)));
}

/** The same choice, with its steps, among other values. Undefined if one of these is. */
export function ofOutcomes(
  e: Expression,
  change: (outcome: Expression) => Expression | undefined,
): Expression | undefined {
  if (e.kind !== "sequence" && !isConditional(e)) return change(e);
  const first = e.kind === "sequence" ? e.args.length - 1 : 1;
  const args = e.args.map((it, at) => (at < first ? it : ofOutcomes(it, change)));
  return args.every((it) => it !== undefined) ? withChildren(e, args) : undefined;
}

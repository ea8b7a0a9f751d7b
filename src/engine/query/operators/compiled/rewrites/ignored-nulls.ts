/**
 * Finds the places that cannot tell null from undefined, such as `name ?? ""`. There a column with
 * nulls, as JSON has them, is read as its numbers, dates or texts.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { constant, type Expression, operator } from "../../../expressions/expression.ts";
import { isMethod } from "../../../expressions/standard.ts";
import {
  childrenOf,
  isMissing,
  sourcesOf,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";

export function withIgnoredNulls(root: Expression, input: Slot): Expression {
  const hasNulls = (e: Expression) => e.kind === "field" && slotOf(input, e)?.nonNull !== undefined;
  return transform(root, (e) => {
    const children = childrenOf(e);
    if (!children.some(hasNulls)) return e;
    noteFastPath("ignored nulls", 1);
    const scalars = children.map((it) => (hasNulls(it) ? { ...it, ignoresNull: true } : it));
    // Only a missing value must be asked which of the two it is.
    if (e.kind === "operator" && /^[=!]==$/.test(e.name) && isMissing(children[1]!)) {
      const test = operator(e.name.slice(0, 2), scalars[0]!, constant(null));
      return operator(e.name === "===" ? "&&" : "||", test, e);
    }
    // A date that is passed on must be the object that the column gives.
    const isPassedOn = (it: Expression) =>
      slotOf(input, it)?.kind === "objects" && sourcesOf(e).includes(it);
    return withChildren(
      e,
      children.map((it, at) => (ignoresNull(e, at) && !isPassedOn(it) ? scalars[at]! : it)),
    );
  });
}

export function ignoresNull(user: Expression, at: number): boolean {
  if (user.kind === "sequence") return at < user.args.length - 1;
  if (user.kind === "call") return at === 0 && (isMethod(user.name) || user.name === "Boolean");
  if (user.kind !== "operator") return user.kind === "field";
  if (/^(!|\?:|\?\?|\|\|)$/.test(user.name)) return at === 0;
  const other = user.args[1 - at];
  if (!/^[=!]==?$/.test(user.name) || other?.kind !== "constant") return false;
  return user.name.length === 2 || (other.value !== null && other.value !== undefined);
}

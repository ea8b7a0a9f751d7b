/**
 * Turns `(right ?? left).id`, as it follows a full join, into `right != null ? right.id : left.id`.
 * The field is then read from its column, and neither record is made. Likewise, a method of one of
 * two texts then works on the bytes of each.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { constant, type Expression, operator } from "../../../expressions/expression.ts";
import { childrenOf, nodesOf, transform, withChildren } from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";

const ON_BYTES = /^(slice|substring|startsWith|endsWith|includes|charAt|at)$/;

export function withoutChosenOwners(root: Expression, input: Slot): Expression {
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

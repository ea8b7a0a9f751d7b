/**
 * A list that is the same for all records, as `Object.entries(TABLE)` is, becomes a constant if
 * loops only read it. V8 would take microseconds to make it for each record.
 */

import { constant, type Expression } from "../expression.ts";
import { interpret } from "../interpret.ts";
import { childrenOf, isMissing, nodesOf, transform } from "../walk.ts";

/** What a node's value may be: the list or a part of it, one of its new pairs, or neither. */
type Holds = "list" | "pair" | "nothing";

/** `isClosed` says whether a node gives an equal value for each record, and never fails. */
export function withHoistedLists(
  root: Expression,
  isClosed: (e: Expression) => boolean,
): Expression {
  const hoisted = new Map<Expression, Expression>();
  for (const e of nodesOf(root)) {
    const list = e.kind === "loop" ? e.args[0]! : undefined;
    if (list?.kind !== "call" || !isClosed(list) || hoisted.has(list)) continue;
    // The parts that two evaluations share are those of constants.
    const [items, again] = [interpret(list), interpret(list)];
    if (!Array.isArray(items) || !Array.isArray(again)) continue;
    const hasPairs = !haveSameItems(items, again);
    if (hasPairs && !items.every((it, at) => haveSameItems(it, again[at]))) continue;
    if (isOnlyRead(root, list, hasPairs)) hoisted.set(list, constant(items));
  }
  return hoisted.size === 0 ? root : transform(root, (e, original) => hoisted.get(original) ?? e);
}

function haveSameItems(a: unknown, b: unknown): boolean {
  if (!Array.isArray(a) || !Array.isArray(b)) return false;
  // A match also has its `groups`.
  const others = Object.values(b);
  return Object.values(a).every((it, at) => Object.is(it, others[at]));
}

/** Whether no code can keep, change or compare the list or one of its pairs. */
function isOnlyRead(root: Expression, list: Expression, hasPairs: boolean): boolean {
  const known = new Map<Expression, Holds | undefined>([[list, "list"]]);
  const holds = (e: Expression): Holds | undefined => {
    if (known.has(e)) return known.get(e);
    const all = childrenOf(e).map((operand, at) => {
      const held = holds(operand);
      return held === "nothing" || held === undefined ? held : resultOfUse(e, at, held, hasPairs);
    });
    const [first = "nothing", other] = new Set(all.filter((it) => it !== "nothing"));
    known.set(e, all.includes(undefined) || other ? undefined : first);
    return known.get(e);
  };
  return holds(root) === "nothing";
}

/** Undefined if `user` does more with its operand `at` than to read it or to give it. */
function resultOfUse(
  user: Expression,
  at: number,
  held: Holds,
  hasPairs: boolean,
): Holds | undefined {
  const item = hasPairs ? "pair" : "nothing";
  switch (user.kind) {
    case "variable":
      return held === "list" && user.name === "item" ? item : undefined;
    case "loop":
      // Its second operand declares the item.
      if (at === 1) return "nothing";
      if (at !== 0 || held !== "list") return undefined;
      return user.name === "find" ? item : hasPairs && user.name === "filter" ? "list" : "nothing";
    case "field":
      return held === "pair" || user.name === "length" ? "nothing" : undefined;
    case "check":
      return held;
    case "sequence":
      return at === user.args.length - 1 ? held : "nothing";
    case "operator":
      if (user.name === "?:") return at === 0 ? "nothing" : held;
      return user.name === "!" || (/^[=!]==?$/.test(user.name) && user.args.some(isMissing))
        ? "nothing"
        : undefined;
    default:
      return undefined;
  }
}

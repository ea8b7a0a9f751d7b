/**
 * Follows the use of a list's items back through loops and the methods of lists, so that their
 * other fields need not be decoded or shuffled.
 *
 * What always holds: it is asked only about plain data, whose methods are the standard ones.
 */

import { type Expression, type ExpressionOf, yieldedBy } from "./expression.ts";
import { addedBy, type Loop, nextStatesOf, partsOf } from "./loops.ts";
import { bothUses, type FieldUse, itemUse, listUse, NO_USES, useAt } from "./uses.ts";
import { has, makesList } from "./walk.ts";

/** A part of an expression, with the use of its value. Undefined if it is only evaluated. */
type UsedPart = readonly [Expression, FieldUse | undefined];

/** Their results have only items of their first argument. */
const COPIES = /^(spread|rest|slice|reversed|toReversed)$/;

/** Undefined unless `e` goes through a list without needing its items whole. */
export function usedPartsOf(e: Expression, wanted: FieldUse | undefined): UsedPart[] | undefined {
  const yielded = yieldedBy(e);
  if (yielded) return [[yielded, listUse(itemUse(wanted))]];
  if (e.kind === "loop") return isOfData(partsOf(e).list) ? ofLoop(e, wanted) : undefined;
  if (e.kind !== "variable" && e.kind !== "operator" && e.kind !== "call") return undefined;
  if (e.name === "concat" && isOfData(e.args[0]!) && isNewList(e.args[0]!))
    return e.args.map((it) => [it, listUse(itemUse(wanted))]);
  const ofItems = (use: FieldUse | undefined) =>
    e.args.map((it, at): UsedPart => [it, at === 0 ? listUse(use) : "kept"]);
  if (e.name === "item" || e.name === "[]" || e.name === "at") return ofItems(wanted);
  if (COPIES.test(e.name)) return ofItems(itemUse(wanted));
  if (e.name !== "sortedBy") return undefined;
  const key = e.args.slice(3).map((it) => (it as ExpressionOf<"constant">).value as string);
  return ofItems(bothUses(itemUse(wanted), useAt(key, "kept")));
}

/** Whether its value is plain data if the record is. A resource may have methods of its own. */
export function isOfData(e: Expression): boolean {
  return !has(e, "opaque") && !has(e, "scope");
}

/** The `concat` of a string would print its arguments. */
function isNewList(e: Expression): boolean {
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1).every(isNewList);
  return e.kind === "array" || makesList(e) || (e.kind === "call" && e.name === "spread");
}

function ofLoop(e: Loop, wanted: FieldUse | undefined): UsedPart[] {
  const { item, body, states } = partsOf(e);
  const ofItem = e.name === "find" ? wanted : e.name === "filter" ? itemUse(wanted) : undefined;
  const kept = states.map(({ start }) => start);
  if (e.name === "collect") kept.push(...nextStatesOf(e));
  return [
    [item, ofItem],
    [e.name === "collect" ? addedBy(e) : body, useOfBody(e, wanted)],
    ...kept.map((it): UsedPart => [it, "kept"]),
  ];
}

function useOfBody({ name }: Loop, wanted: FieldUse | undefined): FieldUse | undefined {
  if (name === "map") return itemUse(wanted);
  if (name === "flatMap" || name === "collect") return listUse(itemUse(wanted));
  return name === "reduce" || name === "for" ? "kept" : NO_USES;
}

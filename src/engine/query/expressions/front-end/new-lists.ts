/**
 * Sorts and reverses the lists that no other code has yet. A sorted copy then stands for the list,
 * also in a local variable (`syntax/sorted-lists.ts`), since nothing can tell the two apart.
 */

import type { Node } from "@babel/types";
import { call, constant, type Expression } from "../expression.ts";
import { makesList } from "../walk.ts";
import { sortedBy } from "./comparators.ts";
import { type Frame, isExpression, isOwnList, type Machine, type Value } from "./machine.ts";
import { type Name, receiverOf } from "./parsed.ts";

const MAKES_LIST =
  /^(split|spread|concat|sorted(By)?|reversed|Array\.from|Object\.(keys|values|entries))$/;

/** Whether this very syntax has made the list. */
export function isNewList(machine: Machine, of: Value, maker: Node): of is Expression {
  if (!isExpression(of)) return false;
  const isList =
    of.kind === "array" || makesList(of) || (of.kind === "call" && MAKES_LIST.test(of.name));
  return isList && isOwnList(machine, of) && machine.build.isMadeBy(of, maker);
}

/** Where the locals say whether a variable began with a new list. Their own ids are integers. */
function flagPlaceOf(id: number): number {
  return id + 0.5;
}

export function noteFirstValue(
  machine: Machine,
  { local }: Name,
  value: Value,
  maker: Node,
  frame: Frame,
): void {
  if (local?.isSortedInPlace)
    frame.locals.set(flagPlaceOf(local.id), constant(isNewList(machine, value, maker)));
}

/** Undefined for a comparator that must run as written. */
export function reordered(
  machine: Machine,
  list: Expression,
  name: string,
  [f, more]: readonly Value[],
  maker: Node,
): Expression | undefined {
  if (!f) return machine.build.make(call(name === "reverse" ? "reversed" : "sorted", list), maker);
  return name === "reverse" || more ? undefined : sortedBy(machine, list, f, maker);
}

/** For a statement such as `list.sort()`. Undefined if it must run as written. */
export function reorderedInPlace(
  machine: Machine,
  name: string,
  values: readonly Value[],
  maker: Node,
  frame: Frame,
): Expression | undefined {
  const local = receiverOf(maker);
  if (!local?.isSortedInPlace || !frame.isExact) return undefined;
  const [list, flag] = [frame.locals.get(local.id), frame.locals.get(flagPlaceOf(local.id))];
  const isNew = local.isListDraft || (flag?.kind === "constant" && flag.value === true);
  if (!isNew || !list || !isExpression(list) || !isOwnList(machine, list)) return undefined;
  const result = reordered(machine, list, name, values, maker);
  if (!result) return undefined;
  frame.locals.set(local.id, machine.build.step(result));
  return result;
}

/** Finds the values of a map's result that need no loop, since a column of the input has them. */

import type { Expression } from "../../expressions/expression.ts";
import { isConstant, isSame, pathOf } from "../../expressions/walk.ts";
import { isOfRow, type Slot, slotOf } from "./layout.ts";

/** The slot of a value that stays the column that it is. */
export function copiedSlot(input: Slot, e: Expression, copiesItems: boolean): Slot | undefined {
  const slot = slotOf(input, e);
  const isReached = slot && (copiesItems || isOfRow(input, e));
  return isReached && !mayBeOrphan(input, e) ? slot : undefined;
}

function mayBeOrphan(input: Slot, path: Expression): boolean {
  if (path.kind !== "field") return path.kind !== "input" && path.kind !== "variable";
  const owner = slotOf(input, path.of)!;
  if (owner.item) return true;
  return (
    path.isOptional === true && (owner.type.isNullable === true || mayBeOrphan(input, path.of))
  );
}

/** For `owner?.text` and `owner ? owner.text : undefined`, if the owner's column is copied. */
export function optionalText(
  input: Slot,
  e: Expression,
): { text: Slot; owner: Expression } | undefined {
  const isGuarded = e.kind === "operator" && e.name === "?:" && isConstant(e.args[2]!, undefined);
  const path = isGuarded ? e.args[1]! : e;
  if (path.kind !== "field" || !pathOf(path)) return undefined;
  if (!(isGuarded ? isSame(e.args[0]!, path.of) : path.isOptional)) return undefined;
  const [text, slot] = [slotOf(input, path), copiedSlot(input, path.of, false)];
  const mayLack = slot?.kind === "record" && slot.type.isNullable;
  return mayLack && text?.kind === "text" ? { text, owner: path.of } : undefined;
}

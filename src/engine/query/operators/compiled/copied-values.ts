/** Finds the values of a map's result that need no loop, since a column of the input has them. */

import { type Column, valueAt } from "../../../../api/batch.ts";
import type { Expression } from "../../expressions/expression.ts";
import { isConstant, isSame, pathOf } from "../../expressions/walk.ts";
import { blanked } from "../batches/blanked.ts";
import { knownFieldsOf } from "../batches/columns.ts";
import type { Buffers } from "../batches/gathered.ts";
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

interface OptionalText {
  readonly text: Slot;
  readonly owner: Expression;
  /** Set if `?? null` follows. */
  readonly givesNull?: boolean;
}

/** For `owner?.text` and `owner ? owner.text : undefined`, if the owner's column is copied. */
export function optionalText(input: Slot, e: Expression): OptionalText | undefined {
  if (
    e.kind === "operator" &&
    e.name === "??" &&
    e.args.length === 2 &&
    isConstant(e.args[1]!, null)
  ) {
    const found = optionalText(input, e.args[0]!);
    return found && { ...found, givesNull: true };
  }
  const isGuarded = e.kind === "operator" && e.name === "?:" && isConstant(e.args[2]!, undefined);
  const path = isGuarded ? e.args[1]! : e;
  if (path.kind !== "field" || !pathOf(path)) return undefined;
  if (!(isGuarded ? isSame(e.args[0]!, path.of) : path.isOptional)) return undefined;
  const [text, slot] = [slotOf(input, path), copiedSlot(input, path.of, false)];
  const mayLack = slot?.kind === "record" && slot.type.isNullable;
  return mayLack && text?.kind === "text" ? { text, owner: path.of } : undefined;
}

/** The values of such an expression, given the columns of its text and of its owner. */
export function textsOf(
  { givesNull }: OptionalText,
  texts: Column,
  owners: Column,
  rows: Int32Array,
  buffers: Buffers,
): Column {
  const nonNull = blanked(texts, knownFieldsOf(owners)!.present!, rows, buffers);
  if (!givesNull) return nonNull;
  return { kind: "values", at: (row) => valueAt(nonNull, row) ?? null, isPrimitive: true, nonNull };
}

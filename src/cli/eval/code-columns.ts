/**
 * Short words such as NO and SI may be booleans or codes. Their column is read as strings, which
 * loses nothing, unless the expression may compute with its values. The same record of uses serves
 * the columns of folders (`folder-columns.ts`).
 */

import { show } from "../../base/wording/show.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import type { Shape } from "./shapes.ts";
import type { ValueShape } from "./value-mistakes.ts";

export function codeWarning({ name, possibleCode }: PeekedColumn): string[] {
  if (possibleCode === undefined) return [];
  return [
    `The column ${show(name)} is read as true or false. If ${show(possibleCode)} is a code, ` +
      'make the column "string" in the job file of --print-job.',
  ];
}

/** Records which of these columns an expression does more with than copy, group, sort and join. */
export class CodeUses {
  readonly #used = new Set<PeekedColumn>();
  /** For each column, all that must have the same type. */
  readonly #linked = new Map<PeekedColumn, PeekedColumn[]>();

  use(...shapes: Shape[]): void {
    for (const { column } of valuesIn(shapes)) if (column) this.#used.add(column);
  }

  /** The keys of a join must keep equal types. */
  join(left: Shape, right: Shape): void {
    if (left && right && "items" in left && "items" in right) {
      for (const [index, item] of left.items.entries()) this.join(item, right.items[index]);
    } else if (left && right && "kind" in left && "kind" in right && areAlike(left, right)) {
      const all = [...new Set([left, right].flatMap((it) => this.linkedTo(it.column!)))];
      for (const column of all) this.#linked.set(column, all);
    } else this.use(left, right);
  }

  /** Includes the column itself. */
  linkedTo(column: PeekedColumn): readonly PeekedColumn[] {
    return this.#linked.get(column) ?? [column];
  }

  isUsed(column: PeekedColumn): boolean {
    return this.linkedTo(column).some((it) => this.#used.has(it));
  }
}

function areAlike(a: ValueShape, b: ValueShape): boolean {
  if (a.column?.possibleCode && b.column?.possibleCode) return true;
  return a.kind === b.kind && !!a.column?.folders && !!b.column?.folders;
}

export function codesIn(shapes: Iterable<Shape>): PeekedColumn[] {
  return valuesIn(shapes).flatMap(({ column }) => (column?.possibleCode ? [column] : []));
}

export function valuesIn(shapes: Iterable<Shape>): ValueShape[] {
  return [...shapes].flatMap((shape) => {
    if (shape === undefined) return [];
    if ("kind" in shape) return [shape];
    if ("record" in shape) return valuesIn([shape.record, shape.key]);
    return valuesIn("items" in shape ? shape.items : shape.fields.values());
  });
}

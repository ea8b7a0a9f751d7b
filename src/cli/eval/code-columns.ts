/**
 * Short words such as NO and SI may be booleans or codes. Their column is read as strings, which
 * loses nothing, unless the expression may compute with its values.
 */

import { show } from "../../base/wording/show.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import type { Shape } from "./shapes.ts";

/** These methods do not compute with the values that their arguments pick. */
export const COPIES = ["map", "select", "groupBy", "sortBy", "distinct"];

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
  readonly #joined: PeekedColumn[] = [];

  use(...shapes: Shape[]): void {
    for (const column of codesIn(shapes)) this.#used.add(column);
  }

  /** The keys of a join must keep equal types. */
  join(left: Shape, right: Shape): void {
    if (left && right && "items" in left && "items" in right) {
      for (const [index, item] of left.items.entries()) this.join(item, right.items[index]);
    } else if ([left, right].every((it) => it && "kind" in it && it.column?.possibleCode))
      this.#joined.push(...codesIn([left, right]));
    else this.use(left, right);
  }

  isUsed(column: PeekedColumn): boolean {
    const linked = this.#joined.includes(column) ? this.#joined : [column];
    return linked.some((it) => this.#used.has(it));
  }
}

export function codesIn(shapes: Iterable<Shape>): PeekedColumn[] {
  return [...shapes].flatMap((shape) => {
    if (shape === undefined) return [];
    if ("kind" in shape) return shape.column?.possibleCode ? [shape.column] : [];
    if ("record" in shape) return codesIn([shape.record, shape.key]);
    return codesIn("items" in shape ? shape.items : shape.fields.values());
  });
}

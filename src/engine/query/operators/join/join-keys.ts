/** What both kinds of join share. */

import type { Column } from "../../../../api/batch.ts";
import { Decimal } from "../../../../types/decimal.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { keyNames } from "../../physical/schema/casts.ts";
import type { FlowTask } from "../flow-task.ts";

/** In a shuffle, the order of the sides within a group. */
export const RIGHT = 0;
export const LEFT = 1;

const TYPES = ["strings", "numbers", "booleans", "dates", "arrays"];
/** The key is an empty string. */
export const EMPTY = 32;

/** The types in a key, as one bit for each of `TYPES`, and `EMPTY`. */
export function typesOfKey(key: unknown): number {
  if (typeof key === "string") return key === "" ? 1 | EMPTY : 1;
  if (typeof key === "boolean") return 4;
  if (typeof key !== "object" || key instanceof Decimal) return 2;
  return Array.isArray(key) ? key.reduce((bits, part) => bits | typesOfKey(part), 16) & ~EMPTY : 8;
}

/** Whether one of these rows has an empty string. */
export function hasEmpty(column: Column, rows: Int32Array): boolean {
  if (column.kind !== "text") return false;
  const { places, codes } = column;
  for (let i = 0; i < rows.length; i++)
    if (places[2 * (codes ? codes[rows[i]!]! : rows[i]!) + 1] === 0) return true;
  return false;
}

/** What a task has seen of a join's keys. A string never equals a number, however alike they look. */
export class KeyTypes {
  readonly sides: [left: number, right: number] = [0, 0];

  finish(task: FlowTask, join: OperatorOf<"join">): void {
    const [{ how, site }, [first, second]] = [join, keyNames(join)];
    if (this.sides[0] & this.sides[1] & EMPTY) {
      task.warn(
        site,
        `${how}() matches the records in which ${first} and ${second} are empty strings. If ` +
          'these are missing values, declare the columns as "string?", or filter them out.',
      );
    }
    const [left = 0, right = 0] = this.sides.map((bits) => bits & ~EMPTY);
    // The parts of arrays may have any types.
    const isOneType = (left & (left - 1)) === 0 || left >= 16;
    if (left === 0 || right === 0 || (left === right && isOneType)) return;
    const words = (bits: number) => TYPES.filter((_, bit) => (bits >> bit) & 1).join(" and ");
    task.warn(
      site,
      `${how}() finds no match between keys of different types: ${first} has ${words(left)}, and ${second} has ` +
        `${words(right)}. Give both the same type, as with columns: { id: "int" }.`,
    );
  }
}

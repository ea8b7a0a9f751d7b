/** Warns of join keys whose types suggest a mistake. */

import { Decimal } from "../../../../types/decimal.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { keyNames } from "../../physical/schema/casts.ts";
import type { FlowTask } from "../flow-task.ts";

const TYPES = ["strings", "numbers", "booleans", "dates", "arrays"];
/** A bit for each of `TYPES`, and one for a key that is an empty string. */
export const KEY_TYPE = {
  string: 1,
  number: 2,
  boolean: 4,
  date: 8,
  array: 16,
  empty: 32,
} as const;
export const EMPTY = KEY_TYPE.empty;

export function typesOfKey(key: unknown): number {
  if (typeof key === "string") return KEY_TYPE.string | (key === "" ? EMPTY : 0);
  if (typeof key === "boolean") return KEY_TYPE.boolean;
  if (typeof key !== "object" || key instanceof Decimal) return KEY_TYPE.number;
  if (!Array.isArray(key)) return KEY_TYPE.date;
  return key.reduce((bits, part) => bits | typesOfKey(part), KEY_TYPE.array) & ~EMPTY;
}

/**
 * What a task has seen of a join's keys. A string never equals a number, however alike they look.
 */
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

/** Refuses join keys whose types would lose matches, and warns of those that suggest a mistake. */

import { errorAt } from "../../../../api/defined-in.ts";
import { jobInvalid } from "../../../../base/error.ts";
import { Decimal, exactNumber, powerOfTen } from "../../../../types/decimal.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { keyNames } from "../../physical/schema/casts.ts";
import type { FlowTask } from "../flow-task.ts";

const TYPES = ["strings", "numbers", "booleans", "dates", "arrays"];
/** A bit for each of `TYPES`, one for an empty string, and one for a string of digits. */
export const KEY_TYPE = {
  string: 1,
  number: 2,
  boolean: 4,
  date: 8,
  array: 16,
  empty: 32,
  digits: 64,
} as const;
export const EMPTY = KEY_TYPE.empty;

const HINTS = EMPTY | KEY_TYPE.digits;

/** Without a branch, it rules out most strings by their first byte, and a UUID by its ninth. */
export function mayBeDigits(bytes: Uint8Array, start: number, length: number): boolean {
  return ((bytes[start]! ^ 48) | (bytes[start + Math.min(8, length - 1)]! ^ 48)) < 16;
}

export function areDigits(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if ((bytes[at]! - 48) >>> 0 > 9) return false;
  return end > start;
}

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

  /**
   * A task has seen all keys of the side `built` that may match, so the splits decide nothing.
   *
   * @throws SheafError `JOB_INVALID`.
   */
  finish(task: FlowTask, join: OperatorOf<"join">, built = 1): void {
    // The optimizer has added this join, with keys that it knows or that another join checks.
    if (join.calls.length === 0) return;
    const [{ method: how, site }, [first, second]] = [join.calls[0]!, keyNames(join)];
    if (this.sides[0] & this.sides[1] & EMPTY) {
      task.warn(
        site,
        `${how}() matches the records in which ${first} and ${second} are empty strings. If ` +
          'these are missing values, declare the columns as "string?", or filter them out.',
      );
    }
    const [left = 0, right = 0] = this.sides.map((bits) => bits & ~HINTS);
    // The parts of arrays may have any types.
    const isOneType = (left & (left - 1)) === 0 || left >= 16;
    if (left === 0 || right === 0 || (left === right && isOneType)) return;
    const words = (bits: number) => TYPES.filter((_, bit) => (bits >> bit) & 1).join(" and ");
    const message =
      `${how}() finds no match between keys of different types: ${first} has ${words(left)}, and ${second} has ` +
      `${words(right)}. Give both the same type, as with columns: { id: "int" }, or convert one in a key function.`;
    const [table, probes] = [this.sides[built]! & ~EMPTY, this.sides[1 - built]!];
    const losesRows =
      table === KEY_TYPE.number
        ? probes & KEY_TYPE.digits
        : table === (KEY_TYPE.string | KEY_TYPE.digits) && probes & KEY_TYPE.number;
    if (losesRows) throw errorAt(site, jobInvalid(message));
    task.warn(site, message);
  }
}

/** The number that equals a key; NaN if there is none. */
export function numberOf(key: unknown): number {
  if (typeof key === "number") return key;
  const integer = integerOf(key);
  if (integer === undefined) return key instanceof Decimal ? (exactNumber(key) ?? NaN) : NaN;
  const near = Number(integer);
  const isExact = Number.isSafeInteger(near) || (Number.isFinite(near) && BigInt(near) === integer);
  return isExact ? near : Number.NaN;
}

/** The value of a bigint, or of a decimal without a fraction. */
export function integerOf(key: unknown): bigint | undefined {
  if (!(key instanceof Decimal)) return typeof key === "bigint" ? key : undefined;
  const one = powerOfTen(key.scale);
  return key.unscaled % one === 0n ? key.unscaled / one : undefined;
}

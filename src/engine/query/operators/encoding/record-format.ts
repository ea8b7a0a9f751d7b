/**
 * The bytes of a dataset's records. Types are gone at run time, so each value begins with a tag.
 * Numbers are little-endian, and texts are WTF-8.
 *
 *     0x00 .. 0x3f   a tag of `TAG`, and what it says
 *     0x40 .. 0x7f   a whole number from 0 to 63
 *     0x80 .. 0xff   with the next byte, the number of a shape; then the values of its fields
 *
 * A *shape* is the list of an object's field names. Each encoder numbers the shapes that it meets,
 * and its owner sends them ahead of the records.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { SheafError } from "../../../../base/error.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { RECORD_DEPTH_MAX } from "../../../../base/limits.ts";
import { cut } from "../../../../base/wording/cut.ts";
import { withCommas } from "../../../../base/wording/numbers.ts";
import { show } from "../../../../base/wording/show.ts";
import { isTemporal, TEMPORAL_ADVICE } from "../../../../base/wording/temporal.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { isOfDate } from "../frozen-values.ts";

export const TAG = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  uint16: 4,
  int32: 5,
  double: 6,
  /** A length of one byte, then the text. */
  shortText: 7,
  /** A length of four bytes, then the text. */
  text: 8,
  int64: 9,
  /** Its decimal digits follow as a text. */
  bigint: 10,
  /** Its `timeValue` follows as a number. */
  date: 11,
  /** For these three, a count follows as a number, and then the values. */
  array: 12,
  map: 13,
  set: 14,
  /** An index of `BYTE_ARRAYS`, a length as a number, and the bytes. */
  bytes: 15,
  /** An object whose shape has no number: one free byte, its values, `end`, and its names. */
  object: 16,
  end: 17,
  /** An object follows, which had no prototype. */
  bare: 18,
  /** A date with `restNanos`: its time and its nanoseconds follow as numbers. */
  fineDate: 19,
  /** As `shortText` and `text`, for a text with a lone surrogate, which is no valid UTF-8. */
  shortIllFormed: 20,
  illFormed: 21,
  /** An array with properties, such as a match: an object of those follows, then the array. */
  arrayWithFields: 22,
  /** A `Decimal`: its digits follow as a bigint, and its scale as a number. */
  decimal: 23,
  /** Not a value, but many records as columns (`vectors/chunks.ts`). */
  chunk: 24,
} as const;

export const SMALL_NUMBERS = 0x40;
export const SHAPES = 0x80;

export function isNumberTag(tag: number): boolean {
  return tag >= SMALL_NUMBERS ? tag < SHAPES : tag >= TAG.uint16 && tag <= TAG.double;
}

export const BYTE_ARRAYS: readonly { readonly prototype: ArrayBufferView }[] = [
  ...[Buffer, Uint8Array, Float32Array, Float64Array, Int8Array, Int16Array, Int32Array],
  ...[Uint16Array, Uint32Array, Uint8ClampedArray, BigInt64Array, BigUint64Array],
];

export const PLAIN_BYTES: number = BYTE_ARRAYS.indexOf(Uint8Array);

/** Thrown inside an encoder for a value that is no record. `unfitRecord` then finds the place. */
export class Unfit extends Error {}

/** Whether it is an object as a literal makes it, also in another realm, such as that of Jest. */
export function isPlainObject(value: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return true;
  if (prototype === null) return !JSON.isRawJSON(value);
  return Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === "Object";
}

/**
 * The properties of an array besides its elements, if they are data. Database drivers also attach
 * methods and connections to their arrays; those stay behind, as the prototype does.
 */
export function fieldsOfArray(array: readonly unknown[]): object | undefined {
  // Unlike `Object.keys`, this makes no string for each index.
  if (Object.values(array).length === array.length && !hasHoles(array)) return undefined;
  const fields = Object.entries(array).filter(
    ([name, value]) => String(Number(name) >>> 0) !== name && !findUnfit(value, "", [array]),
  );
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

function hasHoles(array: readonly unknown[]): boolean {
  for (let i = 0; i < array.length; i++) if (array[i] === undefined && !(i in array)) return true;
  return false;
}

const ALLOWED =
  "A record is made of strings, numbers, bigints, booleans, dates, bytes, null and undefined, " +
  "arrays, plain objects, maps and sets.";

/** The error for a record that cannot be encoded. It names the field, and shows the line. */
export function unfitRecord(record: unknown, site: Site): SheafError {
  const found = findUnfit(record, "", []) ?? { path: "", why: "changed while it was read" };
  const { path, why, advice = ALLOWED } = found;
  const place = path === "" ? "it" : `its field ${cut(path.replace(/^\./, ""), 200)}`;
  const message = `Cannot pass on a record: ${place} ${why}. ${advice}`;
  return errorAt(site, new SheafError("VALUE_INVALID", message));
}

function findUnfit(
  value: unknown,
  path: string,
  around: object[],
): { readonly path: string; readonly why: string; readonly advice?: string } | undefined {
  if (typeof value === "function" || typeof value === "symbol") {
    return { path, why: `is a ${typeof value}` };
  }
  if (typeof value !== "object" || value === null) return undefined;
  if (around.includes(value)) return { path, why: "holds an object that it is a part of" };
  if (around.length >= RECORD_DEPTH_MAX) {
    return { path: "", why: `is nested more than ${withCommas(RECORD_DEPTH_MAX)} deep` };
  }
  const inner = innerValuesOf(value);
  if (inner === undefined) {
    if (value instanceof Promise)
      return { path, why: "is a Promise", advice: "For an async function, use mapAsync()." };
    if (JSON.isRawJSON(value)) return { path, why: "is raw JSON" };
    const why = `is of the class ${value.constructor?.name || "without a name"}`;
    return isTemporal(value) ? { path, why, advice: TEMPORAL_ADVICE } : { path, why };
  }
  around.push(value);
  for (const [step, each] of inner) {
    const found = findUnfit(each, path + step, around);
    if (found !== undefined) return found;
  }
  around.pop();
  return undefined;
}

/** The values in an object, each with the way to it; undefined if the object is no record. */
function innerValuesOf(value: object): [step: string, value: unknown][] | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (isOfDate(prototype) || value instanceof FineDate || value instanceof Decimal) return [];
  if (BYTE_ARRAYS.some((kind) => kind.prototype === prototype)) return [];
  if (prototype === Map.prototype) {
    return [...(value as Map<unknown, unknown>)].flatMap(([key, each]): [string, unknown][] => [
      [".keys()", key],
      [`.get(${show(key, 50)})`, each],
    ]);
  }
  if (Array.isArray(value) || prototype === Set.prototype) {
    return Array.from(value as unknown[], (each, index) => [`[${index}]`, each]);
  }
  if (!isPlainObject(value)) return undefined;
  return Object.entries(value).map(([name, each]) => [`.${name}`, each]);
}

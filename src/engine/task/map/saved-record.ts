/**
 * Remembers a record before a function gets it, so that a retry does not see what the failed try
 * has changed. The first try gets the record itself, and a retry all parts that have not changed:
 * a program may compare objects by identity.
 *
 * Only plain data is saved. Instances of classes and objects with getters may have hidden state.
 */

import { isDeepStrictEqual, types } from "node:util";
import { copyDate, FineDate } from "../../../base/fine-date.ts";

/** A part with more values is saved only for the first record that holds it. */
const SHARED_VALUES_MAX = 256;
/** This also ends a cycle. */
const DEPTH_MAX = 64;
/** To look for getters takes longer than all else, so it ends after so many objects without one. */
const CHECKED_OBJECTS = 1024;

type Fields = Record<string, unknown>;

/** Gives the record as it was when it was saved. */
export type SavedRecord = () => unknown;

/** Saves the records that one function gets in one attempt. */
export class RecordSaver {
  /** Each record may refer to the same table, which would take long to save again and again. */
  readonly #large = new WeakSet<object>();
  readonly #isNeeded: boolean;
  #checksLeft = CHECKED_OBJECTS;

  /** It is needed only if a function may change its record, and be called again. */
  constructor(isNeeded: boolean) {
    this.#isNeeded = isNeeded;
  }

  save(record: unknown): SavedRecord {
    if (!this.#isNeeded || !isObject(record)) return () => record;
    const parts: object[] = [];
    this.#add(record, parts, 0);
    return () => restored(parts).get(record) ?? record;
  }

  /** Appends each part and its shallow copy. Returns the number of values that it has saved. */
  #add(part: object, to: object[], depth: number): number {
    if (depth > 0 && (depth > DEPTH_MAX || this.#large.has(part))) return 0;
    const hasFields = isPlain(part);
    const copy = hasFields ? this.#fieldsOf(part) : shallowCopy(part);
    if (copy === undefined) return 0;
    to.push(part, copy);
    let count = ArrayBuffer.isView(copy) ? copy.byteLength >> 3 : 0;
    if (hasFields)
      for (const name in copy) count += this.#addValue((copy as Fields)[name], to, depth);
    else for (const value of valuesOf(copy)) count += this.#addValue(value, to, depth);
    if (count > SHARED_VALUES_MAX && depth > 0) this.#large.add(part);
    return count;
  }

  #addValue(value: unknown, to: object[], depth: number): number {
    return isObject(value) ? 1 + this.#add(value, to, depth + 1) : 1;
  }

  #fieldsOf(part: object): object | undefined {
    try {
      if (this.#checksLeft-- <= 0 || !hasGetter(part)) return { ...part };
    } catch {
      // A getter has thrown, which the function may never call.
    }
    this.#checksLeft = Number.POSITIVE_INFINITY;
    return undefined;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isPlain(part: object): boolean {
  if (part.constructor === Object) return true;
  if (Array.isArray(part)) return false;
  return (Object.getPrototypeOf(part) ?? Object.prototype) === Object.prototype;
}

function hasGetter(part: object): boolean {
  return Object.keys(part).some((name) => Object.getOwnPropertyDescriptor(part, name)!.get);
}

/** Of a list, a date, a map, a set or bytes. */
function shallowCopy(part: object): object | undefined {
  switch (part.constructor) {
    case Array:
      return (part as unknown[]).slice();
    case Date:
    case FineDate:
      return copyDate(part as Date);
    case Map:
      return new Map(part as Map<unknown, unknown>);
    case Set:
      return new Set(part as Set<unknown>);
    default:
      // The `slice` of a Buffer shares its bytes.
      return types.isTypedArray(part) ? Uint8Array.prototype.slice.call(part) : undefined;
  }
}

/** A new object like `part`, with the contents of its shallow copy. */
function earlierOf(part: object, copy: object): object {
  const earlier = shallowCopy(copy) ?? { ...copy };
  // The result of a pattern has fields too.
  if (Array.isArray(part))
    for (const [name, value] of Object.entries(part))
      if (!/^\d+$/.test(name)) (earlier as Fields)[name] = value;
  return Object.setPrototypeOf(earlier, Object.getPrototypeOf(part));
}

/** The keys of maps and sets keep their identity. */
function valuesOf(part: object): readonly unknown[] {
  if (Array.isArray(part)) return part;
  if (ArrayBuffer.isView(part) || part instanceof Date) return [];
  return part instanceof Map ? [...part.values()] : Object.values(part);
}

/** What takes the place of each part that has changed, or holds one that has. */
function restored(parts: readonly object[]): Map<unknown, object> {
  const [innerFirst, copies] = [new Map<object, object>(), new Map<unknown, object>()];
  for (let at = parts.length - 2; at >= 0; at -= 2)
    innerFirst.set(parts[at]!, earlierOf(parts[at]!, parts[at + 1]!));
  for (const [part, old] of innerFirst) if (!isDeepStrictEqual(part, old)) copies.set(part, old);
  for (let size = 0; size < copies.size; ) {
    size = copies.size;
    for (const [part, old] of innerFirst)
      if (valuesOf(old).some((it) => copies.has(it))) copies.set(part, old);
  }
  for (const copy of copies.values()) {
    if (copy instanceof Map)
      for (const [key, value] of copy) copy.set(key, copies.get(value) ?? value);
    else if (!ArrayBuffer.isView(copy))
      for (const [name, value] of Object.entries(copy))
        if (copies.has(value)) (copy as Fields)[name] = copies.get(value);
  }
  return copies;
}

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
const DEPTH_MAX = 256;

type Fields = Record<string, unknown>;

/** Gives the record as it was when it was saved. */
export type SavedRecord = () => unknown;

/** Saves the records that one function gets in one attempt. */
export class RecordSaver {
  /** Each record may refer to the same table, which would take long to save again and again. */
  readonly #large = new WeakSet<object>();
  readonly #isNeeded: boolean;
  /** The parts that hold the current one. */
  readonly #path: object[] = [];
  #mayHaveGetters = true;

  /** It is needed only if a function may change its record, and be called again. */
  constructor(isNeeded: boolean) {
    this.#isNeeded = isNeeded;
  }

  /** The rows of a batch have no getters, which spares a search of each object. */
  save(record: unknown, mayHaveGetters = true): SavedRecord {
    if (!this.#isNeeded || !isObject(record)) return () => record;
    const parts: object[] = [];
    this.#mayHaveGetters = mayHaveGetters;
    this.#add(record, parts);
    return () => restored(parts).get(record) ?? record;
  }

  /** Appends each part and its shallow copy. Returns the number of values that it has saved. */
  #add(part: object, to: object[]): number {
    const hasFields = isPlain(part);
    if (hasFields && this.#mayHaveGetters && hasGetter(part)) return 0;
    const copy = hasFields ? { ...part } : shallowCopy(part);
    if (copy === undefined) return 0;
    to.push(part, copy);
    if (ArrayBuffer.isView(copy)) return copy.byteLength >> 3;
    if (copy instanceof Set) return copy.size;
    let count = 0;
    this.#path.push(part);
    if (hasFields) for (const name in copy) count += this.#addValue((copy as Fields)[name], to);
    else for (const value of valuesOf(copy)) count += this.#addValue(value, to);
    this.#path.pop();
    return count;
  }

  #addValue(value: unknown, to: object[]): number {
    if (!isObject(value) || this.#large.has(value)) return 1;
    if (this.#path.length > DEPTH_MAX || this.#path.includes(value)) return 1;
    const count = this.#add(value, to);
    if (count > SHARED_VALUES_MAX) this.#large.add(value);
    return 1 + count;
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

/** It is faster than `Object.getOwnPropertyDescriptor`. */
const getterOf: (name: string) => unknown = Reflect.get(Object.prototype, "__lookupGetter__");

function hasGetter(part: object): boolean {
  for (const name in part) if (getterOf.call(part, name)) return true;
  return false;
}

/** Whether a loop over its indices would mostly find holes. */
function isSparse(list: readonly unknown[]): boolean {
  return list.length > SHARED_VALUES_MAX && !(list.length >> 1 in list);
}

/** Of a list, a date, a map, a set or bytes. */
function shallowCopy(part: object): object | undefined {
  switch (part.constructor) {
    case Array: {
      const list = part as unknown[];
      return isSparse(list) ? Object.assign([], list, { length: list.length }) : list.slice();
    }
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
  if (Array.isArray(part) && !isSparse(part)) return part;
  if (ArrayBuffer.isView(part) || part instanceof Date) return [];
  return part instanceof Map ? [...part.values()] : Object.values(part);
}

/** What takes the place of each part that has changed, or holds one that has. */
function restored(parts: readonly object[]): Map<unknown, object> {
  const [innerFirst, copies] = [new Map<object, object>(), new Map<unknown, object>()];
  for (let at = parts.length - 2; at >= 0; at -= 2)
    innerFirst.set(parts[at]!, earlierOf(parts[at]!, parts[at + 1]!));
  for (const [part, old] of innerFirst) if (!isDeepStrictEqual(part, old)) copies.set(part, old);
  for (let size = 0; size < copies.size;) {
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

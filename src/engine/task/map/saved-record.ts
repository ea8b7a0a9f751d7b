/**
 * Remembers a record before a function gets it, so that a retry or another branch does not see what
 * it has changed. The function gets the record itself, and the next one all parts that have not
 * changed: a program may compare objects by identity.
 *
 * Only plain data is saved. Instances of classes and objects with getters may have hidden state.
 */

import { isDeepStrictEqual, types } from "node:util";
import { EACH_ITEM, type LookedAt } from "../../../api/batch.ts";
import { copyDate, FineDate } from "../../../base/fine-date.ts";

const SHARED_VALUES_MAX = 256;
const BRANCH_VALUES_MAX = 16;
const DEPTH_MAX = 256;

type Fields = Record<string, unknown>;

/** Gives the record as it was when it was saved. */
export type SavedRecord = () => unknown;

/** Branches share what several records hold in any case, so it is not worth saving it often. */
export function saverOfBranch(): RecordSaver {
  return new RecordSaver(true, BRANCH_VALUES_MAX);
}

/** Saves the records that one function gets in one attempt. */
export class RecordSaver {
  /** Each record may refer to the same table, which would take long to save again and again. */
  readonly #large = new WeakSet<object>();
  readonly #isNeeded: boolean;
  readonly #sharedValuesMax: number;
  /** The parts that hold the current one. */
  readonly #path: object[] = [];
  #mayHaveGetters = true;
  #hasCycle = false;

  /**
   * It is needed only if a function may change its record, and that is read again. A part with more
   * values than `sharedValuesMax` is saved only for the first record that holds it.
   */
  constructor(isNeeded: boolean, sharedValuesMax: number = SHARED_VALUES_MAX) {
    this.#sharedValuesMax = sharedValuesMax;
    this.#isNeeded = isNeeded;
  }

  /** The rows of a batch have no getters, which spares a search of each object. */
  save(record: unknown, mayHaveGetters = true): SavedRecord {
    if (!this.#isNeeded || !isObject(record)) return () => record;
    const parts: object[] = [];
    this.#mayHaveGetters = mayHaveGetters;
    this.#hasCycle = false;
    this.#add(record, parts);
    const hasCycle = this.#hasCycle;
    return () => {
      const last = lastChanged(parts);
      if (last < 0) return record;
      return last === 0 && !hasCycle
        ? earlierOf(record, parts[1]!)
        : (restored(parts).get(record) ?? record);
    };
  }

  /** Appends each part and its shallow copy. Returns the number of values that it has saved. */
  #add(part: object, to: object[]): number {
    const isRecord = isPlain(part);
    if (isRecord && this.#mayHaveGetters && hasGetter(part)) return 0;
    const copy = isRecord ? { ...part } : shallowCopy(part);
    if (copy === undefined) return 0;
    to.push(part, copy);
    if (ArrayBuffer.isView(copy)) return copy.byteLength >> 3;
    if (copy instanceof Set) return copy.size;
    let count = 0;
    this.#path.push(part);
    if (isRecord) for (const name in copy) count += this.#addValue((copy as Fields)[name], to);
    else for (const value of valuesOf(copy)) count += this.#addValue(value, to);
    this.#path.pop();
    return count;
  }

  #addValue(value: unknown, to: object[]): number {
    if (!isObject(value) || this.#large.has(value)) return 1;
    const isAround = this.#path.includes(value);
    this.#hasCycle ||= isAround;
    if (isAround || this.#path.length > DEPTH_MAX) return 1;
    const count = this.#add(value, to);
    if (count > this.#sharedValuesMax) this.#large.add(value);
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

/** Whether a function with this use of a value may get an object, and so change it. */
export function reachesObject(value: unknown, use: LookedAt | string): boolean {
  if (!isObject(value)) return typeof value === "function";
  if (typeof use === "string") return use === "kept";
  if (!isPlain(value) && !Array.isArray(value)) return true;
  for (const [name, inner] of use) {
    const isKnown = name !== EACH_ITEM && !getterOf.call(value, name);
    if (!isKnown || reachesObject((value as Fields)[name], inner)) return true;
  }
  return false;
}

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

/** The index of the last part that differs from its shallow copy; negative if none does. */
function lastChanged(parts: readonly object[]): number {
  let at = parts.length - 2;
  while (at >= 0 && isLike(parts[at]!, parts[at + 1]!)) at -= 2;
  return at;
}

function isLike(part: object, copy: object): boolean {
  if (Array.isArray(copy) && !isSparse(copy)) return hasItems(part as unknown[], copy);
  if (copy instanceof Date) return Object.is(copy.getTime(), (part as Date).getTime());
  if (isPlain(copy)) return hasFields(part as Fields, copy as Fields);
  return isDeepStrictEqual(part, earlierOf(part, copy));
}

function hasItems(list: readonly unknown[], items: readonly unknown[]): boolean {
  if (list.length !== items.length) return false;
  for (let i = 0; i < items.length; i++) if (!Object.is(list[i], items[i])) return false;
  return true;
}

function hasFields(part: Fields, fields: Fields): boolean {
  const [names, earlier] = [Object.keys(part), Object.keys(fields)];
  if (names.length !== earlier.length) return false;
  for (let i = 0; i < names.length; i++)
    if (names[i] !== earlier[i] || !Object.is(part[names[i]!], fields[names[i]!])) return false;
  return true;
}

/** What takes the place of each part that has changed, or holds one that has. */
function restored(parts: readonly object[]): Map<unknown, object> {
  const copies = new Map<unknown, object>();
  const isCopied = (it: unknown) => isObject(it) && copies.has(it);
  for (let size = -1; size < copies.size;) {
    size = copies.size;
    for (let at = parts.length - 2; at >= 0; at -= 2) {
      const [part, copy] = [parts[at]!, parts[at + 1]!];
      if (copies.has(part) || (isLike(part, copy) && !valuesOf(copy).some(isCopied))) continue;
      copies.set(part, earlierOf(part, copy));
    }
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

/**
 * Keeps functions from changing the values of a side, which all rows and all tasks of a thread get.
 * `Object.freeze` does not stop the methods of a date, a map or a set, so they get others.
 */

import { FineDate } from "../../../base/fine-date.ts";

export const COPY_FIRST =
  "The values of a side are frozen, because all rows get the same ones. Change a copy: " +
  "new Date(date), [...list], { ...record }, new Map(map) or structuredClone(value).";

function refusals(kind: string, names: readonly string[]): PropertyDescriptorMap {
  const refusal = (name: string) => () => {
    throw new TypeError(`Cannot call ${name}() on this ${kind}. ${COPY_FIRST}`);
  };
  return Object.fromEntries(names.map((name) => [name, { value: refusal(name) }]));
}

const SETTERS = Object.getOwnPropertyNames(Date.prototype).filter((name) => /^set/.test(name));
const OF_DATE = refusals("Date", SETTERS);
const OF_MAP = refusals("Map", ["set", "getOrInsert", "getOrInsertComputed", "delete", "clear"]);
const OF_SET = refusals("Set", ["add", "delete", "clear"]);
const OF_LIST = refusals(
  "list",
  "push pop shift unshift splice sort reverse fill copyWithin".split(" "),
);

/** V8 searches a frozen list twenty times as slowly, so one of this length stays open. */
const OPEN_LENGTH_MIN = 16;

/** Dates get a prototype, since 16 properties of their own would take 10 µs for each. */
const FROZEN_DATE: object = Object.create(Date.prototype, OF_DATE);
const FROZEN_FINE_DATE: object = Object.create(FineDate.prototype, OF_DATE);

/** Whether objects with this prototype are dates that hold nothing but their time. */
export function isOfDate(prototype: unknown): boolean {
  return prototype === Date.prototype || prototype === FROZEN_DATE;
}

/** What `freezeAll` has left open, so that a change can be found afterwards. */
export class OpenValues {
  readonly #numbers: ArrayLike<unknown>[] = [];
  #checksum = 0;
  readonly #lists: (readonly [list: readonly unknown[], copy: readonly unknown[]])[] = [];

  addNumbers(list: ArrayLike<unknown>): void {
    this.#numbers.push(list);
    this.#checksum = checksumOf(this.#checksum, list);
  }

  addList(list: readonly unknown[]): void {
    this.#lists.push([list, snapshotOf(list)]);
  }

  get areChanged(): boolean {
    const differ = (list: readonly unknown[], copy: readonly unknown[]) =>
      list.length !== copy.length || copy.some((it, at) => !Object.is(it, list[at]));
    return (
      this.#numbers.reduce(checksumOf, 0) !== this.#checksum ||
      this.#lists.some(([list, copy]) => differ(snapshotOf(list), copy))
    );
  }
}

/**
 * Freezes a decoded value and all that it holds. Bytes cannot be frozen, and V8 reads a frozen list
 * of numbers six times as slowly. These are added to `open`, and so are long lists.
 */
export function freezeAll<V>(value: V, open: OpenValues): V {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    if (value.length > 0 && value.every((each) => typeof each === "number")) {
      open.addNumbers(value);
      return value;
    }
    for (const each of Object.values(value)) freezeAll(each, open);
    return freezeList(value, open);
  } else if (value instanceof Date) {
    Object.setPrototypeOf(value, value instanceof FineDate ? FROZEN_FINE_DATE : FROZEN_DATE);
  } else if (value instanceof Map || value instanceof Set) {
    for (const [key, each] of value.entries()) {
      if (value instanceof Map) freezeAll(key, open);
      freezeAll(each, open);
    }
    return freezeEntries(value);
  } else if (ArrayBuffer.isView(value)) {
    // Each has a buffer of its own.
    const { buffer } = value;
    open.addNumbers(buffer.byteLength % 4 === 0 ? new Int32Array(buffer) : new Uint8Array(buffer));
    return value;
  } else for (const name in value) freezeAll(value[name], open);
  return Object.freeze(value);
}

/** Its items, its other properties and its length. */
function snapshotOf(list: readonly unknown[]): unknown[] {
  const all: unknown[] = Object.values(list);
  all.push(list.length);
  return all;
}

/** Freezes a list, but not what it holds. */
export function freezeList<V extends readonly unknown[]>(list: V, open: OpenValues): V {
  if (list.length < OPEN_LENGTH_MIN) return Object.freeze(list);
  open.addList(list);
  return Object.defineProperties(list, OF_LIST);
}

/** Freezes a map or a set, but not what it holds. */
export function freezeEntries<V extends Map<unknown, unknown> | Set<unknown>>(value: V): V {
  return Object.freeze(Object.defineProperties(value, value instanceof Map ? OF_MAP : OF_SET));
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

function checksumOf(before: number, list: ArrayLike<unknown>): number {
  let sum = before;
  for (let i = 0; i < list.length; i++) {
    const item = list[i];
    double[0] = typeof item === "number" ? item : Number.NaN;
    sum = mixed(mixed(sum, halves[0]!), halves[1]!);
  }
  return mixed(sum, list.length);
}

function mixed(sum: number, word: number): number {
  const product = Math.imul(sum ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

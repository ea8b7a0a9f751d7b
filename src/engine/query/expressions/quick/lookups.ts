/**
 * Finds strings in a constant `Set`, `Map`, list or object without V8's tables (see `sets.ts`).
 *
 * What always holds: all code that asks one constant shares its tables, and they are made again if
 * its contents differ, as they may in a program's next run.
 */

import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { contentsOf } from "../../../../base/contents.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { isObject } from "../expression.ts";
import { StringTable } from "./sets.ts";

/** Each use in a function compares all keys once, so a larger constant is left to V8. */
const KEYS_MAX = 2 ** 20;

/** The keys of a constant, what it gives for each, and how it is asked for any other value. */
interface Entries {
  readonly keys: readonly unknown[];
  /** Undefined if it gives whether it has the key. */
  readonly values?: readonly unknown[];
  readonly ask: (key: unknown) => unknown;
}

export class Lookup {
  readonly #entries: Entries;
  #ofString: ((receiver: unknown, key: unknown) => unknown) | undefined;
  #ofBytes: ((bytes: Uint8Array, start: number, length: number) => unknown) | undefined;

  constructor(entries: Entries) {
    this.#entries = entries;
  }

  hasEntries({ keys, values = [] }: Entries): boolean {
    return areSame(keys, this.#entries.keys) && areSame(values, this.#entries.values ?? []);
  }

  /** The method, with its receiver first. */
  get ofString(): (receiver: unknown, key: unknown) => unknown {
    noteFastPath("hashed strings", 1);
    if (this.#ofString !== undefined) return this.#ofString;
    const [[strings, results], { ask }] = [this.#strings(), this.#entries];
    const table = new StringTable(strings.length);
    const hasAll = table.addAll(strings);
    this.#ofString = (_, key) =>
      hasAll && typeof key === "string" ? results[table.placeOf(key)] : ask(key);
    return this.#ofString;
  }

  /** The same for the UTF-8 bytes of a text. A length of -1 stands for `undefined`. */
  get ofBytes(): (bytes: Uint8Array, start: number, length: number) => unknown {
    noteFastPath("looked-up bytes", 1);
    if (this.#ofBytes !== undefined) return this.#ofBytes;
    const [[strings, results], ofMissing] = [this.#strings(), this.#entries.ask(undefined)];
    const [table, text] = [new KeyTable(), new ByteWriter()];
    for (const key of strings) {
      text.position = 0;
      writeWtf8(text, key);
      table.add(text.bytes, text.position);
    }
    this.#ofBytes = (bytes, start, length) =>
      length < 0 ? ofMissing : results[table.find(bytes, start, start + length) + 1];
    return this.#ofBytes;
  }

  /** The keys that are strings; and the results, that of any other string first. */
  #strings(): [string[], unknown[]] {
    const { keys, values } = this.#entries;
    const strings = keys.filter((key) => typeof key === "string");
    const found = values?.filter((_, at) => typeof keys[at] === "string");
    return [strings, found ? [undefined, ...found] : [false, ...strings.map(() => true)]];
  }
}

/** For each constant, by the name of the method. */
const lookups = new WeakMap<object, Map<string, Lookup>>();

/** `name` is that of a method, or "[]". Undefined unless it asks plain data with a string key. */
export function lookupOf(name: string, constant: unknown): Lookup | undefined {
  if (!isObject(constant) || !/^(has|get|includes|\[])$/.test(name)) return undefined;
  const entries = contentsOf(constant) && entriesOf(name, constant);
  if (!entries?.keys.some((key) => typeof key === "string") || entries.keys.length > KEYS_MAX)
    return undefined;
  const known = lookups.getOrInsert(constant, new Map());
  if (!known.get(name)?.hasEntries(entries)) known.set(name, new Lookup(entries));
  return known.get(name);
}

function entriesOf(name: string, of: object): Entries | undefined {
  if (of instanceof Map && name === "get")
    return { keys: [...of.keys()], values: [...of.values()], ask: (key) => of.get(key) };
  if ((of instanceof Map || of instanceof Set) && name === "has")
    return { keys: [...of.keys()], ask: (key) => of.has(key) };
  if (Array.isArray(of)) return name === "includes" ? entriesOf("has", new Set(of)) : undefined;
  if (name !== "[]" || Object.getPrototypeOf(of) !== Object.prototype) return undefined;
  // A key such as "constructor" gives what the prototype has, where no getter may run.
  const inherited = Object.entries(Object.getOwnPropertyDescriptors(Object.prototype));
  if (inherited.some(([key, { get }]) => get !== undefined && key !== "__proto__")) return;
  const keys = [...new Set([...Object.keys(of), ...inherited.map(([key]) => key)])];
  const ask = (key: unknown): unknown => Reflect.get(of, key as string);
  return { keys, values: keys.map(ask), ask };
}

function areSame(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((it, at) => Object.is(it, other[at]));
}

/** Tells which values survive V8's serialization unchanged, and so can travel as bytes. */

import { types } from "node:util";
import { withCommas } from "../../base/wording/numbers.ts";
import { NotCopyable } from "./module-writer.ts";
import { isObject } from "./platform.ts";

/** The values directly inside a built-in container; undefined for any other object. */
export function contentsOf(value: object): readonly unknown[] | undefined {
  if (types.isProxy(value)) return undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (types.isTypedArray(value)) {
    const isBuiltIn =
      prototype === Buffer.prototype ||
      prototype === Reflect.get(globalThis, value[Symbol.toStringTag]).prototype;
    return isBuiltIn && !types.isSharedArrayBuffer(value.buffer) ? [] : undefined;
  }
  const isList = Array.isArray(value) && prototype === Array.prototype;
  const keys = Reflect.ownKeys(value);
  if (isList && keys.length === value.length + 1) return value;
  if (isList || (prototype === Object.prototype && !Array.isArray(value))) {
    const fields = keys
      .filter((key) => !isList || key !== "length")
      .map((key) => (typeof key === "string" ? Object.getOwnPropertyDescriptor(value, key)! : {}));
    const arePlain = fields.every((field) => field.enumerable && "value" in field);
    return arePlain ? fields.map((field): unknown => field.value) : undefined;
  }
  if (keys.length > 0) return undefined;
  if (types.isMap(value) && prototype === Map.prototype)
    return [...value.keys(), ...value.values()];
  if (types.isSet(value) && prototype === Set.prototype) return [...value];
  return types.isDate(value) && prototype === Date.prototype ? [] : undefined;
}

export class PlainData {
  readonly #verdicts = new Map<object, boolean>();
  readonly #objectsMax: number;
  readonly #isSpecial: (value: object) => boolean;

  /** `isSpecial` picks objects that only look like data. */
  constructor(isSpecial: (value: object) => boolean, objectsMax: number) {
    this.#objectsMax = objectsMax;
    this.#isSpecial = isSpecial;
  }

  /** All objects that were looked at. */
  get objects(): Iterable<object> {
    return this.#verdicts.keys();
  }

  /** False for a value on a cycle. */
  includes(value: unknown): boolean {
    if (!isObject(value)) return typeof value !== "symbol";
    let verdict = this.#verdicts.get(value);
    if (verdict !== undefined) return verdict;
    if (this.#verdicts.set(value, false).size > this.#objectsMax)
      throw new NotCopyable(`it holds more than ${withCommas(this.#objectsMax)} objects`);
    const contents = this.#isSpecial(value) ? undefined : contentsOf(value);
    verdict = contents?.every((each) => this.includes(each)) ?? false;
    this.#verdicts.set(value, verdict);
    return verdict;
  }
}

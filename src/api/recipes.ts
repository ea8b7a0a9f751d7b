/** How each part of a job was built: what `record-calls.ts` notes, and `engine/live/` reads. */

import { oneInProcess } from "../base/one-in-process.ts";

/** The call of the public API that has returned an object. */
export interface Recipe {
  /** The object whose method was called; undefined for an export of `sheaf`. */
  readonly owner: object | undefined;
  readonly name: string;
  /** Values, `Literal`s and `Callback`s. */
  readonly args: readonly unknown[];
  /** The fields of the result at that time. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Marks the classes below, which each copy of Sheaf in a process has for itself. */
const ARGUMENT: unique symbol = Symbol.for("sheaf: a recorded argument");

/** A list or an object of options, with the contents that it had during the call. */
export class Literal {
  readonly original: object;
  /** Undefined for a list. */
  readonly keys: readonly string[] | undefined;
  readonly values: readonly unknown[];

  constructor(original: object, values: readonly unknown[]) {
    Reflect.set(this, ARGUMENT, "literal");
    this.original = original;
    this.keys = Array.isArray(original) ? undefined : Object.keys(original);
    this.values = values;
  }

  static is(value: unknown): value is Literal {
    return Object(value)[ARGUMENT] === "literal";
  }
}

/** A function that the call has run once, such as a round of `repeat`. */
export class Callback {
  readonly parameters: readonly object[];
  readonly result: unknown;

  constructor(parameters: readonly object[], result: unknown) {
    Reflect.set(this, ARGUMENT, "callback");
    this.parameters = parameters;
    this.result = result;
  }

  static is(value: unknown): value is Callback {
    return Object(value)[ARGUMENT] === "callback";
  }
}

export const recipes: WeakMap<object, Recipe> = oneInProcess("recipes", () => new WeakMap());
export const exportNames: WeakMap<object, string> = oneInProcess("exports", () => new WeakMap());

/** Whether an array or object literal could have made the value, and Sheaf has not. */
export function isLiteral(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  if (recipes.has(value) || exportNames.has(value)) return false;
  if (Array.isArray(value)) return true;
  if (Object.getPrototypeOf(value) !== Object.prototype || "~standard" in value) return false;
  return Reflect.ownKeys(value).every((key) => {
    const field = Object.getOwnPropertyDescriptor(value, key)!;
    return typeof key === "string" && field.enumerable && "value" in field;
  });
}

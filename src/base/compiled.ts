/**
 * Makes functions from generated code. V8 then sees fixed names and a single callee, where a shared
 * function would see many. Users' names may appear in such code only as string literals.
 */

const FUNCTIONS_MAX = 256;
/**
 * Caches generated functions by their source. V8 optimizes a loop for the function that it calls.
 * If each split had a new function, V8 would optimize the loop again for each split.
 */
const functions = new Map<string, unknown>();

/** Undefined if Node forbids generated code. The caller then uses a plain function. */
export function compiled<T>(parameters: readonly string[], code: string): T | undefined {
  const key = `${parameters.join()} ${code}`;
  if (!functions.has(key)) {
    if (functions.size === FUNCTIONS_MAX) functions.clear();
    try {
      functions.set(key, new Function(...parameters, code));
    } catch {
      // Node was started with --disallow-code-generation-from-strings.
    }
  }
  return functions.get(key) as T | undefined;
}

/**
 * A copy of `f` for each key. V8 then notes for each what it calls, and inlines that. `f` may use
 * nothing but its parameters and global names.
 */
export function ownCopy<F extends (...given: never[]) => unknown>(key: string | number, f: F): F {
  return compiled<() => F>([], `"use strict"; // ${key}\nreturn ${f};`)?.() ?? f;
}

/**
 * The one copy that V8 keeps of a property's name. Such strings are compared by their addresses,
 * and unlike a slice, one does not keep its whole source in memory.
 */
export function interned(text: string): string {
  return Object.keys({ __proto__: null, [text]: 0 })[0]!;
}

/**
 * The code of a property's key. An index is a number: with `text["0"]`, V8's inline cache misses
 * each time, and it never optimizes the function.
 */
export function keyCode(name: string): string {
  return /^(0|[1-9]\d{0,8})$/.test(name) ? name : JSON.stringify(name);
}

/** A run reads its options after the call, when the caller may have changed them for the next. */

import type { RunOptions } from "./options.ts";

/** The options, the named inputs, and the paths of each. */
const DEPTH = 3;

/** A copy with the current directory. Anything but a plain object is left for the checks. */
export function asOfNow<Options extends Pick<RunOptions, "cwd" | "signal">>(
  given: Options | undefined,
): Options {
  if (given !== undefined && !isPlain(given)) return given;
  const cwd = given?.cwd ?? process.cwd();
  return { ...copyOf(given, DEPTH), signal: given?.signal, cwd } as Options;
}

function copyOf<T>(value: T, depth: number): T {
  if (depth > 0 && Array.isArray(value)) return value.map((it) => copyOf(it, depth - 1)) as T;
  if (depth === 0 || !isPlain(value)) return value;
  const entries = Object.entries(value as object);
  return Object.fromEntries(entries.map(([name, it]) => [name, copyOf(it, depth - 1)])) as T;
}

function isPlain(value: unknown): boolean {
  return value != null && Object.getPrototypeOf(value) === Object.prototype;
}

/**
 * Finds where a function of a job is defined, for errors about its return value. When its return
 * value is checked, the call is no longer on the stack. So this code gets the function's source
 * text from V8, and searches the bundle for it.
 */

import type { JobBundle } from "./job-bundle.ts";
import { sourcesOf } from "./source-map.ts";
import type { UserFrame } from "./stack-frames.ts";

/** Any function of a job. */
export type JobFunction = (...args: never[]) => unknown;

/**
 * The definition as a stack frame. Undefined for a function of Sheaf, and if several functions have
 * the same name and text.
 */
export function definitionFrame(fn: JobFunction, bundle: JobBundle): UserFrame | undefined {
  const { code } = bundle;
  const text = Function.prototype.toString.call(fn);
  const prefix = [`${fn.name}: `, `${fn.name} = `].find((name) => code.includes(name + text)) ?? "";
  const start = code.indexOf(prefix + text);
  if (start === -1 || code.lastIndexOf(prefix + text) !== start) return undefined;
  const before = code.slice(0, start + prefix.length);
  const lineStart = before.lastIndexOf("\n") + 1;
  const sources = sourcesOf(bundle);
  const location = sources.locate(before.split("\n").length, before.length - lineStart + 1);
  return location && { name: fn.name, location, own: sources.isOwn(location.file) };
}

/** Lets a job tell the cache what a function depends on, where Sheaf cannot see that. */

import { jobInvalid } from "../base/error.ts";
import { oneInProcess } from "../base/one-in-process.ts";
import { noteUsedPaths } from "../base/used-paths.ts";
import { show } from "../base/wording/show.ts";
import { checkArity } from "./arity.ts";
import { checkNames } from "./format-options.ts";

/** What `dependsOn()` names. */
export interface Dependencies {
  /** Files and folders that the function opens. A relative path begins at the run's folder. */
  readonly files?: readonly string[];
  /** Any value that changes when the function's results may, such as a day or a model's name. */
  readonly version?: unknown;
}

const named = oneInProcess("what functions depend on", () => new WeakMap<object, Dependencies[]>());

/** They hear of each call, because a function may be hidden in a package's object. */
export const dependencyListeners: Set<(on: Dependencies) => void> = oneInProcess(
  "listeners of dependsOn",
  () => new Set(),
);

/**
 * Declares what a function depends on besides its code and its arguments, and returns the function.
 * If one of these changes, a run with a cache recomputes the steps that can reach the function.
 * With a `version`, these steps are cached even if they read the clock or ask a server.
 * Wrap the helper that reads, wherever the steps call it. Without a cache it has no effect.
 *
 * @throws SheafError `JOB_INVALID` for invalid arguments.
 * @example
 * ```ts
 * import { dependsOn, from, text } from "sheaf";
 *
 * // The function reads the clock, so its results hold for a day.
 * const today = new Date().toISOString().slice(0, 10);
 * const daysSince = dependsOn({ version: today }, (day: string) => {
 *   return Math.floor((Date.now() - Date.parse(day)) / 86_400_000);
 * });
 *
 * export default from(text()).map((day) => ({ day, days: daysSince(day) }));
 * ```
 */
export function dependsOn<F extends (...values: never[]) => unknown>(on: Dependencies, f: F): F {
  checkArity("dependsOn()", arguments, 2);
  if (typeof on !== "object" || on === null || typeof f !== "function") {
    throw jobInvalid('dependsOn() takes options and a function: dependsOn({ files: ["a"] }, f).');
  }
  checkNames("dependsOn()", on, ["files", "version"]);
  const { files = [] } = on;
  if (!Array.isArray(files) || files.some((path) => typeof path !== "string")) {
    throw jobInvalid(`"files" of dependsOn() takes a list of paths, not ${show(files)}.`);
  }
  noteUsedPaths("opened", () => files);
  for (const listener of dependencyListeners) listener(on);
  named.set(f, [...dependenciesOf(f), on]);
  return f;
}

export function dependenciesOf(f: object): readonly Dependencies[] {
  return named.get(f) ?? [];
}

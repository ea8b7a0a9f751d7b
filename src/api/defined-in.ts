/**
 * Remembers which file defined a job or a pipeline. Messages show that place, and `sheaf run`
 * finds by it the job that a program runs.
 */

import { oneInProcess } from "../base/one-in-process.ts";

/**
 * The number of stack frames to record: the call of `defineJob` or `pipeline`, and the user's
 * functions around it.
 */
const FRAMES_MAX = 10;

interface Definition {
  readonly file: string | undefined;
  /** How many jobs and pipelines the file had defined before. */
  readonly index: number;
  /** V8 formats `stack` only when it is read. */
  readonly trace: { readonly stack?: string };
}

const definitions = oneInProcess("where jobs are defined", () => new WeakMap<object, Definition>());
const counts = new Map<string | undefined, number>();

type Definer = (...of: never[]) => unknown;
let wrapper: Definer | undefined;

/** Runs `call`. What it defines is attributed to the caller of `outer`, if that is given. */
export function calledThrough<T>(outer: Definer | undefined, call: () => T): T {
  const before = wrapper;
  wrapper = outer;
  try {
    return call();
  } finally {
    wrapper = before;
  }
}

/**
 * Records the file that called `definer` to create `definition`. It returns nothing, so that its
 * call is never a tail call: Bun would then drop `definer` from the stack.
 */
export function rememberDefinition(definition: object, definer: Definer): void {
  const limit = Error.stackTraceLimit;
  try {
    Error.stackTraceLimit = FRAMES_MAX;
    const file = callerOf(wrapper ?? definer);
    const index = counts.get(file) ?? 0;
    counts.set(file, index + 1);
    definitions.set(definition, { file, index, trace: traceTo(wrapper ?? definer) });
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/** Records that `definition` was made by the same call as `site`. */
export function sameDefinition(definition: object, site: object): void {
  definitions.set(definition, definitions.get(site)!);
}

/** A file is evaluated again, so its jobs count from the beginning. */
export function countAnew(file: string): void {
  counts.delete(file);
}

/** The URL or path of the file that defined a job or a pipeline, if it is known. */
export function definedIn(definition: object): string | undefined {
  return definitions.get(definition)?.file;
}

/**
 * How many jobs and pipelines the same file had defined before this one, if that is known. A bundle
 * defines them in the same order in every thread.
 */
export function definitionIndex(definition: object): number | undefined {
  return definitions.get(definition)?.index;
}

/** The stack trace of the definition; empty if it is not known. */
export function stackOf(definition: object): string {
  return definitions.get(definition)?.trace.stack ?? "";
}

/** Gives an error the stack trace of a definition, so that it is shown with that line. */
export function errorAt<E extends Error>(definition: object, error: E): E {
  error.stack = `${error.name}: ${error.message}${stackOf(definition).replace(/^.*/, "")}`;
  return error;
}

/** The caller's file as it was loaded, not as a source map would name it. */
function callerOf(definer: Definer): string | undefined {
  const prepare = Error.prepareStackTrace;
  try {
    Error.prepareStackTrace = (_error, sites) => sites;
    const [site] = traceTo(definer).stack as unknown as NodeJS.CallSite[];
    return site?.getFileName() ?? undefined;
  } finally {
    Error.prepareStackTrace = prepare;
  }
}

function traceTo(definer: Definer): Definition["trace"] {
  const holder = {};
  Error.captureStackTrace(holder, definer);
  return holder;
}

/**
 * Makes a script of a large bundle, because the code cache can keep only scripts. Compiling it runs
 * none of the job's code, so a slot may do that while the main thread still loads the job.
 */

import type { Exports } from "../../../api/program-copy.ts";
import { hasCodeCache, remembered, runCached } from "../../../base/cache/code-cache.ts";
import { type JobBundle, scriptUrl } from "../job-bundle.ts";
import { asScript, type Outline } from "./as-function.ts";

/** A smaller bundle is compiled sooner than the cache is read. */
export const CACHED_CHARS_MIN: number = 64 * 1024;

/** See `asScript`. */
export interface CachedScript {
  readonly imports: string;
  compile(): (...of: unknown[]) => Promise<Exports>;
}

/** By the hash of a bundle. */
const compiledAhead = new Map<string, CachedScript>();

/** Undefined if the bundle must be a module. `ending` is appended to its code. */
export async function cachedScript(
  bundle: JobBundle,
  ending: string,
  findOutline: (code: string) => Promise<Outline | null> = parsedOutline,
): Promise<CachedScript | undefined> {
  const { code, hash } = bundle;
  const ahead = compiledAhead.get(hash + ending);
  if (compiledAhead.delete(hash + ending)) return ahead;
  if (code.length < CACHED_CHARS_MIN || !hasCodeCache()) return undefined;
  const outline = await remembered(`outline ${hash}`, () => findOutline(code));
  if (outline?.calls === undefined) return undefined;
  const { script, imports } = asScript(code, outline);
  const compile = () => runCached(script + ending, scriptUrl(bundle), hash);
  return { imports, compile: compile as CachedScript["compile"] };
}

/** Rejects for a bundle that is new, which only the main thread shall parse. */
export async function compileAhead(bundle: JobBundle): Promise<void> {
  const script = await cachedScript(bundle, "", () => Promise.reject(new Error("It is new.")));
  if (script === undefined) return;
  const compiled = script.compile();
  compiledAhead.set(bundle.hash, { ...script, compile: () => compiled });
}

export async function outlineOf(code: string): Promise<Outline> {
  return (await import("./outline.ts")).outlineOf(code);
}

/** Node may know syntax that the parser does not. */
function parsedOutline(code: string): Promise<Outline | null> {
  return outlineOf(code).catch(() => null);
}

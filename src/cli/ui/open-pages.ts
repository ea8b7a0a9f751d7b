/** Opens the web pages for `sheaf run --ui`. A run without `--ui` does not load their code. */

import type { Dependencies } from "../dependencies.ts";
import type { RunFlags } from "../flags/run-flags.ts";
import type { PagesHooks, RunPages } from "./run-pages.ts";

/** Returns undefined without `--ui`. The caller must close the result. */
export async function openPages(
  flags: RunFlags,
  dependencies: Dependencies,
  hooks: PagesHooks,
): Promise<RunPages | undefined> {
  if (flags.ui !== true) return undefined;
  const { RunPages } = await import("./run-pages.ts");
  return new RunPages(flags, dependencies, hooks);
}

/**
 * Copies a job that `run()` got as a value into a bundle, for other threads and machines. The
 * bundle rebuilds the caller's functions and the values that they have captured. No statement of
 * the program or of its imports runs again. docs/internals/live-jobs.md has the design.
 */

import { remembered } from "../../base/cache/code-cache.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { Pacer } from "../../base/pacer.ts";
import { type BundleOptions, bundleJob } from "../bundle/bundle-job.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { displayPath } from "../bundle/job-name.ts";
import { sourcesOf } from "../bundle/source-map.ts";
import { patches } from "../cache/code/globals.ts";
import { Internals } from "../cache/code/internals.ts";
import { isSealed } from "../query/expressions/lift.ts";
import { SEALED_EXPORT } from "../query/expressions/loaded-modules.ts";
import { validatedParams } from "./call-copier.ts";
import { CopyContext, type Guarantee } from "./copy-context.ts";
import type { LiveJob } from "./live-job.ts";
import { NotCopyable } from "./module-writer.ts";
import { ValueCopier } from "./value-copier.ts";

/** Why there is no copy. It continues "because ...". */
export interface Obstacle {
  readonly reason: string;
}

export async function copyJob(
  live: LiveJob,
  guarantee: Guarantee,
  options?: BundleOptions,
): Promise<JobBundle | Obstacle> {
  const source = await moduleOf(live, guarantee);
  if (typeof source !== "string") return source;
  const { entry, entryName, cwd } = live.bundle;
  try {
    const bundle = await bundleJob(`${entry}.mjs`, cwd, { ...options, source, isInMemory: true });
    return { ...bundle, entry, entryName };
  } catch (error) {
    if (!(error instanceof SheafError) || error.code !== "JOB_INVALID") throw error;
    return { reason: `its copy cannot be bundled (${error.message})` };
  }
}

export async function moduleOf(
  { value, bundle, params }: LiveJob,
  guarantee: Guarantee,
): Promise<string | Obstacle> {
  const validated = await validatedParams(value, params);
  const isProven = guarantee !== "equal" || (await isSealed({ bundle, remember: remembered }));
  // The copy is a snapshot, so it cannot pause later.
  await new Pacer().pause();
  let internals: Internals | undefined;
  try {
    if (patches("").length > 0) throw new NotCopyable("the program has changed built-in classes");
    internals = new Internals(bundle);
    const context = new CopyContext(bundle, internals, guarantee, validated);
    const copier = new ValueCopier(context);
    const name = copier.refer(value);
    copier.finish();
    context.writer.add(`export default ${name};`);
    if (isProven) context.writer.add(`export const ${SEALED_EXPORT} = true;`);
    return context.writer.finish((file) => sourcesOf(bundle).textOf(file));
  } catch (error) {
    // The runtime may have no inspector, and values may be nested deeper than the stack.
    if (!(error instanceof NotCopyable))
      return { reason: `its functions cannot be inspected (${messageOf(error)})` };
    const { message, location: at } = error;
    return { reason: at ? `${message} (${displayPath(at.file, bundle.cwd)}:${at.line})` : message };
  } finally {
    internals?.close();
  }
}

/**
 * Finds and loads the module that defines a job. The caller gives a path, a URL, or the job itself.
 * Other threads and machines load the same module, because functions cannot be sent to them.
 */

import { isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { SheafError } from "../base/error.ts";
import type { FileUrl } from "../base/platform-types.ts";
import { type BundleOptions, bundleJob } from "../bundle/bundle-job.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { type LoadedJob, loadBundle, loadRuntimeAhead } from "../bundle/load-bundle.ts";
import { userFrames } from "../bundle/stack-frames.ts";
import { definedIn, stackOf } from "../job/defined-in.ts";
import { isFirstRun } from "../job/program-copy.ts";

/** The job argument of `run()`. */
export type JobSource = string | FileUrl | { readonly kind: "job" | "pipeline" };

/**
 * Calls `load`, which evaluates a job's module in this thread. This may take long, and until it
 * ends, signal handlers and timers may not run.
 */
export type AroundLoad = (load: () => Promise<LoadedJob>) => Promise<LoadedJob>;

/**
 * Bundles and loads the job's module. `beforeLoad` is called after bundling, before any code of the
 * module runs. `options.bundle` is a bundle that was made earlier. Throws `JOB_INVALID`.
 */
export async function resolveJob(
  source: JobSource,
  cwd: string,
  beforeLoad: (bundle: JobBundle) => void,
  aroundLoad: AroundLoad = (load) => load(),
  options?: BundleOptions & { readonly bundle?: JobBundle | undefined },
): Promise<LoadedJob> {
  const bundling = options?.bundle ?? bundleJob(entryOf(source, cwd), cwd, options);
  loadRuntimeAhead();
  const bundle = await bundling;
  beforeLoad(bundle);
  const loaded = await aroundLoad(() => loadBundle(bundle));
  if (typeof source === "object" && "kind" in source && isAnother(source, loaded)) {
    throw loaded.isRunByModule ? notFirst(bundle.entry) : notDefault(bundle.entry);
  }
  return loaded;
}

/**
 * Whether the loaded module provides a different job from the one passed to `run()`. The two are
 * never the same object, so this compares the source lines that defined them, if both are known. If
 * a program runs its own jobs, the module provides the first one.
 */
function isAnother(job: LoadedJob["exported"], loaded: LoadedJob): boolean {
  const { exported, isRunByModule, bundle } = loaded;
  if (job.kind !== exported.kind || (isRunByModule && !isFirstRun(job))) return true;
  const [given = [], found = []] = [job, exported].map((definition) =>
    userFrames(stackOf(definition), "", bundle).map(
      ({ location: { file, line } }) => `${file}:${line}`,
    ),
  );
  // One stack may have more calls at its end, because tsx wraps the module in a function.
  return given.slice(0, found.length).some((call, index) => call !== found[index]);
}

function entryOf(source: JobSource, cwd: string): string {
  if (source instanceof URL) return fileURLToPath(source);
  if (typeof source === "string") {
    return source.startsWith("file:") ? fileURLToPath(source) : resolve(cwd, source);
  }
  const url = definedIn(source);
  if (url?.startsWith("file:") === true) return fileURLToPath(url);
  if (url !== undefined && isAbsolute(url)) return url;
  throw new SheafError(
    "JOB_INVALID",
    `Cannot tell which file defines the job that run() was given. ${OWN_MODULE}`,
  );
}

/**
 * This advice also helps if another file defines a part of the job, such as the last step of a
 * pipeline.
 */
const OWN_MODULE =
  "Make it the default export of a module, and pass that module's path or URL to run() instead.";

function notDefault(entry: string): SheafError {
  return new SheafError(
    "JOB_INVALID",
    `The job that run() was given is not the default export of ${entry}, so other threads cannot ` +
      `find it. ${OWN_MODULE}`,
  );
}

/** The error for a program that runs several jobs of its own. */
function notFirst(entry: string): SheafError {
  return new SheafError(
    "JOB_INVALID",
    `The job that run() was given is not the first that ${entry} runs. Other threads load that file ` +
      `up to its first run(), so they cannot find it. ${OWN_MODULE}`,
  );
}

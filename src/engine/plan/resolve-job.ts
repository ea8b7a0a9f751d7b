/**
 * Finds and loads the module that defines a job. The caller gives a path, a URL, or the job itself.
 * For a job itself, that module is a copy of its functions and values (`engine/live/`).
 */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { RawParams } from "../../api/params.ts";
import { jobInvalid, usage } from "../../base/error.ts";
import type { FileUrl } from "../../base/platform-types.ts";
import { show } from "../../base/wording/show.ts";
import { type BundleOptions, bundleJob } from "../bundle/bundle-job.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { type LoadedJob, loadBundle, loadRuntimeAhead } from "../bundle/load-bundle.ts";
import type { ModuleText } from "../bundle/module-text.ts";
import { isJobValue, type LiveJob, liveJob, PASS_A_PATH } from "../live/live-job.ts";
import type { JobFiles } from "./job-files.ts";

/** The job argument of `run()`. */
export type JobSource =
  string | FileUrl | { readonly kind: "job" | "pipeline" | "dataset" | "output" };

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
  source: JobSource | ModuleText,
  cwd: string,
  beforeLoad: (bundle: JobBundle) => void,
  aroundLoad: AroundLoad = (load) => load(),
  options?: Omit<BundleOptions, "files"> & {
    readonly bundle?: JobBundle | undefined;
    readonly files?: JobFiles;
    readonly params?: RawParams;
  },
): Promise<LoadedJob> {
  if (options?.bundle !== undefined && options.files?.given !== undefined) {
    throw usage("This job is bundled already. Give --file to sheaf bundle instead.");
  }
  const bundling =
    options?.bundle ?? bundleOf(source, cwd, { ...options, files: options?.files?.given });
  loadRuntimeAhead();
  const made = await bundling;
  const bundle = (await options?.files?.place(made)) ?? made;
  beforeLoad(bundle);
  return await aroundLoad(() => loadBundle(bundle));
}

function bundleOf(
  source: JobSource | ModuleText,
  cwd: string,
  options: BundleOptions & { readonly params?: RawParams },
): Promise<JobBundle> {
  if (isJobValue(source)) return copyOf(liveJob(source, cwd, options.params), options);
  if (typeof source !== "object" || source === null || !("text" in source))
    return bundleJob(pathOf(source, cwd), cwd, options);
  const { name, text, isPlain = false } = source;
  return bundleJob(name, cwd, { ...options, source: text, isInMemory: true, isPlain });
}

/** Other machines get a copy of the caller's functions and values, or nothing. */
async function copyOf(job: LiveJob, options: BundleOptions): Promise<JobBundle> {
  const { copyJob } = await import("../live/copy-job.ts");
  const copy = await copyJob(job, "equal", options);
  if (!("reason" in copy)) return copy;
  throw jobInvalid(
    `Cannot send this job to other machines, because ${copy.reason}. Instead, ${PASS_A_PATH}`,
  );
}

/**
 * Frameworks such as Next.js have a class of their own for URLs, so any object with `href` is one.
 */
function pathOf(source: JobSource, cwd: string): string {
  const name: unknown = typeof source === "string" ? source : (source as FileUrl | null)?.href;
  if (typeof name === "string" && name.startsWith("file:")) {
    return fileURLToPath(name) + decodeURIComponent(new URL(name).hash);
  }
  if (typeof source === "string") return resolve(cwd, source);
  throw jobInvalid(
    typeof name === "string"
      ? `Cannot load the job ${name}: this is not the URL of a file. A bundler such as that of ` +
          'Next.js replaces new URL("./job.ts", import.meta.url) by the address of a copy. Pass ' +
          'the path of the job\'s file instead: run(join(process.cwd(), "jobs/job.ts"), ...).'
      : `run() takes a job, or the path or URL of its file, not ${show(source)}.`,
  );
}

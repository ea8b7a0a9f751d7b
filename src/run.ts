/**
 * The public `run()`. Every job imports the package's index, on every thread. To keep that import
 * fast, the implementation of `run()` is loaded only at the first call.
 */

import { checkMethodArity } from "./api/arity.ts";
import type { DatasetOf } from "./api/dataset/dataset.ts";
import { runner } from "./api/dataset/methods.ts";
import type { Output } from "./api/dataset/write-options.ts";
import { noteRun } from "./api/program-copy.ts";
import type { JobResult } from "./api/results/report.ts";
import { withCodeCache } from "./base/cache/code-cache.ts";
import type { FileUrl } from "./base/platform-types.ts";
import type { RunOptions } from "./engine/plan/options.ts";
import { asOfNow } from "./engine/plan/options-now.ts";
import type { ClusterOptions, SparkOptions } from "./engine/plan/remote-options.ts";
import type { JobSource } from "./engine/plan/resolve-job.ts";
import type { DatasetRecords, JobRecords, RecordsOptions } from "./local/run-for-records.ts";

runner.toArray = async (dataset, given) => {
  const options = asOfNow(given);
  return await withCodeCache(async () =>
    (await import("./local/run-for-records.ts")).toArray(dataset, options),
  );
};

type WithoutOutput<Options> = Options extends unknown
  ? Omit<Options, "output" | "overwrite"> & { readonly output?: undefined }
  : never;

/** A job or pipeline whose results have keys of type K and values of type V. */
type JobOf<K, V> = {
  readonly kind: "job" | "pipeline";
  readonly types?: { readonly output: [K, V] };
};

/**
 * Runs a job and resolves when its output is committed: on this machine, on a cluster (`masters`),
 * or on Spark (`on`), with the same events and the same result.
 *
 * A path or a URL names a module, which each thread loads as `sheaf run` does: TypeScript needs no
 * build. A job or dataset passed as a value means the functions and values that the caller holds,
 * and no part of the program runs again. It runs in threads if Sheaf can copy these and prove that
 * the functions change none of them, and otherwise in the calling thread. For a cluster or Spark it
 * is copied or refused.
 *
 * Without `output`, the results are for the program itself: `records()` gives them as values, with
 * the types of the job. For a job that is named by its path, name the types:
 * `run<string, number>("./word-count.ts", ...)`.
 *
 * @param job A module's path or URL (`jobs.ts#name` for a named export), or the job itself.
 * @param options What it reads, where it writes, and how.
 * @throws SheafError with a code for each way to fail (see `ErrorCode`); a failed or cancelled run
 *   leaves no output and no temporary files.
 * @example
 * ```ts
 * import { run } from "sheaf";
 *
 * const result = await run("./word-count.ts", { inputs: ["logs/*.txt"], output: "out" });
 * console.log(result.counters.task.MAP_INPUT_RECORDS, "lines");
 *
 * const counts = await run<string, number>("./word-count.ts", { inputs: ["logs/*.txt"] });
 * for await (const [word, count] of counts.records()) if (count > 1) console.log(word, count);
 * ```
 */
export function run(
  job: JobSource,
  options: RunOptions | ClusterOptions | SparkOptions,
): Promise<JobResult>;
/** Runs a job whose results all go to a `sinkOutput()`, and which so needs no output. */
export function run(job: Output, options?: RecordsOptions): Promise<JobResult>;
export function run(
  job: JobSource,
  options: WithoutOutput<ClusterOptions | SparkOptions>,
): Promise<JobResult>;
/** Runs a dataset without an output. Its records can then be read, with their types. */
export function run<T>(dataset: DatasetOf<T>, options?: RecordsOptions): Promise<DatasetRecords<T>>;
export function run<K = unknown, V = unknown>(
  job: JobOf<K, V> | string | FileUrl,
  options: RecordsOptions,
): Promise<JobRecords<K, V>>;
export async function run(
  job: JobSource,
  given?:
    | RunOptions
    | ClusterOptions
    | SparkOptions
    | RecordsOptions
    | WithoutOutput<ClusterOptions | SparkOptions>,
): Promise<JobResult> {
  checkMethodArity("run()", arguments, 2);
  // A slot thread loads the program only to get its job, so the program must not continue after
  // this call.
  if (typeof job === "object" && noteRun(job)) return new Promise(() => {});
  const options = asOfNow(given);
  const { masters, on } = (options ?? {}) as { masters?: unknown; on?: unknown };
  if (on !== undefined) {
    const { runOnSpark } = await import("./spark/run-from-program.ts");
    return runOnSpark(job, options as SparkOptions);
  }
  if (masters !== undefined) {
    const { runOnMasters } = await import("./cluster/client/run-from-program.ts");
    return runOnMasters(job, options as ClusterOptions);
  }
  return withCodeCache(async () => {
    const { kind } = (job ?? {}) as { kind?: unknown };
    // A job needs inputs, but a dataset may name its own, and a file may have either.
    const mayBeDataset = kind !== "job" && kind !== "pipeline";
    if (options?.output === undefined && (mayBeDataset || options?.inputs !== undefined)) {
      const { runForRecords } = await import("./local/run-for-records.ts");
      return runForRecords(job, (options ?? {}) as RecordsOptions);
    }
    const local = await import("./local/run.ts");
    return local.run(job, options as RunOptions);
  });
}

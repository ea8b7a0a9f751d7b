/**
 * The public `run()`. Every job imports the package's index, on every thread. To keep that import
 * fast, the implementation of `run()` is loaded only at the first call.
 */

import type { DatasetOf } from "./api/dataset/dataset.ts";
import { noteRun } from "./api/program-copy.ts";
import type { JobResult } from "./api/results/report.ts";
import type { FileUrl } from "./base/platform-types.ts";
import type { RunOptions } from "./engine/plan/options.ts";
import type { ClusterOptions, SparkOptions } from "./engine/plan/remote-options.ts";
import type { JobSource } from "./engine/plan/resolve-job.ts";
import type { DatasetRecords, JobRecords, RecordsOptions } from "./local/run-for-records.ts";

/** A job or pipeline whose results have keys of type K and values of type V. */
type JobOf<K, V> = {
  readonly kind: "job" | "pipeline";
  readonly types?: { readonly output: [K, V] };
};

/**
 * Runs a job and resolves when its output is committed: on this machine, on a cluster (`masters`),
 * or on Spark (`on`), with the same events and the same result. The job's functions run in
 * other threads, which load its file by themselves, as `sheaf run` does: TypeScript needs no build.
 *
 * A program may also define jobs in its own file and run them. Each thread then loads the part of
 * that file that the job needs: the declarations that it uses, and the statements that change them.
 * The rest of the program does not run again. If the part may act outside the process, such as by
 * writing a file, `run` refuses the job and shows that line. A job that is not a constant at the
 * top level must be the first that its file runs.
 *
 * Without `output`, the results are for the program itself: `records()` gives them as values, with
 * the types of the job. For a job that is named by its path, name the types:
 * `run<string, number>("./word-count.ts", ...)`.
 *
 * @param job A module's path or URL (`jobs.ts#name` for a named export), one of its exports, or a
 *   job that the program itself defines.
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
/** Runs a dataset without an output. Its records can then be read, with their types. */
export function run<T>(dataset: DatasetOf<T>, options?: RecordsOptions): Promise<DatasetRecords<T>>;
export function run<K = unknown, V = unknown>(
  job: JobOf<K, V> | string | FileUrl,
  options: RecordsOptions,
): Promise<JobRecords<K, V>>;
export async function run(
  job: JobSource,
  options?: RunOptions | ClusterOptions | SparkOptions | RecordsOptions,
): Promise<JobResult> {
  // A slot thread loads the program only to get its job, so the program must not continue after
  // this call.
  if (typeof job === "object" && noteRun(job)) return new Promise(() => {});
  const { masters, on } = (options ?? {}) as { masters?: unknown; on?: unknown };
  if (on !== undefined) {
    const { runOnSpark } = await import("./spark/run-from-program.ts");
    return runOnSpark(job, options as SparkOptions);
  }
  if (masters !== undefined) {
    const { runOnMasters } = await import("./cluster/client/run-from-program.ts");
    return runOnMasters(job, options as ClusterOptions);
  }
  const isDataset = (job as { kind?: unknown } | null)?.kind === "dataset";
  if (options?.output === undefined && (isDataset || options?.inputs !== undefined)) {
    const { runForRecords } = await import("./local/run-for-records.ts");
    return runForRecords(job, (options ?? {}) as RecordsOptions);
  }
  const local = await import("./local/run.ts");
  return local.run(job, options as RunOptions);
}

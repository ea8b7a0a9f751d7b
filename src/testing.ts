/**
 * `sheaf/testing`: runs a job or a dataset on records in memory, for users' own tests. It uses the sequential
 * executor, which defines what a job means, without files, threads or temporary folders.
 */

import { checkArity } from "./api/arity.ts";
import type { DatasetOf } from "./api/dataset/dataset.ts";
import type { Output } from "./api/dataset/write-options.ts";
import type { Position, RecordReader } from "./api/input.ts";
import type { Job } from "./api/job.ts";
import { type RawParams, validateParams } from "./api/params.ts";
import type { Pipeline, PipelineStep } from "./api/pipeline.ts";
import { type Counters, countersOfRuns } from "./api/results/counters.ts";
import { checkSource } from "./api/step-source.ts";
import { byName } from "./base/by-name.ts";
import { ByteReader, ByteWriter } from "./base/bytes/bytes.ts";
import { jobInvalid, usage } from "./base/error.ts";
import { show } from "./base/wording/show.ts";
import { nearest } from "./base/wording/suggest.ts";
import { unconverged } from "./engine/plan/report/unconverged.ts";
import { textOutput } from "./formats/text/text-output.ts";
import { runSequentially } from "./local/sequential.ts";
import type { DatasetTestOptions, DatasetTestResult } from "./local/test-dataset.ts";

export type { DatasetTestOptions, DatasetTestResult };

/**
 * The input records of `testJob`. `records` gives keys and values. `input` gives only values, such
 * as the lines of a file, and `testJob` makes a `Position` as the key of each; so it fits jobs
 * whose input has positions as keys.
 */
export type TestInput<K1, V1> =
  | (Position extends K1 ? { readonly input: Iterable<V1>; readonly records?: undefined } : never)
  | { readonly records: Iterable<readonly [K1, V1]>; readonly input?: undefined };

/** Options of `testJob`. */
export type TestOptions<K1, V1> = TestInput<K1, V1> & {
  /** The job's params, in the form that `run()` takes. */
  readonly params?: RawParams;
  /** R, the number of reduce tasks; 1 by default, so that the whole output is sorted. */
  readonly partitions?: number;
};

/** The result of `testJob`. */
export interface TestResult<K, V> {
  /** The output records, partition by partition, and sorted by key within each. */
  readonly output: [K, V][];
  /** The output as the job's output format writes it: the text of all parts, joined. */
  readonly text: string;
  /** The same counters as in `JobResult`. */
  readonly counters: Counters;
}

/**
 * Runs a job or a pipeline on records in memory: no files, no threads, nothing to clean up. The
 * output has the same records as that of `sheaf run`. An error that a function of the job throws is
 * passed on unchanged.
 *
 * With `input`, the values are records of one file named "input", and `position.offset` is the
 * index of the record, from 0. A job that reads `files()` needs `records`, whose keys are the
 * paths.
 *
 * @throws SheafError `USAGE` for invalid options and for params that the job's schema rejects,
 *   `VALUE_INVALID` for a key or a value that its codec cannot carry.
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { defineJob, int, string, sum, text } from "sheaf";
 * import { testJob } from "sheaf/testing";
 *
 * const wordCount = defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of line.split(" ")) emit(word, 1);
 *   },
 *   reduce: sum,
 * });
 *
 * const { output, text: lines, counters } = await testJob(wordCount, { input: ["a b a", "c"] });
 * assert.deepEqual(output, [["a", 2], ["b", 1], ["c", 1]]);
 * assert.equal(lines, "a\t2\nb\t1\nc\t1\n");
 * assert.equal(counters.task.MAP_INPUT_RECORDS, 2);
 * ```
 */
export async function testJob<K1, V1, K, V, P>(
  job: Job<K1, V1, K, V, P> | Pipeline<K1, V1, K, V, P>,
  options: TestOptions<K1, V1>,
): Promise<TestResult<K, V>> {
  checkArity("testJob()", arguments, 2);
  const steps = stepsOf(job);
  checkOptions(options);
  const runs: { readonly step: number; readonly counters: Counters }[] = [];
  let records = inputRecords(options);
  let encoded: EncodedRecord[] = [];
  let params: unknown;
  for (const [index, step] of steps.entries()) {
    const { definition } = step.job;
    params = await validateParams(
      definition.params,
      definition.params === undefined && steps.length > 1 ? {} : (options.params ?? {}),
    );
    if (index > 0) checkSource(steps, index, definition.input(params));
    const times = typeof step.times === "function" ? step.times(params) : step.times;
    for (let iteration = 1; iteration <= times; iteration++) {
      encoded = [];
      const counters = await runSequentially({
        job: definition,
        params,
        previous: runs.at(-1)?.counters.user ?? {},
        partitions: options.partitions ?? 1,
        boundaries: undefined,
        readers: [new MemoryReader(records)],
        put: (partition, key, value) => encoded.push({ partition, key, value }),
      });
      runs.push({ step: index, counters });
      records = encoded.map(({ key, value }) => {
        return [
          definition.key.readLast(new ByteReader(key)),
          definition.result.readLast(new ByteReader(value)),
        ];
      });
      if (step.until?.({ iteration, params, counters: byName(counters.user) }) === true) break;
      if (step.until && iteration === times) process.emitWarning(unconverged(times, "until"));
    }
  }
  const text = await formatAll(steps.at(-1)!, params, encoded);
  return { output: records as [K, V][], text, counters: countersOfRuns(runs) };
}

/**
 * Runs a dataset, or the outputs of a run, on records in memory: no files, no threads, nothing to
 * clean up. It gives the records that `sheaf run` would write. Their order may differ, unless
 * `sortBy` promises one. `sample` draws other records than a run, in which their places in the files
 * decide. An error that a function throws is passed on unchanged.
 *
 * A record may leave out columns. If it has a value of another type than its input's `columns`
 * declare, or a misspelt name, the process emits a warning.
 *
 * @throws SheafError `USAGE` for invalid options and params, `VALUE_INVALID` for a value that is
 * not a valid record.
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { csv, from } from "sheaf";
 * import { testDataset } from "sheaf/testing";
 *
 * const orders = from(csv({ columns: { country: "string", amount: "number" } }), { name: "orders" });
 * const revenue = orders.groupBy("country").aggregate((of) => ({ revenue: of.sum("amount") }));
 *
 * const inputs = { orders: [{ country: "NO", amount: 2 }, { country: "NO", amount: 3 }] };
 * const { output } = await testDataset(revenue, { inputs });
 * assert.deepEqual(output, [{ country: "NO", revenue: 5 }]);
 * ```
 */
export async function testDataset<T = unknown>(
  dataset: DatasetOf<T> | Output,
  options: DatasetTestOptions = {},
): Promise<DatasetTestResult<T>> {
  checkArity("testDataset()", arguments, 2);
  const { runModel } = await import("./local/test-dataset.ts");
  return (await runModel(dataset, options)) as DatasetTestResult<T>;
}

interface EncodedRecord {
  readonly partition: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

const OPTIONS = ["input", "records", "params", "partitions"];

/**
 * Checks the options for callers without a type checker. TypeScript also accepts a string as a list
 * of strings, which is refused here.
 */
function checkOptions(options: unknown): void {
  if (typeof options !== "object" || options === null) {
    throw usage("testJob takes options, such as { input: [...] } or { records: [...] }.");
  }
  for (const name of Object.keys(options)) {
    if (OPTIONS.includes(name)) continue;
    const meant = nearest(name, OPTIONS);
    const advice = meant === undefined ? "" : ` Did you mean "${meant}"?`;
    throw usage(`testJob has no option "${name}".${advice}`);
  }
  const { input, records, partitions } = options as Record<string, unknown>;
  if (input === undefined && records === undefined) {
    throw usage(
      "testJob takes input, which is a list of values, or records, a list of [key, value].",
    );
  }
  if (input !== undefined && records !== undefined)
    throw usage("testJob takes either input or records, not both.");
  if (typeof input === "string") {
    const list = `input: [${show(input)}]`;
    throw usage(`testJob takes a list as its input, not a string: ${list}.`);
  }
  for (const [name, list] of Object.entries({ input, records })) {
    const isList = typeof list === "object" && list !== null && Symbol.iterator in list;
    if (list === undefined || isList) continue;
    throw usage(`testJob takes a list as its ${name}, not ${show(list)}.`);
  }
  if (partitions !== undefined && !(Number.isSafeInteger(partitions) && Number(partitions) >= 1)) {
    throw usage(`partitions is ${show(partitions)}; it must be an integer, 1 or more.`);
  }
}

function stepsOf(job: { readonly kind: string } | undefined): readonly PipelineStep[] {
  if (job?.kind === "pipeline")
    return (job as { steps: readonly PipelineStep[] } & typeof job).steps;
  if (job?.kind === "job") return [{ job, times: 1, until: undefined } as unknown as PipelineStep];
  throw jobInvalid(
    "testJob takes what defineJob or pipeline returns. For a dataset, use testDataset.",
  );
}

function inputRecords(
  options: TestInput<unknown, unknown>,
): readonly (readonly [unknown, unknown])[] {
  if (options.records !== undefined) return [...options.records];
  return [...(options.input ?? [])].map((value, offset) => [
    { path: "input", fileIndex: 0, offset },
    value,
  ]);
}

async function formatAll(
  step: PipelineStep,
  params: unknown,
  records: readonly EncodedRecord[],
): Promise<string> {
  const { output, key, result } = step.job.definition;
  const format = output?.(params) ?? textOutput();
  await format.load?.();
  const formatter = format.formatter({ key, value: result });
  const writer = new ByteWriter();
  writer.writeText(format.frame?.head ?? "");
  for (const record of records)
    formatter.write(writer, new ByteReader(record.key), new ByteReader(record.value));
  formatter.finish?.(writer);
  writer.writeText(format.frame?.tail ?? "");
  return Buffer.from(writer.written()).toString("utf8");
}

/** Reads records from memory. */
class MemoryReader implements RecordReader<unknown, unknown> {
  key: unknown;
  value: unknown;
  readonly bytesRead = 0;
  readonly #records: readonly (readonly [unknown, unknown])[];
  #next = 0;

  constructor(records: readonly (readonly [unknown, unknown])[]) {
    this.#records = records;
  }

  get position(): Position {
    return { path: "input", fileIndex: 0, offset: this.#next - 1 };
  }

  fill(): boolean {
    return this.#next < this.#records.length;
  }

  next(): boolean {
    const record = this.#records[this.#next];
    if (record === undefined) return false;
    this.#next++;
    [this.key, this.value] = record;
    return true;
  }

  excerpt(): string {
    return String(this.value);
  }

  content(): undefined {
    return undefined;
  }

  close(): void {}
}

/**
 * Implements `run()` without an output. The results are encoded with the job's codecs, and stay in
 * a temporary folder until the program has read them.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { JobResult } from "../api/results/report.ts";
import { atExit } from "../base/at-exit.ts";
import type { ByteReader } from "../base/bytes/bytes.ts";
import { type SheafError, usage } from "../base/error.ts";
import { Pacer } from "../base/pacer.ts";
import { makeFolders } from "../base/paths/make-folders.ts";
import type { LoadedJob } from "../engine/bundle/load-bundle.ts";
import type { RunOptions } from "../engine/plan/options.ts";
import type { AroundLoad, JobSource } from "../engine/plan/resolve-job.ts";
import { removeEmptyFolders } from "../files/commit/folders.ts";
import { readStoredRecords } from "../files/commit/part/stored-records.ts";
import { run } from "./run.ts";

/** The options of a run that has no output, and returns its records to the program. */
export type RecordsOptions = Omit<RunOptions, "output" | "overwrite"> & {
  readonly output?: undefined;
};

/** The result of a run without an output. */
export interface JobRecords<K, V> extends JobResult {
  /**
   * The keys and values of the output, part after part, as the codecs of the job decode them. They
   * can be read once, and one at a time, so they need not fit in memory. Their files are removed
   * after they were read, or when the process exits.
   */
  records(): AsyncIterableIterator<[key: K, value: V]>;
}

/** The result of a dataset's run without an output. */
export interface DatasetRecords<T> extends JobResult {
  /**
   * The records, in the order of the dataset. They can be read once, and one at a time, so they
   * need not fit in memory. Their files are removed after they were read, or when the process
   * exits.
   */
  records(): AsyncIterableIterator<T>;
}

/** Decodes the fields of a part. */
type Decode = (key: ByteReader, value: ByteReader) => unknown;

export async function runForRecords(
  job: JobSource,
  options: RecordsOptions,
): Promise<DatasetRecords<unknown>> {
  const [result, records] = await runToFolder(job, options, false);
  let isRead = false;
  return {
    ...result,
    records() {
      if (isRead) throw readTwice();
      isRead = true;
      return paced(records);
    },
  };
}

/** The folder is removed once the records have been read. */
async function runToFolder(
  job: JobSource,
  options: RecordsOptions,
  expectsQuick: boolean,
): Promise<[JobResult, Generator<unknown>]> {
  const parent = resolve(options.cwd ?? process.cwd(), options.workDirectory ?? tmpdir());
  const madeParent = makeFolders(parent);
  const folder = mkdtempSync(join(parent, "sheaf-records-"));
  const remove = (): void => {
    cancelRemoval();
    rmSync(folder, { recursive: true, force: true });
    if (madeParent !== undefined) removeEmptyFolders(parent, madeParent);
  };
  const cancelRemoval = atExit(remove);
  let decode: Decode | undefined;
  const aroundLoad: AroundLoad = async (load) => {
    const loaded = await load();
    decode = await decodeOf(loaded);
    return loaded;
  };
  try {
    const result = await run(
      job,
      { ...options, output: folder },
      { aroundLoad, expectsQuick },
      "records",
    );
    return [result, recordsOf(result, decode!, remove)];
  } catch (error) {
    remove();
    throw error;
  }
}

/** Implements `Dataset.toArray`. */
export async function toArray(dataset: JobSource, options: RecordsOptions): Promise<unknown[]> {
  if (typeof options !== "object" || options === null)
    throw usage("toArray() takes options, such as { inputs }.");
  const other = ["output", "overwrite", "masters", "on"].find(
    (name) => Reflect.get(options, name) !== undefined,
  );
  if (other !== undefined)
    throw usage(
      `toArray() has no option "${other}": it runs on this machine and returns the records. Use run().`,
    );
  const [, records] = await runToFolder(dataset, options, true);
  const [all, pacer] = [[] as unknown[], new Pacer()];
  for (const record of records) {
    all.push(record);
    if (pacer.isDue()) await pacer.pause();
  }
  return all;
}

async function decodeOf({ steps }: LoadedJob): Promise<Decode> {
  const last = steps.at(-1)?.job.definition;
  if (last !== undefined)
    return (key, value) => [last.key.readLast(key), last.result.readLast(value)];
  const codecs = (
    await import("../engine/query/operators/encoding/stored-records.ts")
  ).storedCodecs();
  return (key, value) => {
    codecs.key.readLast(key);
    return codecs.value.readLast(value);
  };
}

function* recordsOf(
  { output, parts }: JobResult,
  decode: Decode,
  remove: () => void,
): Generator<unknown> {
  try {
    for (const { name, bytes } of parts)
      yield* readStoredRecords(join(output, name), bytes, decode);
  } finally {
    remove();
  }
}

async function* paced(records: Iterable<unknown>): AsyncGenerator<unknown> {
  const pacer = new Pacer();
  for (const record of records) {
    yield record;
    if (pacer.isDue()) await pacer.pause();
  }
}

function readTwice(): SheafError {
  return usage(
    "The records of a run can be read only once, because they are removed then. Keep what you need " +
      "of them, or name an output.",
  );
}

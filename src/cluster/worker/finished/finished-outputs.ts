/**
 * Keeps a record of each map that an incarnation of a worker has finished. If the process dies, or
 * the leader declares the worker lost, the next incarnation takes over the outputs, and these maps
 * need not run again.
 *
 *     INCARNATION/JOB/map-3-0      the output of a map
 *     INCARNATION/JOB/finished     a record of each finished map (finished-record.ts)
 *
 * What always holds: no attempt of a former incarnation is revived. The leader only learns which
 * map outputs this worker has, and assigns these maps like any other. The worker then verifies the
 * output, and reports it as the output of the new attempt.
 */

import { type FileHandle, lstat, open, readdir, readFile, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import process from "node:process";
import type { Incarnation, JobId, TaskIndex } from "../../../base/ids.ts";
import { attemptFileName } from "../../rpc/attempt-name.ts";
import { LIST_ITEMS_MAX } from "../../rpc/limits.ts";
import type { RegionStore } from "../../rpc/regions/region-store.ts";
import type { AnyAttemptRef } from "../../rpc/wire/attempt.ts";
import { isId } from "../../rpc/wire/checks.ts";
import type { FinishedMaps } from "../../rpc/wire/from-worker.ts";
import type { RegionColumns } from "../../rpc/wire/region.ts";
import { BlockCheck } from "../fetch/block-check.ts";
import type { IncarnationFolder } from "../incarnation-folder.ts";
import {
  decodeFinished,
  encodeFinished,
  recordsIn,
  type SuccessReport,
} from "./finished-record.ts";

const RECORDS_NAME = "finished";
/**
 * The limit on the total size of the records that are taken over. A record needs a few bytes per
 * region.
 */
const RECORDS_BYTES_MAX = 64 * 1024 * 1024;

export class FinishedOutputs {
  readonly #incarnation: Incarnation;
  readonly #folder: IncarnationFolder;
  readonly #store: RegionStore;
  /** The records of maps that were taken over, and that no attempt has used yet. */
  readonly #found = new Map<JobId, Map<TaskIndex, Buffer>>();
  #foundCount = 0;
  #foundBytes = 0;
  readonly #records = new Map<JobId, RecordWriter>();
  /** Resolves when no output is being verified. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(incarnation: Incarnation, folder: IncarnationFolder, store: RegionStore) {
    this.#incarnation = incarnation;
    this.#folder = folder;
    this.#store = store;
  }

  /** Records a map that has finished here. */
  add(report: SuccessReport): void {
    const { job } = report.attempt;
    this.#record(job, encodeFinished(this.#incarnation, report));
  }

  /**
   * Takes over the outputs of former incarnations in the folder of a process. It moves the usable
   * files and leaves the others. Returns the number of maps.
   */
  async takeOver(processFolder: string): Promise<number> {
    const before = this.#foundCount;
    if (!(await isOwn(processFolder))) return 0;
    for (const incarnation of await readdir(processFolder).catch(() => [])) {
      if (incarnation === this.#incarnation) continue;
      const folder = join(processFolder, incarnation);
      for (const job of await readdir(folder).catch(() => [])) {
        if (isId(job)) await this.#takeOverJob(join(folder, job));
      }
    }
    return this.#foundCount - before;
  }

  /** Returns the maps that were taken over. The worker reports them when it registers. */
  tasks(): FinishedMaps[] {
    return [...this.#found].map(([job, maps]) => ({ job, tasks: [...maps.keys()] }));
  }

  /** Whether the output of the attempt's task was taken over. */
  has({ job, phase, task }: AnyAttemptRef): boolean {
    return phase === "map" && this.#found.get(job)?.has(task) === true;
  }

  /**
   * Gives a new attempt the output that was taken over for its task. Returns the report of the
   * attempt; undefined if the output is damaged, so that the map must run.
   */
  async reuse(ref: AnyAttemptRef): Promise<SuccessReport | undefined> {
    const record = this.#found.get(ref.job)?.get(ref.task);
    const finished = record && decodeFinished(record);
    this.#found.get(ref.job)?.delete(ref.task);
    if (finished === undefined) return undefined;
    const { report, regions } = finished;
    // Outputs are verified one at a time, because a disk does not read several files faster.
    return await this.#enqueue(async () => {
      const folder = this.#folder.job(ref.job);
      const former = join(folder, attemptFileName(report.attempt));
      const path = join(folder, attemptFileName(ref));
      const isWhole = await isWholeOutput(former, regions);
      if (!isWhole || !(await succeeds(rename(former, path)))) {
        await succeeds(rm(former, { force: true }));
        return undefined;
      }
      this.#store.add(ref, { path, lengthBytes: regions.lengthBytes });
      const renewed = { ...report, attempt: ref };
      this.add(renewed);
      return renewed;
    });
  }

  /** Forgets a job. Resolves when nothing is written into its folder any more. */
  async forget(job: JobId): Promise<void> {
    this.#found.delete(job);
    await this.#queue;
    const records = this.#records.get(job);
    this.#records.delete(job);
    await records?.close();
  }

  /** Resolves when all finished maps are recorded. */
  async close(): Promise<void> {
    await this.#queue;
    await Promise.all([...this.#records.values()].map((records) => records.close()));
    this.#records.clear();
  }

  async #takeOverJob(folder: string): Promise<void> {
    const job = basename(folder) as JobId;
    const records = await readFile(join(folder, RECORDS_NAME)).catch(() => undefined);
    if (records === undefined) return;
    const taken: Buffer[] = [];
    const maps = this.#found.get(job) ?? new Map<TaskIndex, Buffer>();
    this.#found.set(job, maps);
    for (const record of recordsIn(records)) {
      const finished = decodeFinished(record);
      if (finished === undefined || finished.report.attempt.job !== job) continue;
      const { attempt } = finished.report;
      const isTooMuch = this.#foundBytes + record.length > RECORDS_BYTES_MAX;
      if (isTooMuch || this.#foundCount >= LIST_ITEMS_MAX || maps.has(attempt.task)) continue;
      this.#folder.makeJob(job);
      const name = attemptFileName(attempt);
      const path = join(this.#folder.job(job), name);
      if (!(await succeeds(rename(join(folder, name), path)))) continue;
      // A copy, so that the whole file does not stay in memory.
      maps.set(attempt.task, Buffer.from(record));
      taken.push(record);
      this.#foundCount++;
      this.#foundBytes += record.length;
    }
    if (maps.size === 0) this.#found.delete(job);
    if (taken.length > 0) this.#record(job, Buffer.concat(taken));
  }

  #record(job: JobId, record: Buffer): void {
    let records = this.#records.get(job);
    if (records === undefined) {
      records = new RecordWriter(join(this.#folder.job(job), RECORDS_NAME));
      this.#records.set(job, records);
    }
    records.add(record);
  }

  /** Runs the action after all earlier actions have finished. No action may reject. */
  #enqueue<T>(action: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(action);
    this.#queue = done;
    return done;
  }
}

/**
 * Whether only this user can have written into the folder. This matters because its records are
 * trusted.
 */
async function isOwn(folder: string): Promise<boolean> {
  const found = await lstat(folder).catch(() => undefined);
  if (found === undefined || !found.isDirectory()) return false;
  const user = process.getuid?.();
  return user === undefined || (found.uid === user && (found.mode & 0o022) === 0);
}

async function succeeds(action: Promise<unknown>): Promise<boolean> {
  return await action.then(
    () => true,
    () => false,
  );
}

/**
 * Appends records to a file. The records that are added during a write are written together after
 * it, because a worker may finish a thousand maps a second. Errors are ignored: a map that is not
 * recorded runs again after a crash, which does no harm.
 */
class RecordWriter {
  readonly #path: string;
  #file: FileHandle | undefined;
  #waiting: Buffer[] = [];
  #writing: Promise<void> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  add(record: Buffer): void {
    this.#waiting.push(record);
    this.#writing ??= this.#writeAll().catch(() => {});
  }

  /** Resolves when all records are written. */
  async close(): Promise<void> {
    await this.#writing;
    await this.#file?.close().catch(() => {});
  }

  async #writeAll(): Promise<void> {
    try {
      this.#file ??= await open(this.#path, "a");
      while (this.#waiting.length > 0) {
        const records = Buffer.concat(this.#waiting);
        this.#waiting = [];
        await this.#file.appendFile(records);
      }
    } finally {
      this.#waiting = [];
      this.#writing = undefined;
    }
  }
}

const PIECE_BYTES = 1024 * 1024;

/**
 * Reads a map output to its end, and verifies the checksums of all its blocks.
 *
 * Whether the file has exactly these regions, and none is damaged.
 */
async function isWholeOutput(path: string, regions: RegionColumns): Promise<boolean> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return false;
  try {
    return await hasValidRegions(file, regions);
  } catch {
    return false;
  } finally {
    await file.close();
  }
}

async function hasValidRegions(
  file: FileHandle,
  { lengthBytes, blockBytesMax }: RegionColumns,
): Promise<boolean> {
  const buffer = Buffer.allocUnsafe(PIECE_BYTES);
  let piece = buffer.subarray(0, 0);
  for (const [partition, length] of lengthBytes.entries()) {
    const check = new BlockCheck(blockBytesMax[partition]!);
    for (let left = length; left > 0;) {
      if (piece.length === 0) {
        const { bytesRead } = await file.read(buffer, 0, PIECE_BYTES);
        if (bytesRead === 0) return false;
        piece = buffer.subarray(0, bytesRead);
      }
      const ours = piece.subarray(0, left);
      if (check.add(ours) !== undefined) return false;
      left -= ours.length;
      piece = piece.subarray(ours.length);
    }
    if (!check.isWhole) return false;
  }
  const rest = await file.read(buffer, 0, 1);
  return piece.length === 0 && rest.bytesRead === 0;
}

/**
 * The map outputs on a worker's disk that other workers can fetch, indexed by the attempt that
 * wrote them. An output has one *region* for each partition.
 *
 * What always holds: no path is built from data of a request. A request names an attempt, and the
 * store looks up the file of that attempt. A file is served only if it lies below the worker's own
 * folder and is not reached through a symbolic link.
 */

import { constants, realpathSync } from "node:fs";
import { type FileHandle, open, realpath } from "node:fs/promises";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { assert } from "../../../base/assert.ts";
import { messageOf, SheafError } from "../../../base/error.ts";
import type { JobId } from "../../../base/ids.ts";
import { attemptFileName } from "../attempt-name.ts";
import type { AnyAttemptRef } from "../wire/attempt.ts";
import type { RegionRequest } from "../wire/region-calls.ts";
import { OpenFiles, type UsedFile } from "./open-files.ts";

/** A map output: one file with its regions in the order of partitions, without gaps. */
export interface StoredOutput {
  /** The path of the file, below the store's root. */
  readonly path: string;
  readonly lengthBytes: readonly number[];
}

/** The fields that identify a region. */
export type RegionName = Pick<RegionRequest, "producer" | "partition" | "lengthBytes">;

/** A region of the store, and its place in its file. */
export interface FoundRegion {
  readonly path: string;
  readonly offset: number;
  readonly lengthBytes: number;
}

/** A region in an open file, which its reader must release. */
export interface OpenRegion extends UsedFile {
  readonly offset: number;
  readonly lengthBytes: number;
}

/** An output in the store. */
interface KeptOutput {
  readonly path: string;
  /** Where each region begins in the file, and where the last one ends. */
  readonly offsets: Float64Array;
}

/** How many files of map outputs may stay open while nobody reads them. */
const OPEN_FILES_MAX = 256;

export class RegionStore {
  /**
   * The real path, without symbolic links, so that the store can check whether a file lies below
   * it.
   */
  readonly root: string;
  readonly #jobs = new Map<JobId, Map<string, KeptOutput>>();
  readonly #files = new OpenFiles((path) => this.#openFile(path), OPEN_FILES_MAX);

  /** The folder must exist. */
  constructor(root: string) {
    this.root = realpathSync(root);
  }

  /** Adds an output, until `forget` is called for its job. */
  add(producer: AnyAttemptRef, output: StoredOutput): void {
    const isOurs = output.path.startsWith(`${this.root}${sep}`);
    assert(isOurs, "an output lies below the folder that is served");
    const outputs = this.#jobs.get(producer.job) ?? new Map<string, KeptOutput>();
    outputs.set(attemptFileName(producer), {
      path: output.path,
      offsets: offsetsOf(output.lengthBytes),
    });
    this.#jobs.set(producer.job, outputs);
  }

  /**
   * Removes a job's outputs from the store. Resolves when the files that are not in use are closed.
   * A region that is being read can be read to its end.
   */
  async forget(job: JobId): Promise<void> {
    const outputs = this.#jobs.get(job)?.values() ?? [];
    this.#jobs.delete(job);
    await Promise.all([...outputs].map(({ path }) => this.#files.drop(path)));
  }

  /** Forgets all jobs. */
  async close(): Promise<void> {
    await Promise.all([...this.#jobs.keys()].map((job) => this.forget(job)));
  }

  /**
   * Finds a region. The worker uses this itself to read its own regions without a socket.
   *
   * @throws SheafError `REGION_UNAVAILABLE` if the store does not have it.
   */
  find({ producer, partition, lengthBytes }: RegionName): FoundRegion {
    const output = this.#jobs.get(producer.job)?.get(attemptFileName(producer));
    if (output === undefined) throw unavailable("This worker has no such output.");
    const offset = output.offsets[partition];
    const end = output.offsets[partition + 1];
    if (offset === undefined || end === undefined) {
      throw unavailable("The output has no such partition.");
    }
    const foundBytes = end - offset;
    if (foundBytes !== lengthBytes) {
      throw unavailable(`The region has ${foundBytes} bytes, not ${lengthBytes}.`);
    }
    return { path: output.path, offset, lengthBytes };
  }

  /**
   * Opens a region.
   *
   * @throws SheafError `REGION_UNAVAILABLE` if the store does not have it; `REGION_CORRUPT` if its
   *   file cannot be opened.
   */
  async open(name: RegionName): Promise<OpenRegion> {
    const { path, offset, lengthBytes } = this.find(name);
    return { ...(await this.#files.use(path)), offset, lengthBytes };
  }

  async #openFile(path: string): Promise<FileHandle> {
    let file: FileHandle;
    try {
      // Symbolic links are never followed: neither for the file itself (O_NOFOLLOW) nor for a
      // folder above it.
      if (!isBelow(this.root, await realpath(path)))
        throw new Error("it is a link out of the folder");
      file = await open(path, constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0));
    } catch (error) {
      throw new SheafError("REGION_CORRUPT", `The output cannot be opened: ${messageOf(error)}.`, {
        cause: error,
      });
    }
    const stat = await file.stat();
    if (stat.isFile()) return file;
    await file.close();
    throw new SheafError("REGION_CORRUPT", "The output cannot be opened: it is not a file.");
  }
}

function unavailable(message: string): SheafError {
  return new SheafError("REGION_UNAVAILABLE", `${message} Its task must run again.`);
}

function offsetsOf(lengthBytes: readonly number[]): Float64Array {
  const offsets = new Float64Array(lengthBytes.length + 1);
  for (const [i, length] of lengthBytes.entries()) offsets[i + 1] = offsets[i]! + length;
  return offsets;
}

function isBelow(root: string, path: string): boolean {
  const below = relative(root, resolve(path));
  return below !== "" && below !== ".." && !below.startsWith(`..${sep}`) && !isAbsolute(below);
}

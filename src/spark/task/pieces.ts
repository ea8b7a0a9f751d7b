/**
 * Sends map output through Spark's shuffle. A *region* is one map task's sorted output for one
 * partition. Spark never sees a record: it carries the regions in *pieces* of this form:
 *
 *     [u32 map task] [u32 largest block] [f64 records] [f64 length of the region]
 *     [f64 offset in the region] [bytes of the region]
 *
 * Each piece says where it belongs, so pieces may arrive in any order. An empty region has no
 * piece. A map task that has failed sends an empty piece to each partition, so that no reduce task
 * works on incomplete input before the job is cancelled.
 */

import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { SheafError } from "../../base/error.ts";
import type { MapOutput } from "../../engine/shuffle/map-output.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { runWriteError } from "../../files/commit/run-error.ts";
import type { Frame } from "./frames.ts";

/** PySpark holds up to a thousand pieces before it checks its memory use. */
export const PIECE_BYTES = 64 * 1024;
const HEAD_BYTES = 32;

/** The pieces of a map task's output, each with its partition as the tag. */
export function* piecesOf(task: number, { path, regions }: MapOutput): Generator<Frame> {
  if (regions.every(({ lengthBytes }) => lengthBytes === 0)) return;
  const descriptor = openSync(path, "r");
  try {
    for (const [partition, { offset, lengthBytes, records, blockBytesMax }] of regions.entries()) {
      for (let at = 0; at < lengthBytes;) {
        const body = Buffer.allocUnsafe(HEAD_BYTES + Math.min(PIECE_BYTES, lengthBytes - at));
        body.writeUInt32BE(task, 0);
        body.writeUInt32BE(blockBytesMax, 4);
        body.writeDoubleBE(records, 8);
        body.writeDoubleBE(lengthBytes, 16);
        body.writeDoubleBE(at, 24);
        const count = readSync(descriptor, body, HEAD_BYTES, body.length - HEAD_BYTES, offset + at);
        if (count === 0) throw new SheafError("REGION_CORRUPT", `${path} ends too early.`);
        yield { tag: partition, body: body.subarray(0, HEAD_BYTES + count) };
        at += count;
      }
    }
  } finally {
    closeSync(descriptor);
  }
}

/** The empty pieces that a failed map task sends, one to each partition. */
export function* failurePieces(partitions: number): Generator<Frame> {
  for (let tag = 0; tag < partitions; tag++) yield { tag, body: Buffer.alloc(0) };
}

/** Puts the pieces of a reduce task together in one file. */
export class ReceivedRegions {
  /** Whether a map task has failed. */
  hasFailedMap = false;
  readonly #path: string;
  readonly #regions = new Map<number, RunRegion>();
  #descriptor: number | undefined;
  /** The length of the file when all regions that have begun are complete. */
  #expectedBytes = 0;
  #receivedBytes = 0;
  #error: SheafError | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Never throws, because Python sends all pieces before it reads an answer. */
  add(piece: Buffer): void {
    if (piece.length === 0) this.hasFailedMap = true;
    if (this.hasFailedMap || this.#error !== undefined) return;
    const start = this.#regionOf(piece).offset + piece.readDoubleBE(24) - HEAD_BYTES;
    try {
      this.#descriptor ??= openSync(this.#path, "w");
      for (let at = HEAD_BYTES; at < piece.length;) {
        at += writeSync(this.#descriptor, piece, at, piece.length - at, start + at);
      }
    } catch (error) {
      this.#error = runWriteError(this.#path, error);
    }
    this.#receivedBytes += piece.length - HEAD_BYTES;
  }

  /**
   * The regions in the order of their map tasks.
   *
   * @throws SheafError `NO_SPACE`, `OUTPUT_FAILED` or `REGION_CORRUPT`.
   */
  finish(): RunRegion[] {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
    if (this.hasFailedMap) return [];
    if (this.#error !== undefined) throw this.#error;
    if (this.#receivedBytes !== this.#expectedBytes) {
      throw new SheafError(
        "REGION_CORRUPT",
        `Spark's shuffle has delivered ${this.#receivedBytes} of ${this.#expectedBytes} bytes.`,
      );
    }
    return [...this.#regions].sort(([a], [b]) => a - b).map(([, region]) => region);
  }

  #regionOf(piece: Buffer): RunRegion {
    const task = piece.readUInt32BE(0);
    let region = this.#regions.get(task);
    if (region === undefined) {
      region = {
        path: this.#path,
        offset: this.#expectedBytes,
        blockBytesMax: piece.readUInt32BE(4),
        records: piece.readDoubleBE(8),
        lengthBytes: piece.readDoubleBE(16),
      };
      this.#regions.set(task, region);
      this.#expectedBytes += region.lengthBytes;
    }
    return region;
  }
}

/**
 * Encodes the record that a worker stores for each finished map. The next process with the same
 * folder reads these records:
 *
 *     [4 bytes: length] [4 bytes: CRC-32] [the report of the map to the leader, as a message]
 *
 * A process may die while it writes, so incomplete records are ignored.
 */

import { crc32 } from "node:zlib";
import { SheafError } from "../../../base/error.ts";
import { type Incarnation, term } from "../../../base/ids.ts";
import { fromWorkerCodec, type WorkerMessage } from "../../rpc/wire/from-worker.ts";
import type { RegionColumns } from "../../rpc/wire/region.ts";

/** The report of an attempt that has succeeded. */
export type SuccessReport = Extract<WorkerMessage, { readonly type: "attempt-succeeded" }>;

/** The report of a map, with the regions of its output. */
export interface FinishedMap {
  readonly report: SuccessReport;
  readonly regions: RegionColumns;
}

const HEADER_BYTES = 8;

export function encodeFinished(incarnation: Incarnation, message: SuccessReport): Buffer {
  const body = fromWorkerCodec.encode({ term: term(0), incarnation, message });
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(body.length, 0);
  header.writeUInt32LE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

/** Yields the records up to the first one that is incomplete or damaged. */
export function* recordsIn(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const end = at + HEADER_BYTES + bytes.readUInt32LE(at);
    const isWhole =
      end <= bytes.length &&
      crc32(bytes.subarray(at + HEADER_BYTES, end)) === bytes.readUInt32LE(at + 4);
    if (!isWhole) return;
    yield bytes.subarray(at, end);
    at = end;
  }
}

/** Returns undefined if the record does not describe a map, or if this version cannot read it. */
export function decodeFinished(record: Buffer): FinishedMap | undefined {
  try {
    const { message } = fromWorkerCodec.decode(record.subarray(HEADER_BYTES));
    if (message.type !== "attempt-succeeded" || message.attempt.phase !== "map") return undefined;
    const { output } = message.result;
    return output.kind === "map" ? { report: message, regions: output.regions } : undefined;
  } catch (error) {
    if (error instanceof SheafError) return undefined;
    throw error;
  }
}

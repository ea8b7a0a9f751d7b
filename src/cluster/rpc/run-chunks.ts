/**
 * Cuts the record of a run into pieces for the network, and joins them again. The joined pieces are
 * the same bytes as the run's file in the history.
 */

import { SheafError } from "../../base/error.ts";
import { packRun, unpackRun } from "../../history/run-file.ts";
import type { RunRecord } from "../../history/run-record.ts";
import { bundleChunks, joinChunks } from "./bundle-pieces.ts";

export function runChunks(record: RunRecord): Generator<Uint8Array> {
  return bundleChunks(packRun(record));
}

/** Throws `MESSAGE_INVALID` if this version cannot read the record. */
export async function joinRun(id: string, chunks: AsyncIterable<Uint8Array>): Promise<RunRecord> {
  const record = unpackRun(Buffer.from(await joinChunks(chunks)));
  if (record?.id === id) return record;
  throw new SheafError(
    "MESSAGE_INVALID",
    `Cannot read the record of run ${id} that a master sent.`,
  );
}

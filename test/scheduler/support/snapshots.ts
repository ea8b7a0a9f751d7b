/**
 * Reads and writes snapshots of states whose results are strings.
 */

import { StateDecoder } from "../../../src/engine/scheduler/snapshot/decode-state.ts";
import { encodeState } from "../../../src/engine/scheduler/snapshot/encode-state.ts";
import type { ResultCodec } from "../../../src/engine/scheduler/snapshot/result-codec.ts";
import type { SchedulerState } from "../../../src/engine/scheduler/state.ts";

/** The codec for the results that tests use. */
export const textResults: ResultCodec = {
  encode: (result) => Buffer.from(String(result)),
  decode: (bytes) => Buffer.from(bytes).toString(),
};

export function encoded(state: SchedulerState): Uint8Array[] {
  return [...encodeState(state, textResults)];
}

/** Decodes a snapshot whose pieces are cut at arbitrary places. */
export function decoded(pieces: readonly Uint8Array[], cutBytes = 777): SchedulerState {
  const decoder = new StateDecoder(textResults);
  const all = Buffer.concat(pieces);
  for (let at = 0; at < all.length; at += cutBytes) decoder.push(all.subarray(at, at + cutBytes));
  return decoder.finish();
}

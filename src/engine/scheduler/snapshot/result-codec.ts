/**
 * Encodes the results of tasks, whose shape the scheduler does not know. A snapshot is fast if the
 * results are kept packed, as strings with one character for each byte. With hundreds of thousands
 * of small `Uint8Array`s, V8 would stop for 200 ms to collect garbage.
 */

import type { Phase } from "../state.ts";

/** `decode` returns a result that equals the encoded one. */
export interface ResultCodec {
  encode(result: unknown, phase: Phase): Uint8Array;
  /** The bytes belong to the caller, so the codec must copy them to keep them. */
  decode(bytes: Uint8Array, phase: Phase): unknown;
}

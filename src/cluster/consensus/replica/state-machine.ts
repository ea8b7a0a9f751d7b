/**
 * The interface between a replica and its state machine. Every member builds the same state from
 * the same commands in the same order.
 */

import type { LogIndex } from "../../../base/ids.ts";

/**
 * It must be deterministic: the same commands lead to the same state, at every member and in every
 * incarnation.
 */
export interface StateMachine {
  /**
   * Applies one committed command. It must not throw for a command that it rejects: all members
   * have that command in their logs, and would all fail.
   */
  apply(command: Uint8Array, index: LogIndex): void;
  /**
   * The current state, in pieces, with at least one byte. Nothing is applied before the last piece
   * is taken. The event loop gets a turn after every few milliseconds, so a piece should not exceed
   * some hundred kilobytes. The bytes of a piece must not change after it is returned.
   */
  encode(): Iterable<Uint8Array>;
  /**
   * Replaces the state with the output of `encode`, from this member or another. The bytes may come
   * in pieces of other sizes. Throws if they cannot be decoded.
   */
  decode(bytes: AsyncIterable<Uint8Array>): Promise<void>;
}

/**
 * The view that `map` gets from `text({ as: "bytes" })` and `fixedRecords()`. `emit` accepts it for
 * codecs of strings and bytes, so that a job can process bytes without copying or decoding them.
 */

import type { NodeBuffer } from "../platform-types.ts";

/**
 * A view of a part of a larger buffer, `bytes[start, end)`, without a copy. `map` gets views from
 * `text({ as: "bytes" })` and `fixedRecords()`, and can emit them with the codecs `string()` and
 * `bytes()`.
 *
 * All records share one view, so it is valid only during the call of `map` that received it. Use
 * `copy()` or `toString()` to keep its content.
 *
 * @example
 * ```ts
 * import { bytes, defineJob, fixedRecords, int, sum } from "sheaf";
 *
 * // Counts records of 16 bytes by their first 4, except those that begin with a zero.
 * export default defineJob({
 *   input: fixedRecords({ bytes: 16 }),
 *   intermediate: { key: bytes(), value: int() },
 *   map(_position, record, emit) {
 *     if (record.at(0) !== 0) emit(record.slice(0, 4), 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export class ByteView {
  /** The whole `Buffer`. It belongs to the engine: do not write to it. */
  bytes: NodeBuffer;
  /** The index in `bytes` of the view's first byte. */
  start: number;
  /** The index in `bytes` after the view's last byte. */
  end: number;

  /**
   * Creates a view of [start, end) of a buffer, by default of the whole buffer. In tests, use `of`.
   */
  constructor(bytes: NodeBuffer, start = 0, end = bytes.length) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /** Creates a view of a string, encoded as UTF-8, or of a copy of bytes. For tests of a job. */
  static of(content: string | Uint8Array): ByteView {
    return viewOf(Buffer.from(content));
  }

  /** The number of bytes in the view. */
  get length(): number {
    return this.end - this.start;
  }

  /** The byte at `index`, from 0; -1 outside the view. */
  at(index: number): number {
    const position = this.start + index;
    return index >= 0 && position < this.end ? this.bytes[position]! : -1;
  }

  /** A new view of the bytes [start, end) of this view. */
  slice(start: number, end = this.length): ByteView {
    return viewOf(this.bytes, this.start + start, Math.min(this.start + end, this.end));
  }

  /** A copy of the bytes, which you may keep. */
  copy(): Uint8Array {
    return Uint8Array.prototype.slice.call(this.bytes, this.start, this.end);
  }

  /** The bytes decoded as UTF-8; invalid bytes become U+FFFD. */
  toString(): string {
    return this.bytes.toString("utf8", this.start, this.end);
  }
}

/**
 * This is outside the class, because esbuild renames a class that refers to itself, and users see
 * the class name in messages.
 */
function viewOf(bytes: NodeBuffer, start?: number, end?: number): ByteView {
  return new ByteView(bytes, start, end);
}

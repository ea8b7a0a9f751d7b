/**
 * Copies the bytes of records in the fastest way for their length. A loop over single bytes takes 1
 * ns per byte, and a loop over four bytes at a time, through `DataView`s, 0.35 ns. The native copy
 * takes 45 ns per call, mostly to create a view of the source, and almost nothing per byte.
 */

import { viewOf } from "./byte-views.ts";

/** From this length on, the native copy is faster than a loop over single bytes. */
const LOOP_BYTES_MAX = 48;
/** Above this length, the native copy is faster than a loop over four bytes at a time. */
const WORD_LOOP_BYTES_MAX = 128;
/** A `DataView` takes as long to make as it saves on so many bytes. */
const VIEW_COST_BYTES = 256;
/**
 * In shared memory, such as a slot's, V8 copies and fills word by word, or even byte by byte. Node's
 * `fill` with bytes as its value runs at full speed, but takes longer to call.
 */
const FILLED_BYTES_MIN = 512;
const fill: (value: Uint8Array, start: number, end: number) => unknown = Buffer.prototype.fill;
const ZEROS = new Uint8Array(256);

/** Copies source[start, end) to `target` at `position`; returns the position after it. */
export function copyBytes(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  position: number,
): number {
  const length = end - start;
  if (length < LOOP_BYTES_MAX) {
    for (let i = 0; i < length; i++) target[position + i] = source[start + i]!;
  } else if (length < FILLED_BYTES_MIN || overlaps(source, start, target, position, length)) {
    target.set(source.subarray(start, end), position);
  } else {
    fill.call(target, source.subarray(start, end), position, position + length);
  }
  return position + length;
}

/** A new array, also of a Buffer, whose `slice` would be a view. */
export function copyOfBytes(source: Uint8Array, start: number, length: number): Uint8Array {
  if (length >= LOOP_BYTES_MAX) return new Uint8Array(source.subarray(start, start + length));
  const copy = new Uint8Array(length);
  copyBytes(source, start, start + length, copy, 0);
  return copy;
}

function overlaps(one: Uint8Array, at: number, other: Uint8Array, otherAt: number, length: number) {
  const distance = one.byteOffset + at - other.byteOffset - otherAt;
  return Math.abs(distance) < length && one.buffer === other.buffer;
}

/** The bytes of any array. */
export function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** Sets bytes[start, end) to 0. */
export function clearBytes(bytes: Uint8Array, start: number, end: number): void {
  fill.call(bytes, ZEROS, start, end);
}

/** Copies to one target. It is faster while the source stays the same. */
export class ByteCopier {
  readonly target: Buffer;
  readonly #targetView: DataView;
  /** The last source without a view, and the bytes that have come from it in a row. */
  #source: Uint8Array | undefined;
  #sourceBytes = 0;
  #viewed: Uint8Array | undefined;
  #sourceView: DataView | undefined;

  constructor(target: Buffer) {
    this.target = target;
    this.#targetView = viewOf(target);
  }

  /** Makes a view only once that would have paid, since the source may change often. */
  #views(source: Uint8Array, length: number): boolean {
    this.#sourceBytes = source === this.#source ? this.#sourceBytes + length : length;
    this.#source = source;
    if (this.#sourceBytes <= VIEW_COST_BYTES) return false;
    this.#sourceBytes = 0;
    this.#viewed = source;
    this.#sourceView = viewOf(source);
    return true;
  }

  /** Copies source[start, end) to the target at `position`; returns the position after it. */
  copy(source: Uint8Array, start: number, end: number, position: number): number {
    const length = end - start;
    if (length > WORD_LOOP_BYTES_MAX || (source !== this.#viewed && !this.#views(source, length)))
      return copyBytes(source, start, end, this.target, position);
    const from = this.#sourceView!;
    const to = this.#targetView;
    const last = length - 4;
    if (last < 0) {
      for (let i = 0; i < length; i++) this.target[position + i] = source[start + i]!;
      return position + length;
    }
    // Words that overlap copy up to 16 bytes without a branch, which the processor would misjudge.
    const second = ((7 - length) >> 31) & 4;
    to.setInt32(position, from.getInt32(start, true), true);
    to.setInt32(position + second, from.getInt32(start + second, true), true);
    to.setInt32(position + last - second, from.getInt32(start + last - second, true), true);
    to.setInt32(position + last, from.getInt32(start + last, true), true);
    for (let i = 8; i < length - 8; i += 4)
      to.setInt32(position + i, from.getInt32(start + i, true), true);
    return position + length;
  }
}

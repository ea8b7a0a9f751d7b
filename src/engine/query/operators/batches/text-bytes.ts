/** The UTF-8 bytes of a text column, for as long as they do not change. */

import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import { viewOf } from "../../../../base/bytes/byte-views.ts";

const HIGH_BITS = 0x80808080 | 0;
/** A call of the decoder costs as much as many slices. A slice keeps its window in memory. */
const WINDOW_BYTES = 4096;
const GAP_BYTES_MAX = 512;

export class TextBytes {
  readonly bytes: Buffer;
  readonly view: DataView;
  #window = "";
  #windowStart = 0;
  #lastStart = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.view = viewOf(bytes);
  }

  isAscii(start: number, end: number): boolean {
    const { view } = this;
    let bits = 0;
    if (end - start < 4) for (let at = start; at < end; at++) bits |= view.getUint8(at);
    else bits = view.getInt32(end - 4, true);
    for (let at = start; at < end - 4; at += 4) bits |= view.getInt32(at, true);
    return (bits & HIGH_BITS) === 0;
  }

  /** Where an index of `slice` is in the text [start, end). -1 within a surrogate pair. */
  offsetOf(start: number, end: number, index: number): number {
    if (Math.abs(index) >= end - start) return index < 0 ? start : end;
    if (index >= 0 ? this.isAscii(start, start + index) : this.isAscii(end + index, end))
      return (index < 0 ? end : start) + index;
    const { bytes } = this;
    let at = index < 0 ? end : start;
    let left = Math.abs(index);
    while (index < 0 && left > 0 && at > start) left -= unitsOfByte(bytes[--at]!);
    while (index > 0 && at < end && (left > 0 || unitsOfByte(bytes[at]!) === 0))
      left -= unitsOfByte(bytes[at++]!);
    return left < 0 ? -1 : at;
  }

  /** The `length` of the string. */
  units(start: number, length: number): number {
    if (this.isAscii(start, start + length)) return length;
    let units = 0;
    for (let at = start; at < start + length; at++) units += unitsOfByte(this.bytes[at]!);
    return units;
  }

  /** A length of -1 stands for `undefined`. */
  read(start: number, length: number): string | undefined {
    if (length < 0) return undefined;
    const end = start + length;
    const follows = (start - this.#lastStart) >>> 0 <= GAP_BYTES_MAX;
    const isDecoded = start >= this.#windowStart && end <= this.#windowStart + this.#window.length;
    this.#lastStart = start;
    if (!(isDecoded || follows) || length > GAP_BYTES_MAX || !this.isAscii(start, end))
      return readWtf8(this.bytes, start, end);
    if (!isDecoded) {
      this.#windowStart = start;
      this.#window = this.bytes.toString("latin1", start, start + WINDOW_BYTES);
    }
    return this.#window.slice(start - this.#windowStart, end - this.#windowStart);
  }
}

/** The first byte of a character counts for all of it. One of four bytes is a surrogate pair. */
function unitsOfByte(byte: number): number {
  return Number((byte & 0xc0) !== 0x80) + Number(byte >= 0xf0);
}

/**
 * Cells that are neither ASCII nor known to be UTF-8, as in a file in windows-1251. To decode one
 * takes far longer than to convert it byte by byte, or else to recognise it.
 */

import { KeyTable } from "../../../base/bytes/key-table.ts";
import type { DecodeCell } from "./cell-text.ts";

const TABLE_BYTES_MAX = 512 * 1024;

/** Converts the cells in which each byte is a character. */
export class SingleBytes {
  /** For each byte above ASCII: the length of its UTF-8, or 0 if it is no character, and that. */
  readonly #table = new Uint8Array(4 * 128);

  constructor(decode: DecodeCell) {
    for (let byte = 0x80; byte < 0x100; byte++) {
      try {
        const text = Buffer.from(decode(Buffer.of(byte)));
        if (text.length < 4) this.#table.set([text.length, ...text], 4 * (byte - 0x80));
      } catch {
        // It is invalid, or begins a longer character.
      }
    }
  }

  /**
   * Writes the UTF-8 of bytes[start, end) at `to`, and returns its end. -1 if a byte is no
   * character, or if the cell may be UTF-8, which the decoder decides.
   */
  convert(bytes: Uint8Array, start: number, end: number, to: number): number {
    const table = this.#table;
    let [next, isFirst] = [to, true];
    for (let at = start; at < end; at++) {
      const byte = bytes[at]!;
      if (byte < 0x80) {
        bytes[next++] = byte;
        continue;
      }
      const entry = 4 * (byte - 0x80);
      const mayBeUtf8 = isFirst && byte >= 0xc2 && at + 1 < end && bytes[at + 1]! >> 6 === 2;
      if (mayBeUtf8 || table[entry] === 0) return -1;
      isFirst = false;
      for (let i = 1; i <= table[entry]!; i++) bytes[next++] = table[entry + i]!;
    }
    return next;
  }
}

export class ForeignCells {
  readonly #cells = new KeyTable();
  readonly #texts: Buffer[] = [];

  /** The UTF-8 of the cell in bytes[start, end), if it has been kept. */
  get(bytes: Uint8Array, start: number, end: number): Buffer | undefined {
    const number = this.#cells.find(bytes, start, end);
    return number < 0 ? undefined : this.#texts[number];
  }

  keep(bytes: Uint8Array, start: number, end: number, text: string): void {
    if (this.#cells.sizeBytes < TABLE_BYTES_MAX)
      this.#texts[this.#cells.add(bytes, end, start)] = Buffer.from(text);
  }
}

export function isForeign(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if (bytes[at]! > 0x7f) return true;
  return false;
}

/**
 * Remembers the texts of a column's cells that are neither ASCII nor known to be UTF-8, as in a
 * file in windows-1251. To decode one takes far longer than to recognise it.
 */

import { KeyTable } from "../../../base/bytes/key-table.ts";

const TABLE_BYTES_MAX = 512 * 1024;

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

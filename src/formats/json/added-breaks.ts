/**
 * The line breaks that `json-source.ts` adds between records that touch each other, as in
 * `{...}{...}`. The reader of lines counts them, so they are subtracted from its offsets.
 *
 * What always holds: only the breaks in bytes that were read ahead are in memory.
 */

import type { InputFile } from "../../api/input.ts";

const NEWLINE = 0x0a;

export class AddedBreaks {
  #file: InputFile | undefined;
  /** The offsets of the breaks that are still needed, among the bytes with breaks. */
  #offsets: number[] = [];
  #forgotten = 0;

  /** Whether breaks were added to this file. */
  has(file: InputFile | undefined): boolean {
    return this.#offsets.length + this.#forgotten > 0 && file === this.#file;
  }

  /** Returns a piece of a file with a break before each of these indexes. */
  add(file: InputFile, piece: Buffer, offset: number, indexes: readonly number[]): Buffer {
    if (offset === 0) {
      this.#file = file;
      this.#offsets = [];
      this.#forgotten = 0;
    }
    if (indexes.length === 0) return piece;
    const broken = Buffer.allocUnsafe(piece.length + indexes.length);
    const first = offset + this.#forgotten + this.#offsets.length;
    let added = 0;
    let from = 0;
    for (const index of indexes) {
      piece.copy(broken, from + added, from, index);
      this.#offsets.push(first + index + added);
      broken[index + added++] = NEWLINE;
      from = index;
    }
    piece.copy(broken, from + added, from);
    return broken;
  }

  /** How many breaks were added before this offset. */
  before(offset: number): number {
    const offsets = this.#offsets;
    let low = 0;
    for (let high = offsets.length; low < high;) {
      const middle = (low + high) >> 1;
      if (offsets[middle]! < offset) low = middle + 1;
      else high = middle;
    }
    return this.#forgotten + low;
  }

  /** Forgets where the breaks before this offset are. */
  pass(offset: number): void {
    this.#forgotten += this.#offsets.splice(0, this.before(offset) - this.#forgotten).length;
  }
}

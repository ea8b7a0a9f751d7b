/** Reads columns of strings. A kernel finds the cells that stand for themselves. */

import { isAscii, isUtf8 } from "node:buffer";
import type { TextColumn as Texts } from "../../../api/batch.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { textColumn } from "../../rows/column-texts.ts";
import { ForeignCells, isForeign, SingleBytes } from "../cells/foreign-cells.ts";
import { BLANK } from "../csv-grammar.ts";
import { DECODED, DECODED_END, MARKS, type PieceCells, type ReadColumn } from "./piece-cells.ts";

/** Up to which length a text that begins so may stand for something else: `NULL`, `\N`, `="1"`. */
const DOUBTS = { N: 4, "\\": 2, "=": 255, " ": 255 };

export class TextColumns {
  readonly #cells: PieceCells;
  /** Those of the option `empty`. */
  readonly #emptyWords: readonly Buffer[];
  readonly #foreign = new Map<ReadColumn, ForeignCells>();
  #singles: SingleBytes | undefined;
  /** Whether the bytes of the piece are the UTF-8 of its texts. */
  #isPlain = true;
  #hasEscapes = false;

  constructor(cells: PieceCells) {
    const { whole, layout } = cells;
    this.#cells = cells;
    this.#emptyWords = Array.from(layout.spelling.empty ?? [], (word) => Buffer.from(word));
    whole.fill(0, MARKS, MARKS + 256);
    if (layout.grammar.quote !== -1) whole[MARKS + layout.grammar.quote] = 255;
    for (const [first, length] of Object.entries(DOUBTS))
      whole[MARKS + first.charCodeAt(0)] ||= length;
  }

  /** Starts on the piece with these bytes. */
  enter(bytes: Buffer): void {
    const { encoding, grammar } = this.#cells.layout;
    this.#hasEscapes = grammar.escaping !== -1 && bytes.includes(grammar.escaping);
    this.#isPlain =
      encoding.isConverted || encoding.name === "utf-8" ? isUtf8(bytes) : isAscii(bytes);
    this.#cells.functions.decodeInto(DECODED, DECODED_END);
  }

  read(column: ReadColumn, address: number): Texts {
    const cells = this.#cells;
    const places = new Int32Array(cells.whole.buffer, address, 2 * cells.found.count);
    const odd = cells.call(cells.functions.findTexts, column, MARKS, address);
    for (let i = 0; i < odd; i++) this.#decodeText(column, cells.odd[i]!, places);
    if (!this.#isPlain) this.#decodeForeign(column, places);
    if (this.#hasEscapes) this.#decodeEscaped(column, places);
    if (cells.layout.isPadded) this.#trim(column, places);
    for (const word of this.#emptyWords) this.#decodeEqual(word, column, places);
    return textColumn(cells.whole, places);
  }

  /** Removes the padding of the texts that are neither quoted nor decoded. */
  #trim(column: ReadColumn, places: Int32Array): void {
    const cells = this.#cells;
    const [whole, block] = [cells.whole, cells.block.byteOffset];
    for (let row = 0; row < cells.found.count; row++) {
      let start = places[2 * row]!;
      let end = start + places[2 * row + 1]!;
      if (end <= start || start !== block + cells.startOf(row, column.field)) continue;
      while (start < end && whole[start] === BLANK) start++;
      while (start < end && whole[end - 1] === BLANK) end--;
      places[2 * row] = start;
      places[2 * row + 1] = end - start;
      const isMarked = Math.min(end - start, 255) <= whole[MARKS + whole[start]!]!;
      if (isMarked || mayBeSpace(whole[start]!) || mayBeSpace(whole[end - 1]!))
        this.#decodeText(column, row, places);
    }
  }

  #decodeEscaped(column: ReadColumn, places: Int32Array): void {
    const { whole, found, layout } = this.#cells;
    const { escaping } = layout.grammar;
    for (let row = 0; row < found.count; row++) {
      let at = places[2 * row]!;
      const end = at + places[2 * row + 1]!;
      while (at < end && whole[at] !== escaping) at++;
      if (at < end) this.#decodeText(column, row, places);
    }
  }

  #decodeEqual(word: Buffer, column: ReadColumn, places: Int32Array): void {
    const [{ whole, found }, { length }] = [this.#cells, word];
    for (let row = 0; row < found.count; row++) {
      if (places[2 * row + 1] !== length) continue;
      let at = 0;
      while (at < length && whole[places[2 * row]! + at] === word[at]) at++;
      if (at === length) this.#decodeText(column, row, places);
    }
  }

  #decodeText(column: ReadColumn, row: number, places: Int32Array): unknown {
    const [value, { decodedEnd }] = [this.#cells.cell(column, row), this.#cells.functions];
    const end = decodedEnd.value;
    places[2 * row] = end;
    places[2 * row + 1] = -1;
    if (typeof value === "string" && end + 3 * value.length < DECODED_END) {
      places[2 * row + 1] = this.#cells.whole.write(value, end, 3 * value.length);
      decodedEnd.value = end + places[2 * row + 1]!;
    } else if (value !== undefined) this.#cells.leave(row);
    return value;
  }

  #decodeForeign(column: ReadColumn, places: Int32Array): void {
    const { count } = this.#cells.found;
    const [block, { decodedEnd }] = [this.#cells.block, this.#cells.functions];
    const known = this.#foreign.get(column) ?? new ForeignCells();
    this.#foreign.set(column, known);
    let to = decodedEnd.value;
    for (let row = 0; row < count; row++) {
      const start = this.#cells.startOf(row, column.field);
      const end = this.#cells.endOf(row, column.field);
      if (!isForeign(block, start, end)) continue;
      const converted = this.#converted(places, row, to);
      if (converted > to) {
        to = converted;
        continue;
      }
      const text = known.get(block, start, end);
      if (text !== undefined && to + text.length < DECODED_END) {
        places[2 * row] = to;
        places[2 * row + 1] = text.length;
        to = copyBytes(text, 0, text.length, this.#cells.whole, to);
        continue;
      }
      decodedEnd.value = to;
      const value = this.#decodeText(column, row, places);
      if (typeof value === "string") known.keep(block, start, end, value);
      to = decodedEnd.value;
    }
    decodedEnd.value = to;
  }

  /** Moves a text that the kernel has found to `to`, as UTF-8. Returns its end, or -1. */
  #converted(places: Int32Array, row: number, to: number): number {
    const { whole, layout } = this.#cells;
    const [start, length] = [places[2 * row]!, places[2 * row + 1]!];
    const isDecoded = start >= DECODED && start < DECODED_END;
    if (isDecoded || length < 0 || layout.isPadded || to + 3 * length >= DECODED_END) return -1;
    this.#singles ??= new SingleBytes(layout.encoding.decode);
    const end = this.#singles.convert(whole, start, start + length, to);
    if (end < 0) return end;
    noteFastPath("single bytes", 1);
    places[2 * row] = to;
    places[2 * row + 1] = end - to;
    return end;
  }
}

function mayBeSpace(byte: number): boolean {
  return byte < BLANK || byte > 0x7f;
}

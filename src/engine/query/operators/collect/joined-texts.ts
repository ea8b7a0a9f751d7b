/**
 * Makes a column of texts. They are joined, and one native call encodes many: a loop over the
 * characters of each takes 1.4 times as long for words. A text of `words` has its bytes already.
 * For as long as the texts are a few labels, they get a dictionary instead.
 */

import { BATCH_ROWS_USUAL, type Column } from "../../../../api/batch.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import type { FoundWords } from "../../../../api/words/found-words.ts";
import { type KnownText, lastWord } from "../../../../api/words/known-text.ts";
import { viewOf } from "../../../../base/bytes/byte-views.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { FOUND_FIELDS } from "../../../../kernels/table-places.ts";
import { textAt } from "../batches/columns.ts";
import { ResultDictionary } from "../batches/result-dictionary.ts";

const WORD_BYTES = 16;
const LABELS_MAX = 512;
/** For fewer characters, a loop is faster than a native call. */
const NATIVE_CHARS_MIN = 24;

export class JoinedTexts {
  #labels: ResultDictionary | undefined = new ResultDictionary(LABELS_MAX);
  /** The texts that are not encoded yet. */
  #joined = "";
  /** As those of a `TextColumn`. Of a text in `#joined`, it has only the length, in characters. */
  readonly #places = new Int32Array(2 * BATCH_ROWS_USUAL);
  readonly #writer = new ByteWriter();
  #encodedRows = 0;
  #isWellFormed = true;

  /** The bytes of the latest word, and views of them and of the writer's. */
  #source: Uint8Array = this.#writer.bytes;
  #from = viewOf(this.#source);
  #to = this.#from;
  /** The length of `#to`; 0 if the writer has other bytes now. */
  #toBytes = 0;

  add(row: number, text: string | undefined): void {
    if (this.#labels !== undefined) {
      try {
        this.#labels.codes[row] = this.#labels.codeOf(text);
        return;
      } catch {
        this.#dropLabels(row);
      }
    }
    const word = lastWord;
    if (word.value !== undefined && text === word.value && this.#addWord(row, word)) return;
    this.#places[2 * row + 1] = text === undefined ? -1 : text.length;
    if (text !== undefined) this.#joined += text;
  }

  /** Adds the texts of the rows before `end` again. */
  #dropLabels(end: number): void {
    const labels = this.#labels?.texts();
    this.#labels = undefined;
    for (let row = 0; labels && row < end; row++) this.add(row, labels.at(row));
  }

  /** It copies the same number of bytes for any word, which needs no branch on its length. */
  #addWord(row: number, { bytes, start, end }: KnownText): boolean {
    if (end - start > WORD_BYTES || start + WORD_BYTES > bytes.length) return false;
    if (this.#encodedRows < row) this.encode(row);
    const writer = this.#writer;
    const at = writer.position;
    if (bytes !== this.#source || at + WORD_BYTES > this.#toBytes) this.#makeViews(bytes);
    const from = this.#from;
    const to = this.#to;
    for (let i = 0; i < WORD_BYTES; i += 4)
      to.setInt32(at + i, from.getInt32(start + i, true), true);
    writer.position = at + end - start;
    this.#places[2 * row] = at;
    this.#places[2 * row + 1] = end - start;
    this.#encodedRows = row + 1;
    return true;
  }

  /** Adds the words from this index of their finder on, with one copy. Returns the next row. */
  addWords(
    firstRow: number,
    { bytes, finder: { found }, textEnd }: FoundWords,
    first: number,
  ): number {
    if (found[first]! >= textEnd) return firstRow;
    this.#dropLabels(firstRow);
    if (this.#encodedRows < firstRow) this.encode(firstRow);
    const writer = this.#writer;
    const places = this.#places;
    const shift = writer.position - found[first]!;
    writer.writeBytes(bytes, found[first]!, textEnd);
    if (writer.bytes.length !== this.#toBytes) this.#toBytes = 0;
    let row = firstRow;
    for (let at = first; found[at]! < textEnd; at += FOUND_FIELDS, row++) {
      places[2 * row] = found[at]! + shift;
      places[2 * row + 1] = found[at + 1]! - found[at]!;
    }
    this.#encodedRows = row;
    return row;
  }

  #makeViews(source: Uint8Array): void {
    this.#writer.reserve(WORD_BYTES);
    [this.#source, this.#toBytes] = [source, this.#writer.bytes.length];
    [this.#from, this.#to] = [viewOf(source), viewOf(this.#writer.bytes)];
  }

  /** Encodes the texts of the rows before `end`. */
  encode(end: number): void {
    if (this.#labels !== undefined) return;
    const [joined, places] = [this.#joined, this.#places];
    const [writer, first] = [this.#writer, this.#encodedRows];
    this.#joined = "";
    this.#encodedRows = end;
    writer.reserve(3 * joined.length);
    if (writer.bytes.length !== this.#toBytes) this.#toBytes = 0;
    const isLong = joined.length >= NATIVE_CHARS_MIN;
    if (isLong && writer.bytes.write(joined, writer.position) === joined.length) {
      writer.position = fillStarts(places, first, end, writer.position);
      return;
    }
    for (let row = first, from = 0; row < end; row++) {
      const [start, length] = [writer.position, places[2 * row + 1]!];
      places[2 * row] = start;
      if (length <= 0) continue;
      const text = joined.slice(from, from + length);
      from += length;
      writeWtf8(writer, text);
      places[2 * row + 1] = writer.position - start;
      this.#isWellFormed &&= writer.position - start === length || text.isWellFormed();
    }
  }

  /** The column of so many rows. It is valid until the next text is added. */
  take(count: number): Column {
    if (this.#labels !== undefined) return this.#labels.texts();
    this.encode(count);
    const [places, { bytes, position }, isText] = [this.#places, this.#writer, this.#isWellFormed];
    this.#writer.position = this.#encodedRows = 0;
    this.#isWellFormed = true;
    const at = (row: number) => textAt(bytes, places, row);
    if (!isText) return { kind: "values", at, isPrimitive: true };
    return { kind: "text", bytes: bytes.subarray(0, position), places, at };
  }
}

/** Lets the texts of these rows follow each other from `start` on. Returns where the last ends. */
function fillStarts(places: Int32Array, first: number, end: number, start: number): number {
  let at = start;
  for (let row = first; row < end; row++) {
    places[2 * row] = at;
    at += Math.max(0, places[2 * row + 1]!);
  }
  return at;
}

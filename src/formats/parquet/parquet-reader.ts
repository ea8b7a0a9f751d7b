/** Reads a split of Parquet files, and assembles the column values into rows. */

import type { Position, RecordReader, Segment, Split } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { knownField, noteFieldTexts } from "../../api/words/known-field.ts";
import { SheafError } from "../../base/error.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { type MakeRowOfColumns, type Row, rowOfColumnsMaker } from "../rows/make-row.ts";
import { type ColumnPiece, type GroupColumn, isFault, PageRoom } from "./column-piece.ts";
import { fieldsOf, type WantedField } from "./parquet-fields.ts";
import type { ParquetField, ParquetFile } from "./parquet-file.ts";
import { UnfitValue } from "./values/unfit-value.ts";

/** The file that is being read. */
interface OpenFile {
  readonly segment: Segment;
  readonly parquet: ParquetFile;
  readonly fields: readonly ParquetField[];
  /** One page buffer per field. */
  readonly rooms: readonly PageRoom[];
  /** The rows of the segment. */
  readonly first: number;
  readonly end: number;
}

export class ParquetReader implements RecordReader<Position, Row> {
  readonly key = new MovingPosition();
  readonly position = this.key;
  value: Row = {};
  readonly #segments: readonly Segment[];
  readonly #wanted: readonly WantedField[] | undefined;
  readonly #only: readonly string[] | undefined;
  readonly #reading: Reading;
  #next = 0;
  #finishedBytes = 0;
  #open: OpenFile | undefined;
  /** The columns of the current row group, by field. */
  #columns: readonly GroupColumn[] = [];
  /** The first row of the group. */
  #groupStart = 0;
  /** The next rows of the segment in this group: [#row, #rowsEnd). */
  #row = 0;
  #rowsEnd = 0;
  /** The values of the rows up to `#pieceEnd`, by field. */
  #pieces: ColumnPiece[] = [];
  #pieceEnd = 0;
  /** Builds a row from `#pieces`. It is regenerated when `#indexPattern` changes. */
  #makeRow: MakeRowOfColumns = () => ({});
  /** Which of the pieces have dictionary indices, as a string. */
  #indexPattern: string | undefined;
  /** The first dictionary-encoded string column, which probably holds the job's keys. */
  #texts: ColumnPiece | undefined;
  /** Whether a row of the piece may have a missing or unconvertible value. */
  #hasFaults = false;

  /** Reads all columns if `wanted` is undefined. With `only`, rows get no other fields. */
  constructor(
    split: Split,
    wanted: readonly WantedField[] | undefined,
    reading: Reading,
    only?: readonly string[],
  ) {
    this.#only = only;
    this.#segments = split.segments;
    this.#wanted = wanted;
    this.#reading = reading;
  }

  get bytesRead(): number {
    if (this.#open === undefined) return this.#finishedBytes;
    const { segment, first, end } = this.#open;
    const share = end === first ? 0 : (this.#row - first) / (end - first);
    return this.#finishedBytes + Math.floor(share * (segment.end - segment.start));
  }

  next(): boolean {
    const row = this.#row;
    if (row >= this.#pieceEnd) return false;
    this.#row = row + 1;
    this.key.at = row;
    const inGroup = row - this.#groupStart;
    this.value = this.#makeRow(this.#pieces, inGroup);
    if (this.#hasFaults) this.#check();
    const texts = this.#texts;
    if (texts !== undefined) knownField.number = texts.indices![inGroup - texts.start]!;
    return true;
  }

  fill(): boolean | Promise<boolean> {
    return this.#row < this.#rowsEnd ? this.#readPiece() : this.#openMore();
  }

  excerpt(charsMax: number): string {
    return excerptOf(jsonText(this.value), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const json = Buffer.from(jsonText(this.value));
    return json.length > bytesMax ? undefined : json;
  }

  close(): void {
    this.#next = this.#segments.length;
    this.#open = undefined;
    this.#columns = [];
    this.#row = this.#rowsEnd;
    this.#pieceEnd = this.#row;
    this.#pieces = [];
    this.#texts = undefined;
  }

  /** Replaces the pieces that have ended. Rows can then be read until the next one ends. */
  async #readPiece(): Promise<boolean> {
    const { fields, parquet } = this.#open!;
    const first = this.#row - this.#groupStart;
    let end = this.#rowsEnd - this.#groupStart;
    try {
      this.#pieces = await Promise.all(
        this.#columns.map(async (column, index) => {
          const piece = this.#pieces[index];
          return piece !== undefined && first < piece.end ? piece : column.pieceWith(first, end);
        }),
      );
    } catch (error) {
      throw parquet.failure(error);
    }
    if (this.#open === undefined) return false;
    for (const piece of this.#pieces) end = Math.min(end, piece.end);
    this.#pieceEnd = this.#groupStart + end;
    this.#hasFaults = this.#pieces.some(({ areAllValid }) => !areAllValid);
    this.#texts = this.#pieces.find(
      ({ indices, values }) => indices !== undefined && typeof values[0] === "string",
    );
    if (this.#texts !== undefined) noteFieldTexts(this.#texts.values as unknown[]);
    const haveIndices = this.#pieces.map(({ indices }) => indices !== undefined);
    const indexPattern = haveIndices.join();
    if (indexPattern !== this.#indexPattern) {
      this.#indexPattern = indexPattern;
      this.#makeRow = rowOfColumnsMaker(
        fields.map(({ name }) => name),
        haveIndices,
      );
    }
    return true;
  }

  /** Throws if a value of the current row is missing or unconvertible. */
  #check(): void {
    const refused = this.#open!.fields.findLast((field) =>
      isFault(this.value[field.name], field.isOptional),
    );
    if (refused !== undefined) throw this.#refused(refused, this.value);
  }

  async #openMore(): Promise<boolean> {
    while (this.#open !== undefined || (await this.#openNext())) {
      if (this.#openGroup()) return await this.#readPiece();
      const { segment } = this.#open!;
      this.#finishedBytes += segment.end - segment.start;
      this.#open = undefined;
    }
    return false;
  }

  async #openNext(): Promise<boolean> {
    const segment = this.#segments[this.#next];
    if (segment === undefined) return false;
    this.#next++;
    const { file, start, end } = segment;
    // The library is loaded by the first job that reads Parquet.
    const { ParquetFile } = await import("./parquet-file.ts");
    const parquet = await ParquetFile.open(file, this.#reading);
    // A file without rows may have any columns, as pandas writes it for an empty table.
    const all = parquet.rows === 0 ? [] : await fieldsOf(file, parquet, this.#wanted);
    const fields = all.filter(({ name }) => this.#only?.includes(name) ?? true);
    const rows = parquet.rowsOf(start, end);
    this.#open = { segment, parquet, fields, rooms: fields.map(() => new PageRoom()), ...rows };
    this.#indexPattern = undefined;
    this.#row = rows.first;
    this.#rowsEnd = rows.first;
    this.#pieceEnd = rows.first;
    this.key.moveToBlock(file, 0);
    return true;
  }

  /** Opens the next row group of the segment; false if there is none. */
  #openGroup(): boolean {
    const { parquet, fields, rooms, end } = this.#open!;
    const start = this.#rowsEnd;
    const group = parquet.groups.find(({ firstRow, rows }) => start < firstRow + rows);
    if (start >= end || group === undefined) return false;
    const { firstRow, rows } = group;
    const groupEnd = Math.min(end, firstRow + rows);
    this.#columns = parquet.openGroup(
      group,
      [start - firstRow, groupEnd - firstRow],
      fields,
      rooms,
    );
    this.#pieces = [];
    this.#groupStart = firstRow;
    this.#rowsEnd = groupEnd;
    return true;
  }

  /** The error for a value that is missing, or not of its kind. */
  #refused({ name, kind }: ParquetField, row: Row): SheafError {
    const found = row[name];
    delete row[name];
    const { file } = this.#open!.segment;
    const { why, advice } =
      found instanceof UnfitValue
        ? found
        : { why: "has no value", advice: `If that is right, read the column as "${kind}?".` };
    return new SheafError(
      "RECORD_INVALID",
      `Cannot read row ${this.key.at} of ${file.path}: its "${name}" ${why}. ${advice}`,
      { data: { file: file.path, offset: this.key.at } },
    );
  }
}

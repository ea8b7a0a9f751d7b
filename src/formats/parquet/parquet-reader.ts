/**
 * Reads a split of Parquet files. It holds the next rows as one piece of each column, and gives
 * them as batches or as records.
 */

import { type Batch, type BatchReader, batchRowsFor, rowRange } from "../../api/batch.ts";
import type { Position, RecordReader, Segment, Split } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { knownField, noteFieldTexts } from "../../api/words/known-field.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { type MakeRowOfColumns, type Row, rowOfColumnsMaker } from "../rows/make-row.ts";
import { CodedNumbers, findFaults, type GroupColumn, isFault, type Piece } from "./column-piece.ts";
import type { PlannedRanges } from "./pages/planned-ranges.ts";
import type { FileRooms } from "./pages/rooms.ts";
import type { ParquetField, ParquetFile } from "./parquet-file.ts";
import type { Pruner, RowRange } from "./pruning/pruner.ts";
import type { RowSelector } from "./pruning/row-selector.ts";
import type { Selection } from "./selection.ts";
import { refusedValue } from "./values/unfit-value.ts";

/** The file that is being read. */
interface OpenFile {
  readonly segment: Segment;
  readonly parquet: ParquetFile;
  readonly fields: readonly ParquetField[];
  readonly rooms: FileRooms;
  readonly ranges: PlannedRanges | undefined;
  readonly pruner: Pruner | undefined;
  /** The rows of the segment. */
  readonly first: number;
  readonly end: number;
}

export class ParquetReader implements RecordReader<Position, Row>, BatchReader {
  readonly batches: BatchReader = this;
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly countsRows = true;
  value: Row = {};
  span: Int32Array | undefined;
  readonly #segments: readonly Segment[];
  readonly #selection: Selection;
  readonly #reading: Reading;
  #next = 0;
  #finishedBytes = 0;
  #open: OpenFile | undefined;
  /** The columns of the current row group, by field. */
  #columns: readonly GroupColumn[] = [];
  /** The first row of the group, and the end of the segment's rows in it. */
  #groupStart = 0;
  #groupEnd = 0;
  /** The later rows of the group that are not skipped, the last ones first. */
  #wanted: RowRange[] = [];
  /** The next rows to read: [#row, #rowsEnd). */
  #row = 0;
  #rowsEnd = 0;
  #names: readonly string[] = [];
  /** The values of the rows [#pieceStart, #pieceEnd), by field. */
  #pieces: readonly Piece[] = [];
  #areDecoded = false;
  #selector: RowSelector | undefined;
  #pieceStart = 0;
  #pieceEnd = 0;
  /** The next rows of the pieces that are bad records, the last one first. */
  #faults: number[] = [];
  /** The next row that is a bad record, or `#pieceEnd`. */
  #goodEnd = 0;
  /** Builds a row from `#pieces`. It is made when a row is needed, for their kinds. */
  #makeRow: MakeRowOfColumns | undefined;
  /** The codes of the first column with a dictionary of texts, which may be the job's keys. */
  #codes: Int32Array | undefined;
  /** Whether a read may still write into the rooms. */
  #isLoading = false;

  constructor(split: Split, selection: Selection, reading: Reading) {
    this.#segments = split.segments;
    this.#selection = selection;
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
    this.showRow(row - this.#pieceStart);
    if (row === this.#goodEnd) this.#refuse();
    if (this.#codes !== undefined) knownField.number = this.#codes[row - this.#pieceStart]!;
    return true;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    const row = this.#row;
    const end = Math.min(this.#goodEnd, row + rowsMax);
    if (row >= end) return undefined;
    this.#row = end;
    this.key.at = end - 1;
    const all = rowRange(row - this.#pieceStart, end - this.#pieceStart);
    if (this.#selector === undefined) this.#decode();
    this.span = this.#selector && all;
    const rows = this.#selector?.select(this.#pieces, all[0]!, end - this.#pieceStart) ?? all;
    return { names: this.#names, columns: this.#pieces, rows };
  }

  moveTo(row: number): void {
    this.key.at = this.#pieceStart + row;
  }

  showRow(row: number): void {
    this.moveTo(row);
    if (!this.#areDecoded) this.#decode();
    this.value = (this.#makeRow ?? this.#prepareRows())(this.#pieces, row);
  }

  fill(): boolean | Promise<boolean> {
    if (this.#row < this.#pieceEnd) return true;
    return this.#row < this.#rowsEnd ? this.#readPieces() : this.#openMore();
  }

  excerpt(charsMax: number): string {
    return this.laterExcerpt()(charsMax);
  }

  laterExcerpt(): (charsMax: number) => string {
    const row = this.value;
    return (charsMax) => {
      const cells = Object.entries(row).map(([name, value]) => [name, value ?? null]);
      return excerptOf(jsonText(Object.fromEntries(cells)), charsMax);
    };
  }

  content(bytesMax: number): Uint8Array | undefined {
    const json = Buffer.from(jsonText(this.value));
    return json.length > bytesMax ? undefined : json;
  }

  close(): void {
    this.#next = this.#segments.length;
    this.#closeFile();
    this.#row = this.#rowsEnd;
    this.#pieceEnd = this.#row;
    this.#goodEnd = this.#row;
  }

  #closeFile(): void {
    if (!this.#isLoading) this.#open?.rooms.giveBack();
    this.#open?.ranges?.close();
    this.#open = undefined;
    this.#columns = [];
    this.#pieces = [];
    this.#codes = undefined;
  }

  /** Takes the next piece of each column. They end where the first page ends. */
  #readPieces(): boolean | Promise<boolean> {
    const { parquet } = this.#open!;
    const first = this.#row - this.#groupStart;
    const rowsEnd = this.#rowsEnd - this.#groupStart;
    const ends = this.#columns.map((column) => column.load(first, rowsEnd));
    const take = (all: readonly number[]): boolean => {
      this.#isLoading = false;
      if (this.#open === undefined) return false;
      const most = Math.min(rowsEnd, first + batchRowsFor(all.length));
      const end = all.reduce((least, each) => Math.min(least, each), most);
      try {
        this.#setPieces(
          this.#columns.map((column) => column.take(first, end)),
          end - first,
        );
      } catch (error) {
        throw parquet.failure(error);
      }
      return true;
    };
    if (ends.every((end) => typeof end === "number")) return take(ends);
    this.#isLoading = true;
    return Promise.all(ends).then(take, (error) => Promise.reject(parquet.failure(error)));
  }

  #setPieces(pieces: readonly Piece[], rows: number): void {
    const { fields } = this.#open!;
    const faults = new Set<number>();
    fields.forEach(({ column, isOptional }, index) => {
      if (column !== undefined) findFaults(pieces[index]!, isOptional, rows, faults);
    });
    this.#faults = [...faults].sort((a, b) => b - a);
    const before = this.#pieces;
    this.#pieces = pieces;
    this.#areDecoded = false;
    this.#pieceStart = this.#row;
    this.#pieceEnd = this.#row + rows;
    this.#findFault();
    if (pieces.some(({ kind }, index) => kind !== before[index]?.kind)) this.#makeRow = undefined;
    if (this.#makeRow !== undefined) this.#noteTexts();
  }

  #decode(): void {
    for (const piece of this.#pieces) if (piece instanceof CodedNumbers) piece.decode();
    this.#areDecoded = true;
  }

  #prepareRows(): MakeRowOfColumns {
    const areWhole = this.#open!.fields.map(
      ({ kind, column }) => kind === "int" || column?.type.words === "integers",
    );
    const kinds = this.#pieces.map(({ kind }) => kind);
    this.#makeRow = rowOfColumnsMaker(this.#names, kinds, areWhole);
    this.#noteTexts();
    return this.#makeRow;
  }

  #noteTexts(): void {
    this.#codes = undefined;
    for (const [index, piece] of this.#pieces.entries()) {
      const isStored = this.#open!.fields[index]!.column !== undefined;
      if (!isStored || piece.kind !== "text" || piece.codes === undefined) continue;
      this.#codes = piece.codes;
      noteFieldTexts(piece.texts.strings);
      return;
    }
  }

  #findFault(): void {
    const fault = this.#faults.pop();
    this.#goodEnd = fault === undefined ? this.#pieceEnd : this.#pieceStart + fault;
  }

  /** Throws for the current row, in which a value is missing or unfit. */
  #refuse(): never {
    this.#findFault();
    const refused = this.#open!.fields.findLast((field) =>
      isFault(this.value[field.name], field.isOptional),
    );
    throw refusedValue(refused!, this.value, this.#open!.segment.file, this.key.at);
  }

  async #openMore(): Promise<boolean> {
    while (this.#open !== undefined || (await this.#openNext())) {
      const { segment } = this.#open!;
      if (await this.#openRange()) return await this.#readPieces();
      this.#finishedBytes += segment.end - segment.start;
      this.#closeFile();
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
    const { selectedFields } = await import("./parquet-fields.ts");
    const parquet = await ParquetFile.open(file, this.#reading);
    const fields = await selectedFields(file, parquet, this.#selection);
    const rows = parquet.rowsOf(start, end);
    const { filter } = this.#selection;
    const pruner =
      filter && new (await import("./pruning/pruner.ts")).Pruner(parquet, fields, filter);
    const ranges = parquet.planRanges(
      fields,
      rows.first,
      rows.end,
      (it) => pruner?.verdictOn(it) === "none",
    );
    this.#open = {
      segment,
      parquet,
      fields,
      ranges,
      pruner,
      rooms: parquet.borrowRooms(),
      ...rows,
    };
    this.#selector = pruner?.selector(this.#open.rooms);
    const names = fields.map(({ name }) => name);
    if (jsonText(names) !== jsonText(this.#names)) this.#names = names;
    this.#makeRow = undefined;
    this.#row = rows.first;
    this.#rowsEnd = rows.first;
    this.#groupEnd = rows.first;
    this.#pieceEnd = rows.first;
    this.#goodEnd = rows.first;
    this.key.moveToBlock(file, 0);
    return true;
  }

  /** Moves to the next rows of the segment that are not skipped; false if there are none. */
  async #openRange(): Promise<boolean> {
    const open = this.#open!;
    while (this.#wanted.length === 0) {
      this.#skipTo(this.#groupEnd);
      if (this.#row >= open.end || this.#open !== open) return false;
      await this.#openGroup(open);
    }
    const [start, end] = this.#wanted.pop()!;
    this.#skipTo(this.#groupStart + start);
    this.#rowsEnd = this.#groupStart + end;
    return true;
  }

  #skipTo(row: number): void {
    const { filter } = this.#selection;
    if (filter !== undefined) filter.counts.skippedRows += row - this.#row;
    this.#row = row;
  }

  async #openGroup({ parquet, fields, rooms, ranges, pruner, end }: OpenFile): Promise<void> {
    const group = parquet.groups.find(({ firstRow, rows }) => this.#row < firstRow + rows)!;
    const { firstRow } = group;
    const own: RowRange = [this.#row - firstRow, Math.min(end - firstRow, group.rows)];
    const wanted = pruner ? await pruner.rangesIn(group, own) : [own];
    if (this.#open === undefined) return;
    if (pruner !== undefined && own[0] === 0) {
      const { counts } = this.#selection.filter!;
      counts.groups++;
      if (pruner.verdictOn(group) === "none") counts.skippedGroups++;
    }
    if (wanted[0]) this.#columns = parquet.openGroup(group, wanted[0], fields, rooms, ranges);
    this.#wanted = wanted.reverse();
    this.#groupStart = firstRow;
    this.#groupEnd = firstRow + own[1];
  }
}

/**
 * An open Parquet file: lists its columns, and reads ranges of rows. The bytes are read through the
 * same sources as those of other formats, so a file may be on S3 too.
 */

import * as zlib from "node:zlib";
import {
  type AsyncBuffer,
  type ColumnMetaData,
  type FileMetaData,
  parquetMetadataAsync,
  parquetScan,
  parquetSchema,
  type SchemaTree,
} from "hyparquet";
import { DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { compressors } from "hyparquet-compressors";
import { messageOf, SheafError } from "../../../../base/error.ts";
import { contentKey, type InputFile } from "../../input.ts";
import { UnreadableContent } from "../../input-error.ts";
import type { Reading } from "../../read/byte-source.ts";
import { ColumnPiece, type GroupColumn, type PageRoom } from "./column-piece.ts";
import { FlatColumn } from "./flat-column.ts";
import { columnsOf } from "./parquet-columns.ts";
import type { ParquetField } from "./parquet-fields.ts";
import type { StoredColumn } from "./parquet-values.ts";

/** Rows that are stored together, and the bytes of the file that hold them. */
interface RowGroup {
  readonly firstRow: number;
  readonly rows: number;
  readonly start: number;
  readonly end: number;
}

/** This thread caches the most recently used files, because a footer may be megabytes long. */
const FILES_MAX = 4;
const files = new Map<string, Promise<ParquetFile>>();

const DAMAGED = "It may be cut or damaged: write or fetch it again.";

/** Node's decompressors are faster than those in JavaScript, which are used if Node has none. */
const DECODING = {
  compressors: {
    ...compressors,
    GZIP: (input: Uint8Array) => zlib.gunzipSync(input),
    BROTLI: (input: Uint8Array) => zlib.brotliDecompressSync(input),
  },
  parsers: DEFAULT_PARSERS,
  // Bytes that are not marked as text are decoded later, if the job reads them as a string.
  utf8: false,
};

export class ParquetFile {
  readonly columns: readonly StoredColumn[];
  readonly groups: readonly RowGroup[];
  readonly #metadata: FileMetaData;
  readonly #schema: SchemaTree;
  readonly #file: InputFile;
  readonly #reading: Reading;

  /** Opens a file, or returns the one that this thread has open. */
  static async open(file: InputFile, reading: Reading): Promise<ParquetFile> {
    const key = contentKey(file);
    const opened = files.get(key) ?? readFooter(file, reading);
    files.delete(key);
    files.set(key, opened);
    if (files.size > FILES_MAX) files.delete(files.keys().next().value!);
    try {
      return await opened;
    } catch (error) {
      files.delete(key);
      throw error;
    }
  }

  constructor(file: InputFile, metadata: FileMetaData, reading: Reading) {
    this.#file = file;
    this.#reading = reading;
    this.columns = columnsOf(metadata);
    this.groups = groupsOf(metadata);
    this.#metadata = metadata;
    this.#schema = parquetSchema(metadata);
  }

  /** How many rows the file has. */
  get rows(): number {
    return this.groups.reduce((sum, { rows }) => sum + rows, 0);
  }

  /**
   * The rows [first, end) that belong to the bytes [start, end) of the file. Rows are spread evenly
   * over the bytes of their group, so a file can be cut anywhere, and each row belongs to one
   * segment.
   */
  rowsOf(start: number, end: number): { first: number; end: number } {
    return { first: this.#rowAt(start), end: this.#rowAt(end) };
  }

  /**
   * Opens columns for the rows [first, end) of a group, counted within the group. The stored bytes
   * of the columns are kept in memory until the last row is read. `rooms` has one page buffer per
   * column.
   */
  async openGroup(
    index: number,
    first: number,
    end: number,
    wanted: readonly ParquetField[],
    rooms: readonly PageRoom[],
  ): Promise<GroupColumn[]> {
    const open = async (field: ParquetField, column: number): Promise<GroupColumn> => {
      const name = field.column;
      const path = this.#schema.children.find(({ element }) => element.name === name)!;
      if (path.children.length > 0 || path.element.repetition_type === "REPEATED") {
        return await this.#nestedColumn(index, first, end, name);
      }
      const chunks = this.#metadata.row_groups[index]!.columns;
      const chunk = chunks.find(({ meta_data }) => meta_data?.path_in_schema[0] === name)!;
      const { element } = path;
      const decoder = { ...DECODING, ...chunk.meta_data!, pathInSchema: [name], element };
      const [start, chunkEnd] = bytesOf(chunk.meta_data!);
      const bytes = await bufferOf(this.#file, this.#reading).slice(start, chunkEnd);
      return new FlatColumn(
        bytes,
        { ...decoder, schemaPath: [this.#schema, path] },
        field,
        rooms[column]!,
      );
    };
    return await decoding(this.#file, Promise.all(wanted.map(open)));
  }

  /** Lists, maps and structures are decoded for all rows at once. */
  async #nestedColumn(
    index: number,
    first: number,
    end: number,
    column: string,
  ): Promise<GroupColumn> {
    const { firstRow } = this.groups[index]!;
    const file = bufferOf(this.#file, this.#reading);
    const metadata = this.#metadata;
    const scan = await parquetScan({ ...DECODING, file, metadata, columns: [column] });
    const range = { rowStart: firstRow + first, rowEnd: firstRow + end };
    const values = (await scan.readColumn({ column, ...range })) as ArrayLike<unknown>;
    const fixed = Array.from(values, (value) => value ?? undefined);
    const piece = new ColumnPiece([first, end], fixed, undefined, false);
    return { pieceWith: () => piece };
  }

  /** The error for stored values that cannot be decoded. */
  damage(error: unknown): SheafError {
    return damaged(this.#file, error);
  }

  #rowAt(offset: number): number {
    let row = 0;
    for (const { firstRow, rows, start, end } of this.groups) {
      if (offset <= start) return firstRow;
      if (offset < end) return firstRow + Math.ceil(((offset - start) / (end - start)) * rows);
      row = firstRow + rows;
    }
    return row;
  }
}

async function readFooter(file: InputFile, reading: Reading): Promise<ParquetFile> {
  if (file.compression !== "none") {
    const why = `it is compressed with ${file.compression}, and its columns are read in any order`;
    throw unreadable(file, why, "Decompress it first; Parquet compresses its columns itself.");
  }
  const buffer = bufferOf(file, reading);
  const head = Buffer.from(await buffer.slice(0, Math.min(4, file.sizeBytes)));
  if (head.toString("latin1") === "PARE") {
    throw unreadable(file, "it is encrypted", "Write it without encryption.");
  }
  if (head.toString("latin1") !== "PAR1") {
    throw unreadable(file, "it is not a Parquet file", "Leave it out of the input.");
  }
  // Geographic columns are returned as they are stored.
  const metadata = parquetMetadataAsync(buffer, { geoparquet: false });
  try {
    return new ParquetFile(file, await metadata, reading);
  } catch (error) {
    throw error instanceof SheafError ? error : unreadable(file, messageOf(error), DAMAGED, error);
  }
}

/** The file as hyparquet reads it. */
function bufferOf(file: InputFile, { open }: Reading): AsyncBuffer {
  return {
    byteLength: file.sizeBytes,
    async slice(start, end = file.sizeBytes) {
      const source = open(file, start, end);
      try {
        const bytes = Buffer.allocUnsafeSlow(end - start);
        let at = 0;
        while (at < bytes.length) {
          const count = await source.read(bytes, at, bytes.length);
          if (count === 0) throw new Error(`the file ends before byte ${end}`);
          at += count;
        }
        source.verify();
        return bytes.buffer;
      } finally {
        source.close();
      }
    },
  };
}

/** Waits for hyparquet, and adds the file name to its errors. */
async function decoding<T>(file: InputFile, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw damaged(file, error);
  }
}

function damaged(file: InputFile, error: unknown): SheafError {
  if (error instanceof SheafError) return error;
  const message = `Cannot read ${file.path} as Parquet: ${messageOf(error)}. ${DAMAGED}`;
  return new SheafError("INPUT_CORRUPT", message, { data: { file: file.path }, cause: error });
}

/** The error for a file whose footer cannot be read. */
function unreadable(
  file: InputFile,
  why: string,
  advice: string,
  cause?: unknown,
): UnreadableContent {
  const message = `Cannot read ${file.path} as Parquet: ${why}. ${advice}`;
  return new UnreadableContent(file, message, "INPUT_CORRUPT", cause);
}

function groupsOf({ row_groups }: FileMetaData): RowGroup[] {
  let firstRow = 0;
  let next = 0;
  return row_groups.map(({ columns, num_rows }) => {
    const chunks = columns.map(({ meta_data }) => bytesOf(meta_data!));
    const start = chunks.reduce((least, [from]) => Math.min(least, from), Number.MAX_SAFE_INTEGER);
    const end = chunks.reduce((most, [, to]) => Math.max(most, to), 0);
    const group = { firstRow, rows: Number(num_rows), start: Math.max(next, start), end };
    firstRow += group.rows;
    next = end;
    return group;
  });
}

/** The bytes of a column in a row group. */
function bytesOf(column: ColumnMetaData): [start: number, end: number] {
  // If there is no dictionary, some writers give it the offset 0.
  const start = Number(column.dictionary_page_offset || column.data_page_offset);
  return [start, start + Number(column.total_compressed_size)];
}

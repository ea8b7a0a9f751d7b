/**
 * Writes the rows of one part as a Parquet file. Rows are collected until they make a row group,
 * which is then encoded and appended to the part. So memory holds one row group, whatever the size
 * of the part.
 */

import type { SchemaElement } from "hyparquet";
import {
  type ColumnSource,
  ByteWriter as ParquetBytes,
  ParquetWriter,
  schemaFromColumnData,
} from "hyparquet-writer";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { type ParquetOutputKind, STORAGE, storedCell } from "./column-kinds.ts";

/** The maximum number of rows in a row group. */
export const GROUP_ROWS_MAX = 100_000;
/**
 * The approximate maximum size of a row group. The records of a job are measured as they are
 * encoded between map and reduce.
 */
export const GROUP_BYTES_MAX = 16 * 1024 * 1024;

/** The name and the type of a column. */
export interface ParquetOutputColumn {
  readonly name: string;
  readonly kind: ParquetOutputKind;
}

/** The part of `parquetOutput()`. */
export class ParquetPart {
  readonly #columns: readonly ParquetOutputColumn[];
  readonly #groups: RowGroups;

  constructor(columns: readonly ParquetOutputColumn[]) {
    this.#columns = columns;
    this.#groups = new RowGroups(
      columns.map(({ name }) => name),
      schemaOf(columns),
    );
  }

  /**
   * Adds a row of `recordBytes` bytes. A row with a value that does not fit is not added, and
   * throws `VALUE_INVALID`.
   */
  write(part: ByteWriter, row: readonly unknown[], recordBytes: number): void {
    const stored = this.#columns.map(({ name, kind }, index) => storedCell(name, kind, row[index]));
    this.#groups.add(part, stored, recordBytes);
  }

  finish(part: ByteWriter): void {
    this.#groups.finish(part);
  }
}

/** Collects rows whose values are as the library takes them. */
class RowGroups {
  readonly #names: readonly string[];
  readonly #bytes = new ParquetBytes();
  readonly #writer: ParquetWriter;
  #cells: unknown[][];
  #groupBytes = 0;

  constructor(names: readonly string[], schema: SchemaElement[]) {
    this.#names = names;
    this.#cells = names.map(() => []);
    this.#writer = new ParquetWriter({ writer: this.#bytes, schema, createdBy: "sheaf" });
  }

  add(part: ByteWriter, row: readonly unknown[], rowBytes: number): void {
    const cells = this.#cells;
    for (let index = 0; index < cells.length; index++) cells[index]!.push(row[index]);
    this.#groupBytes += rowBytes;
    const isFull = cells[0]!.length >= GROUP_ROWS_MAX || this.#groupBytes >= GROUP_BYTES_MAX;
    if (isFull) this.#writeGroup(part);
  }

  /** Writes the last row group and the metadata. */
  finish(part: ByteWriter): void {
    if (this.#cells[0]!.length > 0) this.#writeGroup(part);
    void this.#writer.finish();
    this.#flush(part);
  }

  #writeGroup(part: ByteWriter): void {
    const columnData = this.#names.map((name, index) => librarySource(name, this.#cells[index]!));
    void this.#writer.write({ columnData, rowGroupSize: GROUP_ROWS_MAX });
    this.#cells = this.#names.map(() => []);
    this.#groupBytes = 0;
    this.#flush(part);
  }

  /** Moves the encoded bytes to the part. */
  #flush(part: ByteWriter): void {
    const bytes = this.#bytes.getBytes();
    part.writeBytes(bytes, 0, bytes.length);
    this.#bytes.index = 0;
  }
}

/** A column of a row group, as the library takes it. */
export function librarySource(name: string, data: unknown[]): ColumnSource {
  const column = { name, data, offsetIndex: false };
  // The library's dictionary takes 0 and -0 for the same value.
  return data.some((cell) => Object.is(cell, -0)) ? { ...column, encoding: "PLAIN" } : column;
}

export function schemaOf(columns: readonly ParquetOutputColumn[]) {
  return schemaFromColumnData({
    columnData: columns.map(({ name, kind }) => ({ name, data: [], type: STORAGE[kind].type })),
  });
}

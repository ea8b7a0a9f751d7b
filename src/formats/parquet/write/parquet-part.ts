/**
 * Writes the rows of one part as a Parquet file. Rows are collected until they make a row group,
 * which is then encoded and appended to the part. So memory holds one row group, whatever the size
 * of the part.
 */

import type { SchemaElement } from "hyparquet";
import { ByteWriter as ParquetBytes, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { type ParquetOutputKind, STORAGE, storedCell } from "./column-kinds.ts";

/** The maximum number of rows in a row group. */
const GROUP_ROWS_MAX = 100_000;
/**
 * The approximate maximum size of a row group. The records are measured as they are encoded between
 * map and reduce.
 */
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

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
export class RowGroups {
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

  /** Writes the last row group and the metadata, which gets this schema. */
  finish(part: ByteWriter, schema = this.#writer.schema): void {
    if (this.#cells[0]!.length > 0) this.#writeGroup(part);
    this.#writer.schema = schema;
    void this.#writer.finish();
    this.#flush(part);
  }

  #writeGroup(part: ByteWriter): void {
    const columnData = this.#names.map((name, index) => {
      const data = this.#cells[index]!;
      const column = { name, data, offsetIndex: false };
      // The library's dictionary takes 0 and -0 for the same value.
      const hasMinusZero = data.some((cell) => Object.is(cell, -0));
      return hasMinusZero ? { ...column, encoding: "PLAIN" as const } : column;
    });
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

export function schemaOf(columns: readonly ParquetOutputColumn[]) {
  return schemaFromColumnData({
    columnData: columns.map(({ name, kind }) => ({ name, data: [], type: STORAGE[kind].type })),
  });
}

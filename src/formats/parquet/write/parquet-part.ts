/**
 * Writes the rows of one part as a Parquet file. Rows are collected until they make a row group,
 * which is then encoded and appended to the part. So memory holds one row group, whatever the size
 * of the part.
 */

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

export class ParquetPart {
  readonly #columns: readonly ParquetOutputColumn[];
  readonly #bytes = new ParquetBytes();
  readonly #writer: ParquetWriter;
  #cells: unknown[][];
  #groupBytes = 0;

  constructor(columns: readonly ParquetOutputColumn[]) {
    this.#columns = columns;
    this.#cells = columns.map(() => []);
    const schema = schemaOf(columns);
    this.#writer = new ParquetWriter({ writer: this.#bytes, schema, createdBy: "sheaf" });
  }

  /**
   * Adds a row of `recordBytes` bytes. A row with a value that does not fit is not added, and
   * throws `VALUE_INVALID`.
   */
  write(part: ByteWriter, row: readonly unknown[], recordBytes: number): void {
    const stored = this.#columns.map(({ name, kind }, index) => storedCell(name, kind, row[index]));
    for (const [index, cell] of stored.entries()) this.#cells[index]!.push(cell);
    this.#groupBytes += recordBytes;
    const isFull = this.#cells[0]!.length >= GROUP_ROWS_MAX || this.#groupBytes >= GROUP_BYTES_MAX;
    if (isFull) this.#writeGroup(part);
  }

  /** Writes the last row group and the metadata. */
  finish(part: ByteWriter): void {
    if (this.#cells[0]!.length > 0) this.#writeGroup(part);
    void this.#writer.finish();
    this.#flush(part);
  }

  #writeGroup(part: ByteWriter): void {
    const columnData = this.#columns.map(({ name, kind }, index) => {
      const data = this.#cells[index]!;
      const column = { name, data, type: STORAGE[kind].type, offsetIndex: false };
      // The library's dictionary takes 0 and -0 for the same value.
      const hasMinusZero = kind === "float" && data.some((cell) => Object.is(cell, -0));
      return hasMinusZero ? { ...column, encoding: "PLAIN" as const } : column;
    });
    void this.#writer.write({ columnData, rowGroupSize: GROUP_ROWS_MAX });
    this.#cells = this.#columns.map(() => []);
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

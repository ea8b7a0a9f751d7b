/** Reads the record batches of a segment, and gives their rows as columns or as records. */

import * as arrow from "@uwdata/flechette";
import { createTable } from "@uwdata/flechette/src/decode/table-from-ipc.js";
import { BATCH_ROWS_USUAL, type Fields } from "../../api/batch.ts";
import type { InputFile, Segment } from "../../api/input.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { counted } from "../../base/wording/numbers.ts";
import type { DataType } from "../../types/data-type.ts";
import {
  constantColumn,
  findFaults,
  isFault,
  type Piece,
  ValuePiece,
} from "../parquet/column-piece.ts";
import { FileRooms, type Rooms } from "../parquet/pages/rooms.ts";
import { fieldsOf } from "../parquet/parquet-fields.ts";
import type { ParquetField } from "../parquet/parquet-file.ts";
import type { Selection } from "../parquet/selection.ts";
import { unitedSchema } from "../parquet/table-schema.ts";
import { refusedValue } from "../parquet/values/unfit-value.ts";
import type { RowBlock } from "../rows/lazy-reader.ts";
import { type MakeRow, type Row, rowMaker } from "../rows/make-row.ts";
import {
  type ArrowBuffers,
  booleanPieces,
  dictionaryPieces,
  numberPieces,
  type TakePiece,
  textPieces,
} from "./arrow-columns.ts";
import { ArrowFile, failure } from "./arrow-file.ts";
import { mapField } from "./arrow-types.ts";
import { type Dictionaries, fieldReader, isReadAsText } from "./arrow-values.ts";

const { Type } = arrow;
/** About what a block has of its record batch. Its lists and bytes become values at once. */
const BLOCK_BYTES = 8 * 2 ** 20;
const EXACTLY = { useBigInt: true, useBigIntTimestamp: true, useDecimalInt: true };

export function arrowSchema(files: readonly InputFile[], selection: Selection): Promise<DataType> {
  return unitedSchema(files, selection, undefined, ArrowFile.open);
}

/** `sales.arrow: Arrow file, 12 columns`. */
export async function describeArrow(file: InputFile, selection: Selection): Promise<string> {
  const opened = await ArrowFile.open(file);
  await fieldsOf(file, opened, selection);
  const form = opened.footer ? "file" : "stream";
  return `${file.name}: Arrow ${form}, ${counted(opened.columns.length, "column")}`;
}

export async function* readRows(
  segment: Segment,
  selection: Selection,
): AsyncGenerator<RowBlock, void> {
  const { file, start } = segment;
  const opened = await ArrowFile.open(file);
  const all = await fieldsOf(file, opened, selection);
  const fields = all.filter(({ name }) => selection.only?.includes(name) ?? true);
  const dictionaries: Dictionaries = new Map();
  const rooms = FileRooms.borrow(opened);
  try {
    const readers = fields.map((field, at): ColumnReader => {
      const index = opened.columns.findIndex(
        ({ node }) => node.element === field.column?.node.element,
      );
      const read = fieldReader(file, field, opened.fields[index], dictionaries);
      const take = piecesOf(field, opened.fields[index], dictionaries, rooms.at(at));
      return { field, index, read, take };
    });
    const rows = new ArrowRows(file, readers);
    const used = new Set(readers.map(({ index }) => index));
    let before = await opened.rowsBefore(start);
    const batches = recordBatches(opened, segment, used, dictionaries);
    for await (const { columns, length, bytes, position } of batches) {
      const rowsMax = Math.min(BATCH_ROWS_USUAL, Math.ceil((length * BLOCK_BYTES) / bytes));
      for (let first = 0; first < length; first += rowsMax) {
        const [offset, count] = [before + first, Math.min(rowsMax, length - first)];
        yield {
          length: count,
          bytesRead: position - start,
          offsetAt: (row) => offset + row,
          storedAt: (row) => rows.storedAt(columns, first + row),
          recordAt: (row) => rows.checked(rows.storedAt(columns, first + row), offset + row),
          columns: () => rows.columnsOf(columns, first, count),
        };
      }
      before += length;
    }
  } finally {
    rooms.giveBack();
  }
}

/** Keeps `dictionaries` up to date for each record batch. Only the `used` columns may be read. */
async function* recordBatches(
  opened: ArrowFile,
  segment: Segment,
  used: ReadonlySet<number>,
  dictionaries: Dictionaries,
) {
  // Flechette would decode a dictionary again for each batch, so it is given only the indices.
  const valueFields = new Map<number, arrow.Field>();
  const withIndices = opened.fields.map((field) =>
    mapField(field, ({ type, ...rest }) => {
      if (type.typeId !== Type.Dictionary) return { ...rest, type };
      valueFields.set(type.id, { ...rest, type: type.dictionary });
      return { ...rest, type: type.indices };
    }),
  );
  const decode = (of: arrow.Field[], batch: arrow.RecordBatch) => {
    try {
      const schema = { fields: of, version: opened.version! };
      const { children } = createTable(
        { schema, dictionaries: [], records: [batch] } as never,
        EXACTLY,
      );
      return children.map(({ data }) => data[0] as unknown as ArrowColumn);
    } catch (error) {
      throw failure(segment.file, error);
    }
  };
  for await (const { dictionary, batch, position } of opened.batches(segment, used)) {
    if (dictionary !== undefined) {
      const values = dictionary.isDelta ? (dictionaries.get(dictionary.id) ?? []) : [];
      for (const value of decode([valueFields.get(dictionary.id)!], batch)[0] ?? [])
        values.push(value);
      dictionaries.set(dictionary.id, values);
      continue;
    }
    yield {
      columns: decode(withIndices, batch),
      length: batch.length!,
      bytes: batch.body!.length,
      position,
    };
  }
}

type ArrowColumn = ArrowBuffers & Iterable<unknown> & { at(row: number): never };

interface ColumnReader {
  readonly field: ParquetField;
  /** Among the columns of the file; -1 if it has none for the field. */
  readonly index: number;
  readonly read: (stored: never) => unknown;
  readonly take: TakePiece | undefined;
}

function piecesOf(
  field: ParquetField,
  stored: arrow.Field | undefined,
  dictionaries: Dictionaries,
  rooms: Rooms,
): TakePiece | undefined {
  if (field.column === undefined) {
    const constant = constantColumn(field.value);
    return (_buffers, _first, rows) => constant.take(0, rows);
  }
  const { type } = stored!;
  if (type.typeId === Type.Bool && field.convert === Boolean) return booleanPieces(rooms);
  if (!isReadAsText(field)) return numberPieces(type, field.column.node, field, rooms);
  if (type.typeId !== Type.Dictionary) return textPieces(rooms);
  return dictionaryPieces(() => dictionaries.get(type.id) ?? [], rooms);
}

class ArrowRows {
  readonly #file: InputFile;
  readonly #readers: readonly ColumnReader[];
  readonly #names: readonly string[];
  readonly #make: MakeRow;

  constructor(file: InputFile, readers: readonly ColumnReader[]) {
    this.#file = file;
    this.#readers = readers;
    this.#names = readers.map(({ field }) => field.name);
    this.#make = rowMaker(this.#names);
  }

  storedAt(stored: readonly ArrowColumn[], row: number): Row {
    try {
      return this.#make(
        this.#readers.map(({ read, index }) => read(stored[index]?.at(row) as never)),
      );
    } catch (error) {
      throw failure(this.#file, error);
    }
  }

  checked(record: Row, offset: number): Row {
    for (const { field } of this.#readers) {
      const isBad = field.column && isFault(record[field.name], field.isOptional);
      if (isBad) throw refusedValue(field, record, this.#file, offset);
    }
    return record;
  }

  /** Undefined if a row is bad or damaged. Its record then says why. */
  columnsOf(stored: readonly ArrowColumn[], first: number, length: number): Fields | undefined {
    const faults = new Set<number>();
    try {
      const columns = this.#readers.map(({ field, index, read, take }): Piece => {
        const whole = take?.(stored[index]!, first, length);
        if (whole) noteFastPath("arrow columns", length);
        const piece =
          whole ??
          new ValuePiece(Array.from({ length }, (_, row) => read(stored[index]!.at(first + row))));
        if (field.column) findFaults(piece, field.isOptional, length, faults);
        return piece;
      });
      return faults.size === 0 ? { names: this.#names, columns } : undefined;
    } catch {
      return undefined;
    }
  }
}

/**
 * Reads a flat (not nested) Parquet column from the stored bytes of a row group, page by page.
 * hyparquet decompresses and decodes the pages. Its row assembly is not used: it is made for nested
 * columns, and would take most of the time for flat ones.
 */

import type { DataPageHeader, DataReader, DecodedArray, PageHeader } from "hyparquet";
import { parquetHeader } from "hyparquet/src/column.js";
import { convert } from "hyparquet/src/convert.js";
import { decompressPage, readDataPage, readDataPageV2 } from "hyparquet/src/datapage.js";
import { readRleBitPackedHybrid } from "hyparquet/src/encoding.js";
import { readPlain } from "hyparquet/src/plain.js";
import { ColumnPiece, type GroupColumn, type PageRoom } from "./column-piece.ts";
import { decodeIndices } from "./decode-indices.ts";
import type { ParquetField } from "./parquet-fields.ts";
import { UnfitValue } from "./parquet-values.ts";
import { asciiTexts, safeIntegers } from "./plain-values.ts";

type ColumnDecoder = Parameters<typeof convert>[1];

/** How many values are converted at once. */
const CONVERTED_ROWS = 2048;

/** The non-null values of a page, and its definition levels. */
interface DecodedPage {
  readonly stored: DecodedArray;
  /** For each row 1 if it has a value, and 0 if not; undefined if all have one. */
  readonly levels: readonly number[] | undefined;
}

export class FlatColumn implements GroupColumn {
  readonly #reader: DataReader;
  readonly #decoder: ColumnDecoder;
  /** Like `#decoder`, but decodes no levels, because this class reads them itself. */
  readonly #valueDecoder: ColumnDecoder;
  /** Converts a stored value to the job's type. */
  readonly #toValue: (stored: unknown) => unknown;
  /** Whether `#toValue` returns stored numbers unchanged. */
  readonly #isNumber: boolean;
  /** The values that the pages refer to, already converted. */
  #dictionary: unknown[] = [];
  #isDictionaryFit = true;
  readonly #room: PageRoom;
  /** The rows [#start, #end) of the current page, if they need no conversion. */
  #piece: ColumnPiece | undefined;
  /** Otherwise, the stored value of each row; undefined for a null. */
  #stored: ArrayLike<unknown> = [];
  #convert: (stored: unknown) => unknown = () => undefined;
  #start = 0;
  #end = 0;

  constructor(
    bytes: ArrayBuffer,
    decoder: ColumnDecoder,
    { toValue, getsNumbers }: Pick<ParquetField, "toValue" | "getsNumbers">,
    room: PageRoom,
  ) {
    this.#room = room;
    this.#isNumber = getsNumbers;
    this.#reader = { view: new DataView(bytes), offset: 0 };
    this.#decoder = decoder;
    this.#valueDecoder = { ...decoder, schemaPath: decoder.schemaPath.slice(0, 1) };
    this.#toValue = toValue;
  }

  pieceWith(row: number): ColumnPiece {
    while (row >= this.#end) this.#nextPage(row);
    if (this.#piece !== undefined) return this.#piece;
    const end = Math.min(this.#end, row + CONVERTED_ROWS);
    const values = new Array<unknown>(end - row);
    for (let i = 0; i < values.length; i++) {
      const stored = this.#stored[row - this.#start + i];
      values[i] = stored === undefined ? undefined : this.#convert(stored);
    }
    return new ColumnPiece([row, end], values, undefined, false);
  }

  /** Moves to the next page, which is decoded only if it has the row. */
  #nextPage(row: number): void {
    const reader = this.#reader;
    if (reader.offset >= reader.view.byteLength) throw new Error("a column ends before its rows");
    const header = parquetHeader(reader);
    const at = reader.view.byteOffset + reader.offset;
    const bytes = new Uint8Array(reader.view.buffer, at, header.compressed_page_size);
    reader.offset += header.compressed_page_size;
    if (header.dictionary_page_header !== undefined) {
      this.#dictionary = this.#decodeDictionary(bytes, header);
      this.#isDictionaryFit = !this.#dictionary.some((value) => value instanceof UnfitValue);
      return;
    }
    const page = header.data_page_header ?? header.data_page_header_v2;
    if (page === undefined) return;
    this.#start = this.#end;
    this.#end += page.num_values;
    if (row >= this.#end) return;
    const hasIndices = page.encoding.endsWith("_DICTIONARY");
    const { levels, stored } = this.#decodePage(bytes, header);
    const values = hasIndices ? stored : convert(stored, this.#decoder);
    this.#piece = levels === undefined ? this.#wholePiece(values, hasIndices) : undefined;
    if (this.#piece !== undefined) return;
    this.#stored = levels === undefined ? values : withNulls(levels, values);
    this.#convert = hasIndices ? (index) => this.#dictionary[index as number] : this.#toValue;
  }

  /** The page as a piece, if each row has a value that needs no conversion. */
  #wholePiece(stored: DecodedArray, hasIndices: boolean): ColumnPiece | undefined {
    const rows = [this.#start, this.#end] as const;
    if (hasIndices) {
      const indices = stored instanceof Int32Array ? stored : Int32Array.from(stored);
      if (!areBelow(indices, this.#dictionary.length)) {
        throw new Error("a value is not in the dictionary");
      }
      return new ColumnPiece(rows, this.#dictionary, indices, this.#isDictionaryFit);
    }
    const numbers = this.#numbersOf(stored);
    return numbers && new ColumnPiece(rows, numbers, undefined, true);
  }

  #decodeDictionary(bytes: Uint8Array, header: PageHeader): unknown[] {
    const { type, element } = this.#decoder;
    const { num_values } = header.dictionary_page_header!;
    const page = this.#decompress(bytes, header.uncompressed_page_size);
    const isText = element.converted_type === "UTF8" || element.logical_type?.type === "STRING";
    const texts = isText && type === "BYTE_ARRAY" ? asciiTexts(page, num_values) : undefined;
    if (texts !== undefined) return texts.map(this.#toValue);
    const view = new DataView(page.buffer, page.byteOffset, page.byteLength);
    const stored = readPlain({ view, offset: 0 }, type, num_values, element.type_length);
    const values = convert(stored, this.#decoder);
    const numbers = this.#numbersOf(values);
    if (numbers !== undefined) return Array.from(numbers);
    return Array.from(values as ArrayLike<unknown>, this.#toValue);
  }

  /** The values as numbers, if the job gets them as numbers, and none of them loses a digit. */
  #numbersOf(values: DecodedArray): ArrayLike<number> | undefined {
    if (!this.#isNumber) return undefined;
    if (values instanceof BigInt64Array)
      return safeIntegers(values, this.#room.take(values.length));
    const isNumbers =
      values instanceof Int32Array ||
      values instanceof Float64Array ||
      values instanceof Float32Array;
    return isNumbers ? values : undefined;
  }

  #decodePage(bytes: Uint8Array, header: PageHeader): DecodedPage {
    const { data_page_header, uncompressed_page_size } = header;
    if (data_page_header === undefined) return this.#decodePageV2(bytes, header);
    const page = this.#decompress(bytes, uncompressed_page_size);
    if (this.#decoder.element.repetition_type === "REQUIRED") {
      return { levels: undefined, stored: this.#valuesOf(page, data_page_header) };
    }
    const rows = data_page_header.num_values;
    const view = new DataView(page.buffer, page.byteOffset, page.byteLength);
    const levelBytes = view.getUint32(0, true);
    const levels = hasAllValues(page, levelBytes, rows) ? undefined : levelsOf(view, rows);
    const num_values = levels?.reduce((sum, level) => sum + level, 0) ?? rows;
    const values = page.subarray(4 + levelBytes);
    return { levels, stored: this.#valuesOf(values, { ...data_page_header, num_values }) };
  }

  /** In a page of version 2, the levels come first, and are not compressed. */
  #decodePageV2(bytes: Uint8Array, header: PageHeader): DecodedPage {
    const page = header.data_page_header_v2!;
    const { num_values, num_nulls, encoding } = page;
    if (num_nulls > 0 || !(encoding === "PLAIN" || encoding.endsWith("_DICTIONARY"))) {
      const { definitionLevels, dataPage } = readDataPageV2(bytes, header, this.#decoder);
      return { levels: num_nulls > 0 ? definitionLevels : undefined, stored: dataPage };
    }
    const levelBytes = page.repetition_levels_byte_length + page.definition_levels_byte_length;
    let values = bytes.subarray(levelBytes);
    if (page.is_compressed !== false) {
      values = this.#decompress(values, header.uncompressed_page_size - levelBytes);
    }
    return { levels: undefined, stored: this.#valuesOf(values, { num_values, encoding }) };
  }

  /** The values of a page without levels, or their indices in the dictionary. */
  #valuesOf(
    page: Uint8Array,
    header: Pick<DataPageHeader, "num_values" | "encoding">,
  ): DecodedArray {
    const indices = header.encoding.endsWith("_DICTIONARY")
      ? decodeIndices(page, this.#room.take(header.num_values))
      : undefined;
    return indices ?? readDataPage(page, header as DataPageHeader, this.#valueDecoder).dataPage;
  }

  #decompress(bytes: Uint8Array, size: number): Uint8Array {
    const { codec, compressors } = this.#decoder;
    return decompressPage(bytes, size, codec, compressors);
  }
}

/**
 * Whether the levels of a page are a single run of ones, as for most columns: each row has a value.
 */
function hasAllValues(page: Uint8Array, levelBytes: number, rows: number): boolean {
  let header = 0;
  let at = 4;
  for (let shift = 0; at < 4 + levelBytes; shift += 7) {
    const byte = page[at++]!;
    header += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) break;
  }
  return header % 2 === 0 && header / 2 >= rows && page[at] === 1;
}

function areBelow(indices: Int32Array, limit: number): boolean {
  for (let i = 0; i < indices.length; i++) if (indices[i]! >= limit) return false;
  return true;
}

function levelsOf(view: DataView, rows: number): number[] {
  const levels = new Array<number>(rows);
  readRleBitPackedHybrid({ view, offset: 0 }, 1, levels);
  return levels;
}

function withNulls(levels: readonly number[], values: DecodedArray): unknown[] {
  let next = 0;
  return levels.map((level) => (level === 0 ? undefined : (values[next++] as unknown)));
}

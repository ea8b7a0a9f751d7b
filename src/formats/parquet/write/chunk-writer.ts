/**
 * Encodes the cells of a leaf as a chunk: a dictionary if the values repeat, and data pages
 * of version 1.
 *
 * What always holds: the bytes follow from the values alone, with and without kernels.
 */

import type { ColumnChunk, SchemaElement } from "hyparquet";
import { ByteWriter as ParquetBytes } from "hyparquet-writer";
import { serializeTCompactProtocol } from "hyparquet-writer/src/thrift.js";
import { unconvertStatistics } from "hyparquet-writer/src/unconvert.js";
import { assert } from "../../../base/assert.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { kernelOf, type PageMemory, Room } from "../../../kernels/page-memory.ts";
import { CELL_BYTES, LENGTH_BYTES, type NumberCells, TextCells } from "./cells.ts";
import { boundsOf } from "./chunk-statistics.ts";
import { STATED_BYTES_MAX } from "./footer.ts";
import type { NestedLeaf } from "./nested-cells.ts";
import { endOfTexts, type PageCells, pagesOf } from "./page-cells.ts";
import { compressPage, writeVarint } from "./snappy.ts";

/** A column with more distinct values, or with fewer than two rows for each, has no dictionary. */
const ENTRIES_MAX = 2 ** 15;
/** The most bytes of a length, a width and the header of a run. */
const RUN_HEAD_BYTES = 16;

/** From `parquet.thrift`, as are the ids in a page's header. The library would omit its statistics. */
const [DATA_PAGE, DICTIONARY_PAGE] = [0, 2];
const ENCODINGS = { PLAIN: 0, RLE: 3, RLE_DICTIONARY: 8 } as const;

interface Dictionary {
  readonly size: number;
  readonly entries: Buffer;
  readonly codes: Int32Array;
}

export class ChunkWriter {
  readonly #table: Room;
  readonly #entries: Room;
  readonly #codes: Room;
  readonly #levels: Room;
  readonly #values: Room;
  readonly #compressed: Room;
  readonly #header = new ParquetBytes();

  constructor(memory: PageMemory) {
    this.#table = new Room(memory);
    this.#entries = new Room(memory);
    this.#codes = new Room(memory);
    this.#levels = new Room(memory);
    this.#values = new Room(memory);
    this.#compressed = new Room(memory);
  }

  /** Appends the chunk to `part`. It begins at the byte `offset` of its file. */
  write(
    part: ByteWriter,
    offset: number,
    element: SchemaElement,
    cells: NumberCells | TextCells,
    nested?: NestedLeaf,
  ): ColumnChunk {
    const type = element.type!;
    const start = part.position;
    const dictionary = type === "BOOLEAN" ? undefined : this.#dictionaryOf(cells);
    const distinct = dictionary?.entries ?? cells.values;
    const bounds = boundsOf(distinct, element, this.#table);
    let sizeBytes = 0;
    if (dictionary !== undefined) {
      const header = {
        field_1: DICTIONARY_PAGE,
        field_7: { field_1: dictionary.size, field_2: ENCODINGS.PLAIN },
      };
      sizeBytes += this.#writePage(part, [this.#plain(distinct, type)], header);
    }
    const dataOffset = offset + part.position - start;
    const encoding = dictionary === undefined ? "PLAIN" : "RLE_DICTIONARY";
    const isRequired = nested
      ? nested.most.definition === 0
      : element.repetition_type === "REQUIRED";
    assert(!isRequired || cells.count === cells.rows, "a required column has no null");
    // If the last value is not the newest of the dictionary, the values are not sorted.
    const mayBeSorted =
      !nested &&
      (dictionary ? dictionary.codes.at(-1) === dictionary.size - 1 : bounds !== undefined);
    const pages = pagesOf(cells, mayBeSorted || dictionary === undefined, nested?.repetitions);
    for (const page of pages) {
      const rows = page.levels.length;
      const own = mayBeSorted &&
        pages.length > 1 && {
          null_count: BigInt(rows - page.count),
          ...boundsOf(page.values, element, this.#table),
        };
      const values = dictionary
        ? this.#indicesOf(dictionary, page)
        : this.#plain(page.values, type);
      const levels = isRequired ? [] : [this.#levelsOf(page, nested)];
      sizeBytes += this.#writePage(part, [...levels, values], {
        field_1: DATA_PAGE,
        field_5: {
          field_1: rows,
          field_2: ENCODINGS[encoding],
          field_3: ENCODINGS.RLE,
          field_4: ENCODINGS.RLE,
          field_5: own ? unconvertStatistics(own, element, STATED_BYTES_MAX) : undefined,
        },
      });
    }
    const null_count = BigInt(cells.rows - cells.count);
    return {
      file_offset: BigInt(offset),
      meta_data: {
        type,
        encodings: dictionary === undefined ? ["PLAIN", "RLE"] : ["PLAIN", "RLE", encoding],
        path_in_schema: nested?.path ?? [element.name],
        codec: "SNAPPY",
        num_values: BigInt(cells.rows),
        total_compressed_size: BigInt(part.position - start),
        total_uncompressed_size: BigInt(sizeBytes),
        data_page_offset: BigInt(dataOffset),
        ...(dictionary !== undefined && { dictionary_page_offset: BigInt(offset) }),
        statistics: { null_count, ...bounds },
      },
    };
  }

  #dictionaryOf(cells: NumberCells | TextCells): Dictionary | undefined {
    const { values, count } = cells;
    const most = Math.min(ENTRIES_MAX, count >> 1);
    if (most === 0) return undefined;
    const areTexts = cells instanceof TextCells;
    const [room, codes] = [this.#entries.bytes(values.length), this.#codes.int32s(count)];
    // At least half of the slots stay empty.
    const bits = 33 - Math.clz32(most - 1 || 1);
    const table = this.#table.int32s((areTexts ? 2 : 1) << bits);
    const kernel = kernelOf(values, room) && kernelOf(codes, table);
    const code = areTexts ? kernel?.codeTexts : kernel?.codeNumbers;
    table.fill(0);
    const size =
      code?.(
        values.byteOffset,
        count,
        codes.byteOffset,
        room.byteOffset,
        most,
        table.byteOffset,
        bits,
      ) ?? codePlainly(values, areTexts, codes, room, most);
    if (size < 0) return undefined;
    const end = areTexts ? endOfTexts(room, 0, size) : CELL_BYTES * size;
    return { size, entries: room.subarray(0, end), codes };
  }

  /** The values in the width of their type. */
  #plain(values: Buffer, type: SchemaElement["type"]): Buffer {
    if (type === "FIXED_LEN_BYTE_ARRAY" || type === "INT96") return this.#withoutLengths(values);
    if (type !== "INT32" && type !== "FLOAT" && type !== "BOOLEAN") return values;
    const count = values.length / CELL_BYTES;
    const bytes = this.#values.bytes(4 * count + 4);
    if (type === "FLOAT") {
      const doubles = new Float64Array(values.buffer, values.byteOffset, count);
      new Float32Array(bytes.buffer, bytes.byteOffset, count).set(doubles);
      return bytes.subarray(0, 4 * count);
    }
    const halves = new Int32Array(values.buffer, values.byteOffset, 2 * count);
    const lows =
      type === "INT32"
        ? new Int32Array(bytes.buffer, bytes.byteOffset, count)
        : this.#codes.int32s(count);
    for (let i = 0; i < count; i++) lows[i] = halves[2 * i]!;
    return bytes.subarray(0, type === "INT32" ? 4 * count : pack(lows, 1, bytes, 0));
  }

  #withoutLengths(values: Buffer): Buffer {
    const bytes = this.#values.bytes(values.length);
    const width = values.length === 0 ? 0 : values.readInt32LE();
    const [from, to] = [viewOf(values), viewOf(bytes)];
    let end = 0;
    for (let at = LENGTH_BYTES; at < values.length; at += LENGTH_BYTES + width, end += width) {
      if (width % 4 !== 0) copyBytes(values, at, at + width, bytes, end);
      else for (let i = 0; i < width; i += 4) to.setInt32(end + i, from.getInt32(at + i));
    }
    return bytes.subarray(0, end);
  }

  #indicesOf({ size, codes: all }: Dictionary, { first, count }: PageCells): Buffer {
    const codes = all.subarray(first, first + count);
    const bits = 32 - Math.clz32(size - 1 || 1);
    const bytes = this.#values.bytes(RUN_HEAD_BYTES + 2 * (codes.length + 8));
    bytes[0] = bits;
    // The kernel overwrites the number after its last one.
    const next = all[first + count];
    const end = count === 0 ? 1 : writePackedRun(codes, bits, bytes, 1);
    if (next !== undefined) all[first + count] = next;
    return bytes.subarray(0, end);
  }

  /** The repetition levels, if the leaf has any, and then the definition levels. */
  #levelsOf({ firstCell, levels }: PageCells, nested: NestedLeaf | undefined): Buffer {
    const bytes = this.#levels.bytes(2 * (RUN_HEAD_BYTES + 2 * (levels.length + 8)));
    if (nested === undefined) return bytes.subarray(0, writeLevels(levels, 1, bytes, 0));
    const ofPage = (all: Uint16Array) => all.subarray(firstCell, firstCell + levels.length);
    const { definition, repetition } = nested.most;
    const start = repetition && writeLevels(ofPage(nested.repetitions), repetition, bytes, 0);
    return bytes.subarray(0, writeLevels(ofPage(nested.definitions), definition, bytes, start));
  }

  /** Returns the size that the page and its header would have without compression. */
  #writePage(
    part: ByteWriter,
    pieces: readonly Buffer[],
    { field_1, ...rest }: { field_1: number; field_5?: object; field_7?: object },
  ): number {
    const size = pieces.reduce((sum, { length }) => sum + length, 0);
    const page = compressPage(pieces, this.#compressed);
    const header = this.#header;
    header.index = 0;
    serializeTCompactProtocol(header, {
      field_1,
      field_2: size,
      field_3: page.length,
      ...rest,
    } as never);
    part.writeBytes(header.getBytes(), 0, header.index);
    part.writeBytes(page, 0, page.length);
    return header.index + size;
  }
}

/** Does what the kernels in `assembly/parquet/dictionary.ts` do. */
function codePlainly(
  values: Buffer,
  areTexts: boolean,
  codes: Int32Array,
  entries: Buffer,
  most: number,
): number {
  const known = new Map<string, number>();
  for (let index = 0, at = 0, to = 0; index < codes.length; index++) {
    const end = at + (areTexts ? LENGTH_BYTES + values.readInt32LE(at) : CELL_BYTES);
    const key = values.toString("latin1", at, end);
    if (!known.has(key)) {
      if (known.size === most) return -1;
      known.set(key, known.size);
      to += entries.write(key, to, "latin1");
    }
    codes[index] = known.get(key)!;
    at = end;
  }
  return known.size;
}

type Numbers = Int32Array | Uint16Array | Buffer;

/** Writes their length, and one run of levels of at most `most`. Returns the end. */
function writeLevels(levels: Numbers, most: number, to: Buffer, at: number): number {
  const [start, bits] = [at + LENGTH_BYTES, 32 - Math.clz32(most)];
  const end = areEqual(levels)
    ? to.writeUIntLE(levels[0]!, writeVarint(to, start, 2 * levels.length), Math.ceil(bits / 8))
    : writePackedRun(levels, bits, to, start);
  to.writeInt32LE(end - start, at);
  return end;
}

/** Node compares bytes many times as fast as a loop does. */
function areEqual(levels: Numbers): boolean {
  const [bytes, width] = [
    Buffer.from(levels.buffer, levels.byteOffset, levels.byteLength),
    levels.BYTES_PER_ELEMENT,
  ];
  return bytes.subarray(width).equals(bytes.subarray(0, -width));
}

/** One run of packed numbers, in whole groups of eight. Returns its end. */
function writePackedRun(numbers: Numbers, bits: number, to: Buffer, at: number): number {
  const groups = Math.ceil(numbers.length / 8);
  const start = writeVarint(to, at, 2 * groups + 1);
  const end = start + groups * bits;
  to.fill(0, pack(numbers, bits, to, start), end);
  return end;
}

/** Packs numbers of at most 16 bits, from the lowest bit on. Returns the end. */
function pack(numbers: Numbers, bits: number, to: Buffer, start: number): number {
  const kernel = numbers instanceof Int32Array ? kernelOf(numbers, to) : undefined;
  const base = to.byteOffset;
  if (kernel) return kernel.pack(numbers.byteOffset, numbers.length, bits, base + start) - base;
  const view = new DataView(to.buffer, base, to.length);
  let at = start;
  let held = 0;
  let heldBits = 0;
  for (let i = 0; i < numbers.length; i++) {
    held |= numbers[i]! << heldBits;
    heldBits += bits;
    view.setInt32(at, held, true);
    at += heldBits >> 3;
    held >>>= heldBits & 24;
    heldBits &= 7;
  }
  return heldBits === 0 ? at : at + 1;
}

/**
 * Reads the pages of a *chunk*, which is one leaf column in one row group, one after the other.
 *
 * What always holds: memory holds the current page, the dictionary and a bounded number of bytes
 * ahead. A page that has a checksum is used only if the checksum is right.
 */

import { crc32 } from "node:zlib";
import type { CompressionCodec } from "hyparquet";
import type { Room } from "../../../kernels/page-memory.ts";
import { type Statistics, statisticsAt } from "../parquet-metadata.ts";
import type { SchemaNode } from "../parquet-schema.ts";
import { countOf, type DataPage, dataPageOf } from "./data-page.ts";
import { decodeRuns } from "./decode-runs.ts";
import { decodeValues, type StoredValues } from "./decode-values.ts";
import { decompressPage } from "./decompress-page.ts";
import { type PageHeader, readPageHeader } from "./page-header.ts";
import type { Rooms } from "./rooms.ts";
import { KERNEL_FIELDS, ThriftCursor } from "./thrift-cursor.ts";

/** The stored bytes of a file. */
export interface FileBytes {
  readonly sizeBytes: number;
  /** A page below this size is cheaper to download with its neighbours than to seek past. */
  readonly seekBytes?: number;
  /** Fills `target` with the bytes from `start` on. */
  read(target: Buffer, start: number, signal?: AbortSignal): Promise<void>;
}

/** Where a page begins, and how many rows of the group begin before it. */
interface PageStart {
  readonly offset: number;
  readonly row: number;
}

export interface Chunk {
  readonly leaf: SchemaNode;
  readonly codec: CompressionCodec;
  readonly start: number;
  /** No page begins here or later. The last one may end later, by a mistake of old writers. */
  readonly end: number;
  readonly entries: number;
  /** The page that this thread read last. Its next split looks for its rows from there on. */
  lastPage: PageStart;
  /** Set when they have been looked for; empty if the file has none. */
  statistics?: readonly PageStatistics[] | undefined;
}

/** Of the page with the rows [start, end) of its group. */
export interface PageStatistics extends Statistics {
  readonly start: number;
  readonly end: number;
}

/** A data page, in which the rows [firstRow, endRow) of the group begin. */
export interface RowsPage extends DataPage {
  readonly firstRow: number;
  readonly endRow: number;
}

/** The values of a dictionary, and the bytes that hold them. */
export interface Dictionary {
  readonly count: number;
  readonly bytes: Buffer;
}

/** A header, and where the page's bytes are. */
interface FoundPage {
  readonly header: PageHeader;
  readonly start: number;
  readonly end: number;
}

/** Most headers fit into the first size. Those with statistics of long values need more. */
export const HEADER_BYTES = [512, 16 * 1024, 1024 * 1024, 16 * 1024 * 1024];

export class ChunkPages {
  readonly leaf: SchemaNode;
  readonly #chunk: Chunk;
  readonly #file: FileBytes;
  readonly #aheadBytes: number;
  readonly #rooms: Rooms;
  readonly #fields: Float64Array;
  #next: PageStart;
  #dictionary: Dictionary | undefined;
  /** The bytes that were read last. */
  #window: Buffer = Buffer.alloc(0);
  #windowStart = 0;

  /**
   * Will read from the row `first` on, `aheadBytes` at a time. A page is in the rooms, and so it is
   * valid only until the next one is read.
   */
  constructor(file: FileBytes, chunk: Chunk, first: number, aheadBytes: number, rooms: Rooms) {
    this.#rooms = rooms;
    this.#fields = rooms.header.float64s(KERNEL_FIELDS);
    this.leaf = chunk.leaf;
    this.#chunk = chunk;
    this.#file = file;
    this.#aheadBytes = aheadBytes;
    const isBefore = first > 0 && chunk.lastPage.row <= first;
    this.#next = isBefore ? chunk.lastPage : { offset: chunk.start, row: 0 };
  }

  /**
   * The next page, or the one in which `row` begins; undefined at the end. Of the pages before that
   * row only the headers are read. In a list, the levels are needed too, to count the rows.
   */
  async next(row = -1): Promise<RowsPage | undefined> {
    const chunk = this.#chunk;
    const { seekBytes = 0 } = this.#file;
    let skipAheadBytes = 0;
    while (this.#next.offset < chunk.end) {
      const at = this.#next;
      const isWanted = at.row >= row;
      const found = await this.#find(at.offset, isWanted ? this.#aheadBytes : skipAheadBytes);
      const { header } = found;
      const isSmall = header.data !== undefined && header.storedBytes < seekBytes;
      skipAheadBytes = isSmall ? Math.max(this.#aheadBytes, 4 * seekBytes) : 0;
      const entries = header.data?.entries ?? 0;
      if (!(entries >= 0 && entries <= chunk.entries)) throw new Error("a page has too many rows");
      if (header.dictionarySize !== undefined && isWanted) await this.dictionary();
      const isSkipped = entries === 0 || (chunk.leaf.repetition === 0 && at.row + entries <= row);
      const page = isSkipped ? undefined : await this.#dataPage(found);
      const endRow = at.row + countOf(page?.repetitions, 0, entries);
      chunk.lastPage = at;
      this.#next = { offset: found.end, row: endRow };
      if (page !== undefined && endRow > row)
        return Object.assign(page, { firstRow: at.row, endRow });
    }
    return undefined;
  }

  /** Reads all headers of a flat column. Empty if one has no statistics. */
  async headerStatistics(): Promise<PageStatistics[]> {
    const pages: PageStatistics[] = [];
    for (let offset = this.#chunk.start; offset < this.#chunk.end;) {
      const found = await this.#find(offset, 0);
      const { entries = 0, statisticsOffset = 0 } = found.header.data ?? {};
      if (entries > 0) {
        if (statisticsOffset === 0) return [];
        const header = Buffer.from(await this.#bytes(offset, found.start, 0));
        const start = pages.at(-1)?.end ?? 0;
        pages.push({ ...statisticsAt(header, statisticsOffset), start, end: start + entries });
      }
      offset = found.end;
    }
    return pages;
  }

  /** Reads the dictionary, which is the first page. Not all pages need it. */
  async dictionary(): Promise<Dictionary> {
    if (this.#dictionary !== undefined) return this.#dictionary;
    const found = await this.#find(this.#chunk.start, 0);
    const { dictionarySize: count = -1, sizeBytes: size } = found.header;
    if (count < 0) throw new Error("a column lacks its dictionary");
    const stored = await this.#bytesOf(found, 0);
    const bytes = decompressPage(stored, size, this.#chunk.codec, this.#rooms.dictionary);
    this.#dictionary = { count, bytes };
    return this.#dictionary;
  }

  /** The values of a dictionary, or of a page that does not refer to one. */
  valuesOf(page: DataPage | Dictionary, room?: Room): StoredValues {
    return "count" in page
      ? decodeValues(page.bytes, page.count, "PLAIN", this.leaf.element, this.#rooms.bounds)
      : decodeValues(page.valueBytes, page.valueCount, page.encoding, this.leaf.element, room);
  }

  /** Decodes the indices of a page. Its first byte is their width. */
  indicesOf({ valueBytes, valueCount }: DataPage, dictionarySize: number): Int32Array {
    const indices = this.#rooms.indices.int32s(valueCount);
    return decodeRuns(valueBytes.subarray(1), valueBytes[0] ?? 0, dictionarySize - 1, indices);
  }

  async #dataPage(found: FoundPage): Promise<DataPage> {
    const chunk = this.#chunk;
    const rooms = this.#rooms;
    const { header, start } = found;
    if (rooms.held?.chunk === chunk && rooms.held.start === start) return rooms.held.page;
    rooms.held = undefined;
    const page = dataPageOf(header, await this.#bytesOf(found), chunk.codec, chunk.leaf, rooms);
    rooms.held = { chunk, start, page };
    return page;
  }

  async #find(offset: number, aheadBytes: number): Promise<FoundPage> {
    let failure: unknown;
    for (const length of HEADER_BYTES) {
      const end = Math.min(offset + length, this.#file.sizeBytes);
      const thrift = new ThriftCursor(await this.#bytes(offset, end, aheadBytes), 0, this.#fields);
      try {
        const header = readPageHeader(thrift);
        const start = offset + thrift.at;
        if (header.storedBytes >= 0 && header.sizeBytes >= 0) {
          return { header, start, end: start + header.storedBytes };
        }
        break;
      } catch (error) {
        failure = error;
      }
    }
    throw new Error(`no page begins at byte ${offset}`, { cause: failure });
  }

  async #bytesOf({ header, start, end }: FoundPage, ahead = this.#aheadBytes): Promise<Buffer> {
    const bytes = await this.#bytes(start, end, ahead);
    if (header.crc === undefined || header.crc >>> 0 === crc32(bytes)) return bytes;
    throw new Error(`the checksum of the page at byte ${start} is wrong`);
  }

  async #bytes(start: number, end: number, aheadBytes: number): Promise<Buffer> {
    const { sizeBytes } = this.#file;
    if (start < 0 || start > end || end > sizeBytes) throw new Error("a page is outside the file");
    const from = start - this.#windowStart;
    if (from >= 0 && from + end - start <= this.#window.length) {
      return this.#window.subarray(from, from + end - start);
    }
    // The header of the next page comes with the same read.
    const wantedEnd = Math.min(Math.max(end, start + aheadBytes), Math.max(end, this.#chunk.end));
    const length = Math.min(wantedEnd + HEADER_BYTES[0]!, sizeBytes) - start;
    const window = this.#rooms.stored.bytes(length);
    const kept = from >= 0 && from < this.#window.length ? this.#window.copy(window, 0, from) : 0;
    await this.#file.read(window.subarray(kept), start + kept);
    this.#window = window;
    this.#windowStart = start;
    return window.subarray(0, end - start);
  }
}

/** Whether the page has indices into the dictionary in the place of values. */
export function hasIndices({ encoding, valueCount }: DataPage): boolean {
  return valueCount > 0 && (encoding === "RLE_DICTIONARY" || encoding === "PLAIN_DICTIONARY");
}

/** The error for a chunk that has fewer rows than its group. */
export function columnEndsEarly(): Error {
  return new Error("a column ends before its rows");
}

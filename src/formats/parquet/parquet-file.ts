/**
 * An open Parquet file: lists its columns, says which rows a split has, and opens the columns of a
 * row group. `parquet-footer.ts` reads its footer, and `pages/` its pages.
 */

import { contentKey, type InputFile, isRemote } from "../../api/input.ts";
import { constantZone, type Zone } from "../../api/scan.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import type { TypeName } from "../../types/type-names.ts";
import { isTwin } from "../rows/twins.ts";
import { constantColumn, type GroupColumn } from "./column-piece.ts";
import { FlatColumn } from "./flat-column.ts";
import { FooterCache } from "./footer-cache.ts";
import { LeafCursor } from "./nested/leaf-cursor.ts";
import { NestedColumn } from "./nested/nested-column.ts";
import { isPlainStruct, nestedConversion, StructColumn } from "./nested/struct-column.ts";
import type { Conversion } from "./page-values.ts";
import { type Chunk, ChunkPages, type FileBytes, HEADER_BYTES } from "./pages/chunk-pages.ts";
import { UnknownEncoding } from "./pages/decode-values.ts";
import { hasCodec } from "./pages/decompress-page.ts";
import { PlannedRanges } from "./pages/planned-ranges.ts";
import { FileRooms, type Rooms } from "./pages/rooms.ts";
import {
  bytesInMemory,
  DAMAGED,
  ENCRYPTED,
  readFooter,
  storedBytesOf,
  unreadable,
} from "./parquet-footer.ts";
import {
  type FileSchema,
  type Metadata,
  type Statistics,
  type StoredChunk,
  statisticsAt,
} from "./parquet-metadata.ts";
import { leavesOf, type SchemaNode, type StoredColumn } from "./parquet-schema.ts";
import { readPageIndex } from "./pruning/page-index.ts";
import { zoneOf } from "./pruning/zones.ts";
import { textOf } from "./values/texts.ts";
import type { Convert } from "./values/unfit-value.ts";
import { bytesType, unmarkedType } from "./values/value-types.ts";

/** A field of the rows of one file. */
export type ParquetField = {
  readonly name: string;
  /** Undefined if the job names none. */
  readonly kind: TypeName | undefined;
  readonly isOptional: boolean;
} & (
  | ({ readonly column: StoredColumn } & Conversion)
  | {
      readonly column: undefined;
      /** The value of all rows. */
      readonly value: unknown;
      readonly isInFolder: boolean;
    }
);

/** Rows that are stored together, and the bytes of the file that hold them. */
export interface RowGroup {
  readonly firstRow: number;
  readonly rows: number;
  readonly start: number;
  readonly end: number;
  /** One for each leaf of the schema. */
  readonly chunks: readonly StoredChunk[];
}

const MIB = 1024 * 1024;

const files = new FooterCache<ParquetFile>();

/** How many bytes of a chunk are read at once, at most. A request over the network costs more. */
const AHEAD_BYTES = { local: MIB, remote: 8 * MIB };
/** The same for all chunks together. */
const ALL_AHEAD_BYTES = 32 * MIB;

const WRITE_AGAIN = "Write it again with the default settings of pyarrow or DuckDB.";

export class ParquetFile {
  readonly columns: readonly StoredColumn[];
  readonly groups: readonly RowGroup[];
  readonly rows: number;
  readonly schema: FileSchema;
  readonly heldBytes: number;
  readonly #tail: Buffer;
  readonly #file: InputFile;
  readonly #bytes: FileBytes;
  readonly #chunks = new Map<StoredChunk, Chunk>();
  readonly #unmarked = new Map<StoredColumn, Convert>();

  /** Opens a file, or returns the one that this thread has open. */
  static open(file: InputFile, reading: Reading): Promise<ParquetFile> {
    const bytes = storedBytesOf(file, reading);
    return files.get(contentKey(file), () =>
      readFooter(file, bytes, (footer) => new ParquetFile(file, footer, bytes)),
    );
  }

  private constructor(file: InputFile, metadata: Metadata, bytes: FileBytes) {
    this.#file = file;
    this.#tail = metadata.tail;
    this.heldBytes = metadata.tail.length;
    this.#bytes = this.heldBytes === file.sizeBytes ? bytesInMemory(metadata.tail) : bytes;
    this.schema = metadata.schema;
    this.columns = metadata.schema.columns;
    this.groups = groupsOf(metadata, this.columns.at(-1)?.node.endLeaf ?? 0);
    this.rows = this.groups.reduce((sum, { rows }) => sum + rows, 0);
  }

  /**
   * The rows [first, end) that belong to the bytes [start, end) of the file. Rows are spread evenly
   * over the bytes of their group, so a file can be cut anywhere, and each row belongs to one
   * segment.
   */
  rowsOf(start: number, end: number): { first: number; end: number } {
    return { first: this.#rowAt(start), end: this.#rowAt(end) };
  }

  /** Whether the statistics say that a column has only nulls. Its type then means nothing. */
  hasNoValues(column: StoredColumn): boolean {
    return this.groups.every(
      (it) => !column.isNested && this.statisticsIn(it, column).nulls === it.rows,
    );
  }

  statisticsIn({ chunks }: RowGroup, { node }: StoredColumn): Statistics {
    try {
      return statisticsAt(this.#tail, chunks[node.firstLeaf]!.data?.statisticsOffset ?? 0);
    } catch (error) {
      throw this.failure(error);
    }
  }

  zoneOf(group: RowGroup, field: ParquetField): Zone | undefined {
    if (field.column === undefined) return constantZone(field.value);
    return zoneOf(field, this.statisticsIn(group, field.column), group.rows, this.schema.writer);
  }

  /** Undefined if the file has none. Over the network, only a page index is worth reading. */
  async pageStatistics(group: RowGroup, { node }: StoredColumn): Promise<Chunk["statistics"]> {
    const chunk = this.#chunkOf(group, node);
    chunk.statistics ??= await readPageIndex(
      this.#bytes,
      group.chunks[node.firstLeaf]!,
      group.rows,
    );
    if (chunk.statistics === undefined && !isRemote(this.#file))
      chunk.statistics = await this.#withPages(chunk, (pages) => pages.headerStatistics());
    return chunk.statistics?.at(-1)?.end === group.rows ? chunk.statistics : undefined;
  }

  async #withPages<T>(chunk: Chunk, use: (pages: ChunkPages, rooms: Rooms) => Promise<T>) {
    const all = this.borrowRooms();
    const pages = new ChunkPages(this.#bytes, chunk, 0, 0, all.at(0));
    const result = await use(pages, all.at(0)).catch((error) =>
      Promise.reject(this.failure(error)),
    );
    all.giveBack();
    return result;
  }

  /**
   * The conversion of a column whose kind the job does not name. Byte arrays that are not marked as
   * texts are taken for texts, unless the first rows of the file show that they are none.
   */
  async usualConversion(column: StoredColumn): Promise<Convert> {
    const [group] = this.groups;
    if (column.type !== unmarkedType || group === undefined) return column.type.usual;
    if (!this.#unmarked.has(column)) {
      const hasBytes = await this.#withPages(this.#chunkOf(group, column.node), (pages, rooms) =>
        new FlatColumn(pages, { convert: textOf, kind: "string" }, rooms).beginsWithUnfit(),
      );
      this.#unmarked.set(column, hasBytes ? bytesType.usual : unmarkedType.usual);
    }
    return this.#unmarked.get(column)!;
  }

  /**
   * Plans the requests for the fields of the rows [first, end) of a remote file. Large chunks are
   * left out, and are read window by window.
   */
  planRanges(
    fields: readonly ParquetField[],
    first: number,
    end: number,
    isSkipped: (group: RowGroup) => boolean,
  ): PlannedRanges | undefined {
    if (!isRemote(this.#file) || first >= end) return undefined;
    const leaves = fields.flatMap(({ column }) => (column ? leavesOf(column.node) : []));
    const extents = this.groups.flatMap((group) => {
      const { firstRow, rows, chunks } = group;
      const endRow = firstRow + rows;
      const share = (Math.min(end, endRow) - Math.max(first, firstRow)) / rows;
      if (share <= 0 || isSkipped(group)) return [];
      const chunkBytesMax = Math.max(2 * MIB, share * AHEAD_BYTES.remote);
      // Each read of a page includes room for the next header, also at the end of a chunk.
      const padded = (at: number) => Math.min(at + 2 * HEADER_BYTES[0]!, this.#file.sizeBytes);
      let budget = ALL_AHEAD_BYTES;
      return leaves
        .flatMap(({ firstLeaf }) => {
          const { start = 0, end = 0 } = chunks[firstLeaf]!.data ?? {};
          const length = padded(end) - start;
          if (start <= 0 || length <= 0 || length > Math.min(chunkBytesMax, budget)) return [];
          budget -= length;
          return { start, end: start + length, firstRow, endRow };
        })
        .sort((a, b) => a.start - b.start);
    });
    return new PlannedRanges(this.#bytes, extents);
  }

  /** Opens the fields at the row `first` of a group. They read ahead about as far as `end`. */
  openGroup(
    group: RowGroup,
    [first, end]: readonly [number, number],
    fields: readonly ParquetField[],
    rooms: FileRooms,
    ranges?: PlannedRanges,
  ): GroupColumn[] {
    ranges?.enter(group.firstRow);
    const leaves = fields.map(({ column }) => (column === undefined ? [] : leavesOf(column.node)));
    const aheadBytesMax = Math.min(
      AHEAD_BYTES[isRemote(this.#file) ? "remote" : "local"],
      ALL_AHEAD_BYTES / leaves.flat().length,
    );
    let opened = 0;
    const pagesOf = (leaf: SchemaNode): ChunkPages => {
      const chunk = this.#chunkOf(group, leaf);
      const ownBytes = ((chunk.end - chunk.start) * (end - first)) / group.rows;
      const aheadBytes = Math.ceil(Math.min(aheadBytesMax, ownBytes));
      return new ChunkPages(ranges ?? this.#bytes, chunk, first, aheadBytes, rooms.at(opened++));
    };
    const flatOf = (leaf: SchemaNode, conversion: Conversion) =>
      new FlatColumn(pagesOf(leaf), conversion, rooms.at(opened - 1));
    return fields.map((field, index) => {
      if (field.column === undefined) return constantColumn(field.value);
      const { node, isNested } = field.column;
      if (!isNested) return flatOf(node, field);
      const isVerbatim = isTwin(field.name);
      if (!isVerbatim && isPlainStruct(node))
        return new StructColumn(node, (leaf) => flatOf(leaf, nestedConversion(leaf)));
      const cursors = leaves[index]!.map(
        (it) => new LeafCursor(pagesOf(it), nestedConversion(it, isVerbatim), rooms.at(opened - 1)),
      );
      return new NestedColumn(node, cursors, isVerbatim);
    });
  }

  /** The memory in which a reader decodes pages. It gives it back when it is done. */
  borrowRooms(): FileRooms {
    return FileRooms.borrow(this);
  }

  /** The error for pages that cannot be decoded. */
  failure(error: unknown): SheafError {
    if (error instanceof SheafError) return error;
    const { path } = this.#file;
    const failed = (code: SheafError["code"], why: string, advice: string) => {
      const message = `Cannot read ${path} as Parquet: ${why}. ${advice}`;
      return new SheafError(code, message, { data: { file: path }, cause: error });
    };
    if (error instanceof UnknownEncoding) {
      return failed("INPUT_UNREADABLE", "a page has an encoding that is too new", WRITE_AGAIN);
    }
    if (/allocation failed|allocate memory|Memory\.grow/i.test(messageOf(error))) {
      const advice = "Run fewer slots, or write the file again with smaller pages.";
      return failed("LIMIT_REACHED", "there is no memory for one of its pages", advice);
    }
    return failed("INPUT_CORRUPT", messageOf(error), DAMAGED);
  }

  #chunkOf({ chunks }: RowGroup, leaf: SchemaNode): Chunk {
    const stored = chunks[leaf.firstLeaf]!;
    const known = this.#chunks.get(stored);
    if (known !== undefined) return known;
    const { data, isEncrypted, isElsewhere } = stored;
    const refused = (why: string, advice: string) =>
      unreadable(this.#file, `its column "${leaf.element.name}" ${why}`, advice);
    if (data === undefined || isEncrypted) throw refused("is encrypted", ENCRYPTED);
    if (isElsewhere) throw refused("is stored in other files", "Give the job those files.");
    const { codec, start, end, entries } = data;
    if (codec === undefined || !hasCodec(codec)) {
      throw refused(`is compressed with ${codec ?? "an unknown codec"}`, WRITE_AGAIN);
    }
    const chunk = { leaf, codec, start, end, entries, lastPage: { offset: start, row: 0 } };
    this.#chunks.set(stored, chunk);
    return chunk;
  }

  #rowAt(offset: number): number {
    if (offset >= this.#file.sizeBytes) return this.rows;
    for (const { firstRow, rows, start, end } of this.groups) {
      if (offset <= start) return firstRow;
      if (offset < end) return firstRow + Math.ceil(((offset - start) / (end - start)) * rows);
    }
    return this.rows;
  }
}

/** The row groups that have rows. */
function groupsOf({ groups }: Metadata, leaves: number): RowGroup[] {
  let firstRow = 0;
  let next = 0;
  return groups.flatMap(({ chunks, rows }) => {
    if (rows === 0) return [];
    if (rows < 0 || chunks.length !== leaves)
      throw new Error("a row group does not fit the schema");
    let start = Number.MAX_SAFE_INTEGER;
    let end = 0;
    for (const { data } of chunks) {
      start = Math.min(start, data?.start ?? start);
      end = Math.max(end, data?.end ?? end);
    }
    const group = { firstRow, rows, start: Math.max(next, start), end, chunks };
    firstRow += rows;
    next = end;
    return [group];
  });
}

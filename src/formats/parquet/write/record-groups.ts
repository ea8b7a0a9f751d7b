/**
 * Collects the rows of one part until they make a row group, and writes it. Flat
 * columns are encoded here, and nested ones by the library.
 *
 * What always holds: a group ends after the same row, whether rows come alone or in batches.
 */

import type { ColumnChunk, KeyValue, RowGroup, SchemaElement, Statistics } from "hyparquet";
import { ByteWriter as ParquetBytes, ParquetWriter } from "hyparquet-writer";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { compiled } from "../../../base/compiled.ts";
import { PageMemory } from "../../../kernels/page-memory.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { CELL_BYTES, isBinary, NumberCells, TextCells } from "./cells.ts";
import { logicalBounds } from "./chunk-statistics.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import { encodeFooter, footerOf, MAGIC } from "./footer.ts";

/** A row group ends when it has so many rows, or so many bytes before they are encoded. */
const GROUP_ROWS_MAX = 100_000;
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

/** The values of a nested column, as the library takes them. */
class NestedCells {
  values: unknown[] = [];

  add(value: unknown): number {
    this.values.push(value);
    return 0;
  }

  clear(): void {
    this.values = [];
  }
}

export type ColumnCells = NumberCells | TextCells | NestedCells;

/** Adds rows of a batch to the cells of a column. */
export interface Feeding {
  /** The bytes of their texts. */
  bytesOf?(rows: Int32Array): number;
  add(rows: Int32Array, bytes: number): void;
}

/** The memories that no part uses. A task may write several outputs at once. */
const spare: PageMemory[] = [];

export class RecordGroups {
  readonly memory: PageMemory;
  readonly cells: readonly ColumnCells[];
  /** The elements of each column's schema. */
  readonly #columns: readonly (readonly SchemaElement[])[];
  readonly #chunks: ChunkWriter;
  readonly #addAll: (values: readonly unknown[]) => number;
  readonly #groups: RowGroup[] = [];
  /** What a row counts, besides its texts and nested values. */
  readonly #rowBytes: number;
  #rows = 0;
  #bytes = 0;
  /** The size of the file so far. */
  #offset = 0;

  constructor(columns: readonly (readonly SchemaElement[])[]) {
    const last = spare.pop();
    const memory = last?.isSwitchedOff === isSwitchedOff() ? last : new PageMemory();
    memory.clear();
    this.#columns = columns;
    this.memory = memory;
    this.#chunks = new ChunkWriter(memory);
    this.#rowBytes = CELL_BYTES * columns.length;
    const rowsMax = Math.min(GROUP_ROWS_MAX, Math.ceil(GROUP_BYTES_MAX / this.#rowBytes));
    this.cells = columns.map(([element]) => {
      const { type } = element!;
      if (type === undefined) return new NestedCells();
      if (isBinary(type)) return new TextCells(memory, rowsMax);
      return new NumberCells(memory, rowsMax, type !== "DOUBLE" && type !== "FLOAT");
    });
    this.#addAll = adderOf(this.cells);
  }

  /** Adds a row of stored values, of which the nested ones have `nestedBytes`. */
  addRow(part: ByteWriter, values: readonly unknown[], nestedBytes: number): void {
    this.#count(part, 1, this.#addAll(values) + nestedBytes);
  }

  /** Adds rows of a batch. If the group ends among them, it adds each half alone. */
  addRows(part: ByteWriter, feeds: readonly Feeding[], rows: Int32Array): void {
    const sizes = feeds.map((feed) => feed.bytesOf?.(rows) ?? 0);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const bytesLeft = GROUP_BYTES_MAX - this.#bytes - rows.length * this.#rowBytes;
    const rowsLeft = GROUP_ROWS_MAX - this.#rows;
    if (rows.length > 1 && (rows.length > rowsLeft || bytes >= bytesLeft)) {
      const half = rows.length > rowsLeft ? rowsLeft : rows.length >> 1;
      this.addRows(part, feeds, rows.subarray(0, half));
      this.addRows(part, feeds, rows.subarray(half));
      return;
    }
    for (const [index, feed] of feeds.entries()) feed.add(rows, sizes[index]!);
    this.#count(part, rows.length, bytes);
  }

  /** Writes the last row group and the footer. */
  finish(part: ByteWriter, metadata?: KeyValue[]): void {
    if (this.#rows > 0) this.#writeGroup(part);
    spare.push(this.memory);
    const footer = footerOf({
      schema: [{ name: "root", num_children: this.cells.length }, ...this.#columns.flat()],
      row_groups: this.#groups,
      num_rows: this.#groups.reduce((sum, { num_rows }) => sum + num_rows, 0n),
      ...(metadata && { key_value_metadata: metadata }),
    });
    if (this.#offset === 0) part.writeBytes(MAGIC, 0, MAGIC.length);
    const bytes = encodeFooter(footer);
    part.writeBytes(bytes, 0, bytes.length);
  }

  /** Must follow when rows were added to all cells. Their texts and nested values have `bytes`. */
  #count(part: ByteWriter, rows: number, bytes: number): void {
    this.#rows += rows;
    this.#bytes += bytes + rows * this.#rowBytes;
    if (this.#rows >= GROUP_ROWS_MAX || this.#bytes >= GROUP_BYTES_MAX) this.#writeGroup(part);
  }

  #writeGroup(part: ByteWriter): void {
    if (this.#offset === 0) {
      part.writeBytes(MAGIC, 0, MAGIC.length);
      this.#offset = MAGIC.length;
    }
    const start = part.position;
    const columns = this.cells.flatMap((cells, index) => {
      const elements = this.#columns[index]!;
      const offset = this.#offset + part.position - start;
      return cells instanceof NestedCells
        ? writeNested(part, offset, elements, cells.values)
        : this.#chunks.write(part, offset, elements[0]!, cells);
    });
    this.#groups.push({
      columns,
      num_rows: BigInt(this.#rows),
      total_byte_size: columns.reduce(
        (sum, { meta_data }) => sum + meta_data!.total_uncompressed_size,
        0n,
      ),
      total_compressed_size: BigInt(part.position - start),
    });
    for (const cells of this.cells) cells.clear();
    this.#offset += part.position - start;
    this.#rows = 0;
    this.#bytes = 0;
  }
}

/** Converts a row's values. In generated code each column has its own call, which V8 inlines. */
export function storerOf(
  stores: readonly ((value: unknown) => unknown)[],
): (values: readonly unknown[]) => unknown[] {
  const calls = stores.map((_, index) => `stores[${index}](values[${index}])`);
  const make = compiled<(all: typeof stores) => (values: readonly unknown[]) => unknown[]>(
    ["stores"],
    `return (values) => [${calls.join(", ")}];`,
  );
  return make?.(stores) ?? ((values) => stores.map((store, index) => store(values[index])));
}

/** Adds a row's stored values to their cells, and returns the bytes of its texts. */
function adderOf(cells: readonly ColumnCells[]): (values: readonly unknown[]) => number {
  const calls = cells.map((_, index) => `bytes += cells[${index}].add(values[${index}]);`);
  const make = compiled<(all: typeof cells) => (values: readonly unknown[]) => number>(
    ["cells"],
    `return (values) => { let bytes = 0; ${calls.join(" ")} return bytes; };`,
  );
  return make?.(cells) ?? ((values) => cells.reduce((sum, own, i) => sum + own.add(values[i]), 0));
}

/** Appends the chunks of a nested column, which begin at the byte `offset` of the file. */
function writeNested(
  part: ByteWriter,
  offset: number,
  elements: readonly SchemaElement[],
  values: unknown[],
): ColumnChunk[] {
  const writer = new ParquetBytes();
  const file = new ParquetWriter({
    writer,
    schema: [{ name: "root", num_children: 1 }, ...elements.map(physicalElement)],
  });
  writer.index = 0;
  writer.offset = offset;
  const column = { name: elements[0]!.name, data: values, offsetIndex: false };
  // The library's dictionary takes 0 and -0 for the same value.
  const hasFloats = elements.some(({ type }) => type === "DOUBLE" || type === "FLOAT");
  const isPlain = hasFloats && hasMinusZero(values);
  const columnData = [isPlain ? { ...column, encoding: "PLAIN" as const } : column];
  void file.write({ columnData, rowGroupSize: GROUP_ROWS_MAX });
  part.writeBytes(writer.getBytes(), 0, writer.index);
  const leaves = elements.filter(({ type }) => type !== undefined);
  return file.row_groups[0]!.columns.map((chunk, index) => {
    const [leaf, data] = [leaves[index]!, chunk.meta_data!];
    const { min_value, max_value, null_count = 0n, nan_count } = data.statistics as Counted;
    const hasBounds = min_value !== undefined && max_value !== undefined && !nan_count;
    const bounds = hasBounds ? logicalBounds(leaf, min_value, max_value) : undefined;
    return {
      ...chunk,
      meta_data: { ...data, type: leaf.type!, statistics: { null_count, ...bounds } },
    };
  });
}

type Counted = Statistics & { readonly nan_count?: bigint };

/** The values are converted already, so the library must not see what they stand for. */
function physicalElement(element: SchemaElement): SchemaElement {
  const { logical_type: logical, converted_type: converted, ...bare } = element;
  if (bare.type === undefined) return logical?.type === "VARIANT" ? bare : element;
  if (bare.type === "INT96") return { ...bare, type: "FIXED_LEN_BYTE_ARRAY", type_length: 12 };
  return converted === "UTF8" || converted === "JSON" ? { ...bare, converted_type: "UTF8" } : bare;
}

function hasMinusZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return Object.is(value, -0);
  if (ArrayBuffer.isView(value)) return false;
  return (Array.isArray(value) ? value : Object.values(value)).some(hasMinusZero);
}

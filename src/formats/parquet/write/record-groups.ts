/**
 * Collects the rows of one part until they make a row group, and writes it.
 *
 * What always holds: a group ends after the same row, whether rows come alone or in batches.
 */

import type { KeyValue, RowGroup, SchemaElement } from "hyparquet";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { compiled } from "../../../base/compiled.ts";
import { PageMemory } from "../../../kernels/page-memory.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { CELL_BYTES, cellsFor, type NumberCells, type TextCells } from "./cells.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import { encodeFooter, footerOf, MAGIC } from "./footer.ts";
import { NestedCells } from "./nested-cells.ts";

/** A row group ends when it has so many rows, or so many bytes before they are encoded. */
const GROUP_ROWS_MAX = 100_000;
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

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
    this.cells = columns.map((elements) =>
      elements[0]!.type
        ? cellsFor(memory, elements[0]!, rowsMax)
        : new NestedCells(memory, elements),
    );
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
    const offset = () => this.#offset + part.position - start;
    const columns = this.cells.flatMap((cells, index) =>
      cells instanceof NestedCells
        ? cells.leaves.map((leaf) =>
            this.#chunks.write(part, offset(), leaf.element, leaf.cells, leaf),
          )
        : this.#chunks.write(part, offset(), this.#columns[index]![0]!, cells),
    );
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

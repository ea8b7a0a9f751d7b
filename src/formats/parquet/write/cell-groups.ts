/**
 * Collects the rows of one part until they make a row group of Parquet, or a record batch of Arrow.
 *
 * What always holds: a group ends after the same row, whether rows come alone or in batches.
 */

import type { Batch, Column } from "../../../api/batch.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { compiled } from "../../../base/compiled.ts";
import { PageMemory, Room } from "../../../kernels/page-memory.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { CELL_BYTES, type ColumnCells } from "./cells.ts";

/** A row group ends when it has so many rows, or so many bytes before they are encoded. */
const GROUP_ROWS_MAX = 100_000;
const GROUP_BYTES_MAX = 16 * 1024 * 1024;

/** Adds rows of a batch to the cells of a column. */
export interface Feeding {
  /** The bytes of their texts. */
  bytesOf?(rows: Int32Array): number;
  add(rows: Int32Array, bytes: number): void;
}

/** See `ColumnFeed`. */
export interface NamedFeed {
  readonly name: string;
  prepare(source: Column | undefined, rows: Int32Array): Feeding | undefined;
}

/** The memories that no part uses. A task may write several outputs at once. */
const spare: PageMemory[] = [];

export abstract class CellGroups<Cells extends ColumnCells> {
  readonly memory: PageMemory;
  readonly cells: readonly Cells[];
  readonly #addAll: (values: readonly unknown[]) => number;
  /** What a row counts, besides its texts and nested values. */
  readonly #rowBytes: number;
  readonly #batchRows: Room;
  #sources = new Map<string, number>();
  #sourceNames: readonly string[] = [];
  #rows = 0;
  #bytes = 0;

  constructor(columns: readonly ((memory: PageMemory, rowsMax: number) => Cells)[]) {
    const last = spare.pop();
    const memory = last?.isSwitchedOff === isSwitchedOff() ? last : new PageMemory();
    memory.clear();
    this.memory = memory;
    this.#batchRows = new Room(memory);
    this.#rowBytes = CELL_BYTES * columns.length;
    const rowsMax = Math.min(GROUP_ROWS_MAX, Math.ceil(GROUP_BYTES_MAX / this.#rowBytes));
    this.cells = columns.map((make) => make(memory, rowsMax));
    this.#addAll = adderOf(this.cells);
  }

  /** Writes what the cells hold. */
  protected abstract writeGroup(part: ByteWriter, rows: number): void;

  /** Adds a row of stored values, of which the nested ones have `nestedBytes`. */
  addRow(part: ByteWriter, values: readonly unknown[], nestedBytes: number): void {
    this.#count(part, 1, this.#addAll(values) + nestedBytes);
  }

  /** False, and nothing added, if its rows must come as records. */
  addBatch(part: ByteWriter, batch: Batch, feeds: readonly NamedFeed[]): boolean {
    const { names } = batch;
    if (names !== this.#sourceNames) this.#sources = new Map(names.map((name, at) => [name, at]));
    this.#sourceNames = names;
    const rows = this.#batchRows.int32s(batch.rows.length);
    rows.set(batch.rows);
    const feedings: Feeding[] = [];
    for (const { name, prepare } of feeds) {
      const feeding = prepare(batch.columns[this.#sources.get(name) ?? -1], rows);
      if (feeding === undefined) return false;
      feedings.push(feeding);
    }
    this.#addRows(part, feedings, rows);
    return true;
  }

  /** Adds rows of a batch. If the group ends among them, it adds each half alone. */
  #addRows(part: ByteWriter, feeds: readonly Feeding[], rows: Int32Array): void {
    const sizes = feeds.map((feed) => feed.bytesOf?.(rows) ?? 0);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const bytesLeft = GROUP_BYTES_MAX - this.#bytes - rows.length * this.#rowBytes;
    const rowsLeft = GROUP_ROWS_MAX - this.#rows;
    if (rows.length > 1 && (rows.length > rowsLeft || bytes >= bytesLeft)) {
      const half = rows.length > rowsLeft ? rowsLeft : rows.length >> 1;
      this.#addRows(part, feeds, rows.subarray(0, half));
      this.#addRows(part, feeds, rows.subarray(half));
      return;
    }
    for (const [index, feed] of feeds.entries()) feed.add(rows, sizes[index]!);
    this.#count(part, rows.length, bytes);
  }

  /** Writes the last group. */
  protected close(part: ByteWriter): void {
    if (this.#rows > 0) this.#flush(part);
    spare.push(this.memory);
  }

  /** Must follow when rows were added to all cells. Their texts and nested values have `bytes`. */
  #count(part: ByteWriter, rows: number, bytes: number): void {
    this.#rows += rows;
    this.#bytes += bytes + rows * this.#rowBytes;
    if (this.#rows >= GROUP_ROWS_MAX || this.#bytes >= GROUP_BYTES_MAX) this.#flush(part);
  }

  #flush(part: ByteWriter): void {
    this.writeGroup(part, this.#rows);
    for (const cells of this.cells) cells.clear();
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

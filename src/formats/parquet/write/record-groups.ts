/** Writes the row groups of one part, and its footer. */

import type { KeyValue, RowGroup, SchemaElement } from "hyparquet";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { CellGroups } from "./cell-groups.ts";
import { cellsFor, type NumberCells, type TextCells } from "./cells.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import { encodeFooter, footerOf, MAGIC } from "./footer.ts";
import { NestedCells } from "./nested-cells.ts";

export class RecordGroups extends CellGroups<NumberCells | TextCells | NestedCells> {
  /** The elements of each column's schema. */
  readonly #columns: readonly (readonly SchemaElement[])[];
  readonly #chunks = new ChunkWriter(this.memory);
  readonly #groups: RowGroup[] = [];
  /** The size of the file so far. */
  #offset = 0;

  constructor(columns: readonly (readonly SchemaElement[])[]) {
    super(
      columns.map(
        (elements) => (memory, rowsMax) =>
          elements[0]!.type
            ? cellsFor(memory, elements[0]!, rowsMax)
            : new NestedCells(memory, elements),
      ),
    );
    this.#columns = columns;
  }

  /** Writes the last row group and the footer. */
  finish(part: ByteWriter, metadata?: KeyValue[]): void {
    this.close(part);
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

  protected writeGroup(part: ByteWriter, rows: number): void {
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
      num_rows: BigInt(rows),
      total_byte_size: columns.reduce(
        (sum, { meta_data }) => sum + meta_data!.total_uncompressed_size,
        0n,
      ),
      total_compressed_size: BigInt(part.position - start),
    });
    this.#offset += part.position - start;
  }
}

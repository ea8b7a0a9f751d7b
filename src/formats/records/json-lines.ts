/**
 * Writes the rows of a batch as lines of JSON. Optional records and the items of lists are first
 * made lines too.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  type Items,
  itemsOf,
  type TextColumn,
  withoutNull,
} from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { ENCODED_BYTES_MAX, encodedColumn, NOT_READ } from "../rows/encoded-column.ts";
import { isAscending, placeItems } from "../rows/list-items.ts";
import { allFieldsOf } from "../rows/record-shapes.ts";
import { BatchLines, type LineCell, type LineStyle } from "./batch-lines.ts";
import { JsonLeaves } from "./json-leaves.ts";
import type { BatchRoom } from "./record-encoder.ts";

const [NEWLINE, COMMA, OPEN, CLOSE] = [0x0a, 0x2c, 0x5b, 0x5d];
const NULL = "null";

export class JsonLines {
  readonly #write: LineStyle["write"];
  readonly #end: string;
  #known: { readonly frame: string; readonly lines: BatchLines } | undefined;
  /** By the index of a cell. */
  readonly #inner: JsonLines[] = [];
  /** For the values within a cell: their rows, and their lines. */
  #rows: Int32Array | undefined;
  #lines: ByteWriter | undefined;

  /** `end` follows each line. */
  constructor(write: LineStyle["write"], end = "\n") {
    this.#end = end;
    this.#write = write;
  }

  /** As that of `BatchLines`. */
  append(
    part: ByteWriter,
    { texts, cells }: JsonLeaves,
    rows: Int32Array,
    room: BatchRoom,
  ): boolean {
    if (cells.length === 0 || room.placed === undefined) return false;
    const frame = texts.join("\n");
    if (this.#known?.frame !== frame) {
      const fields = cells.map((_, at) => [String(at), texts[at]!] as const);
      const style = { fields, end: texts.at(-1) + this.#end, separator: -1, missing: NULL };
      this.#known = { frame, lines: new BatchLines({ ...style, write: this.#write }) };
    }
    const written = cells.map((cell, at): LineCell => {
      if (cell.kind !== "values" || cell.at.json) return cell;
      const column = withoutNull(cell);
      const [items, present] = [itemsOf(column), allFieldsOf(column)?.present];
      if (!items && !present) return cell;
      this.#inner[at] ??= new JsonLines(this.#write);
      const own = items
        ? this.#inner[at].#listsOf(items, rows, room)
        : this.#inner[at].#recordsOf(column, present!, rows, room);
      return own ? { kind: "written", texts: own } : cell;
    });
    return this.#known.lines.append(part, written, rows, room);
  }

  /** Undefined if the values must be written one by one. */
  #linesOf(leaves: JsonLeaves, rows: Int32Array, { placed }: BatchRoom): ByteWriter | undefined {
    this.#lines ??= new ByteWriter();
    const lines = this.#lines;
    lines.position = 0;
    const flushIfLarge = (): void => {
      if (lines.position > ENCODED_BYTES_MAX) throw new RangeError("The values are too large.");
    };
    try {
      const room = { placed, blocks: { blockBytes: Number.POSITIVE_INFINITY, flushIfLarge } };
      return rows.length === 0 || this.append(lines, leaves, rows, room) ? lines : undefined;
    } catch {
      return undefined;
    }
  }

  #recordsOf(
    column: Column,
    present: Int32Array,
    rows: Int32Array,
    room: BatchRoom,
  ): TextColumn | undefined {
    this.#rows ??= new Int32Array(BATCH_ROWS_MAX);
    const own = this.#rows.subarray(0, listPresent(present, rows, this.#rows));
    const leaves = new JsonLeaves(own);
    const lines = leaves.addRecords(column) && this.#linesOf(leaves, own, room);
    if (!lines) return undefined;
    noteFastPath("written optionals", rows.length);
    lines.writeText(NULL);
    const bytes = lines.written();
    return { kind: "text", bytes, places: placeLines(bytes, present, rows), at: NOT_READ };
  }

  #listsOf({ places, column }: Items, rows: Int32Array, room: BatchRoom): TextColumn | undefined {
    this.#rows ??= new Int32Array(BATCH_ROWS_MAX);
    const [count, itemRows] = placeItems(places, rows, this.#rows);
    if (count < rows.length || !isAscending(itemRows)) return undefined;
    const leaves = new JsonLeaves(itemRows);
    leaves.add(column);
    const bytes = this.#linesOf(leaves, itemRows, room)?.bytes;
    if (bytes === undefined) return undefined;
    noteFastPath("written lists", rows.length);
    let from = 0;
    return encodedColumn(rows, (to, row) => {
      const length = places[2 * row + 1]!;
      if (length <= 0) return to.writeText(length < 0 ? NULL : "[]");
      let end = from;
      for (let left = length; left > 0; left--) {
        while (bytes[end] !== NEWLINE) end++;
        bytes[end++] = left === 1 ? CLOSE : COMMA;
      }
      to.writeByte(OPEN);
      to.writeBytes(bytes, from, end);
      from = end;
    });
  }
}

/** Returns how many rows it has written. */
function listPresent(present: Int32Array, rows: Int32Array, to: Int32Array): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (present[rows[i]!]! >= 0) to[count++] = rows[i]!;
  return count;
}

/** `bytes` has a line for each row that is present, and then the `NULL` of the others. */
function placeLines(bytes: Uint8Array, present: Int32Array, rows: Int32Array): Int32Array {
  const places = new Int32Array(2 * ((rows.at(-1) ?? 0) + 1));
  for (let i = 0, at = 0; i < rows.length; i++) {
    const isPresent = present[rows[i]!]! >= 0;
    const start = isPresent ? at : bytes.length - NULL.length;
    if (isPresent) while (bytes[at++] !== NEWLINE);
    places[2 * rows[i]!] = start;
    places[2 * rows[i]! + 1] = isPresent ? at - 1 - start : NULL.length;
  }
  return places;
}

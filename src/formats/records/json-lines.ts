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
import { viewOf } from "../../base/bytes/byte-views.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { ByteCopier } from "../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { ENCODED_BYTES_MAX, NOT_READ } from "../rows/encoded-column.ts";
import { isAscending, placeItems } from "../rows/list-items.ts";
import { allFieldsOf } from "../rows/record-shapes.ts";
import { BatchLines, type LineCell, type LineStyle } from "./batch-lines.ts";
import { JsonLeaves } from "./json-leaves.ts";
import type { BatchRoom } from "./record-encoder.ts";

const [COMMA, OPEN, CLOSE] = [0x2c, 0x5b, 0x5d];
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
    const lines = this.#linesOf(leaves, itemRows, room);
    if (lines === undefined) return undefined;
    noteFastPath("written lists", rows.length);
    lines.writeText(NULL);
    return joinLines(lines.written(), places, rows);
  }
}

/** The place of the next line feed. Three more bytes must follow it. */
function lineEnd(lines: DataView, start: number): number {
  for (let at = start; ; at += 4) {
    const word = lines.getInt32(at, true) ^ 0x0a0a0a0a;
    const zeros = (word - 0x01010101) & ~word & 0x80808080;
    if (zeros !== 0) return at + ((31 - Math.clz32(zeros ^ (zeros - 1))) >> 3);
  }
}

/** `lines` has one for each item of these lists, and then `NULL`. It is overwritten. */
function joinLines(lines: Uint8Array, lists: Int32Array, rows: Int32Array): TextColumn {
  const bytes = Buffer.allocUnsafe(lines.length + NULL.length * rows.length);
  const [view, copier] = [viewOf(lines), new ByteCopier(bytes)];
  const places = new Int32Array(2 * ((rows.at(-1) ?? 0) + 1));
  for (let i = 0, from = 0, to = 0; i < rows.length; i++) {
    const at = 2 * rows[i]!;
    const length = lists[at + 1]!;
    places[at] = to;
    if (length < 0) to = copier.copy(lines, lines.length - NULL.length, lines.length, to);
    else {
      const start = from;
      for (let left = length; left > 0; left--) {
        from = lineEnd(view, from);
        lines[from++] = COMMA;
      }
      bytes[to++] = OPEN;
      if (length > 0) to = copier.copy(lines, start, from - 1, to);
      bytes[to++] = CLOSE;
    }
    places[at + 1] = to - places[at]!;
  }
  return { kind: "text", bytes, places, at: NOT_READ };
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
  const view = viewOf(bytes);
  for (let i = 0, at = 0; i < rows.length; i++) {
    const isPresent = present[rows[i]!]! >= 0;
    const start = isPresent ? at : bytes.length - NULL.length;
    if (isPresent) at = lineEnd(view, at) + 1;
    places[2 * rows[i]!] = start;
    places[2 * rows[i]! + 1] = isPresent ? at - 1 - start : NULL.length;
  }
  return places;
}

/** Writes the rows of a batch as lines of JSON. The items of lists are first made lines too. */

import {
  BATCH_ROWS_MAX,
  type Items,
  itemsOf,
  type TextColumn,
  withoutNull,
} from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { ENCODED_BYTES_MAX, encodedColumn } from "../rows/encoded-column.ts";
import { isAscending, placeItems } from "../rows/list-items.ts";
import { BatchLines, type LineCell, type LineStyle } from "./batch-lines.ts";
import { JsonLeaves } from "./json-leaves.ts";
import type { BatchRoom } from "./record-encoder.ts";

const [NEWLINE, COMMA, OPEN, CLOSE] = [0x0a, 0x2c, 0x5b, 0x5d];

export class JsonLines {
  readonly #write: LineStyle["write"];
  #known: { readonly frame: string; readonly lines: BatchLines } | undefined;
  /** By the index of a cell. */
  readonly #lists: JsonLines[] = [];
  /** For the items of lists: their rows, and their lines. */
  #itemRows: Int32Array | undefined;
  #items: ByteWriter | undefined;

  constructor(write: LineStyle["write"]) {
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
      const style = { fields, end: `${texts.at(-1)}\n`, separator: -1, missing: "null" };
      this.#known = { frame, lines: new BatchLines({ ...style, write: this.#write }) };
    }
    const written = cells.map((cell, at): LineCell => {
      const items = cell.kind === "values" && !cell.at.json && itemsOf(withoutNull(cell));
      if (!items) return cell;
      this.#lists[at] ??= new JsonLines(this.#write);
      const lists = this.#lists[at].#textsOf(items, rows, room);
      return lists ? { kind: "written", texts: lists } : cell;
    });
    return this.#known.lines.append(part, written, rows, room);
  }

  /** Undefined if the lists must be written one by one. */
  #textsOf(
    { places, column }: Items,
    rows: Int32Array,
    { placed }: BatchRoom,
  ): TextColumn | undefined {
    this.#itemRows ??= new Int32Array(BATCH_ROWS_MAX);
    this.#items ??= new ByteWriter();
    const [lines, [count, itemRows]] = [this.#items, placeItems(places, rows, this.#itemRows)];
    if (count < rows.length || !isAscending(itemRows)) return undefined;
    const leaves = new JsonLeaves(itemRows);
    leaves.add(column);
    lines.position = 0;
    const flushIfLarge = (): void => {
      if (lines.position > ENCODED_BYTES_MAX) throw new RangeError("The lists are too large.");
    };
    try {
      const room = { placed, blocks: { blockBytes: Number.POSITIVE_INFINITY, flushIfLarge } };
      if (itemRows.length > 0 && !this.append(lines, leaves, itemRows, room)) return undefined;
    } catch {
      return undefined;
    }
    noteFastPath("written lists", rows.length);
    const { bytes } = lines;
    let from = 0;
    return encodedColumn(rows, (to, row) => {
      const length = places[2 * row + 1]!;
      if (length <= 0) return to.writeText(length < 0 ? "null" : "[]");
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

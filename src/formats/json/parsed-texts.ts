/**
 * Gives what `JSON.parse` would for a column of texts, with some properties as columns. The texts
 * are copied into lines for the kernel of NDJSON. The result is valid until the next one is made.
 *
 *     scratch   [lines][starts][cells][columns]
 */

import { BATCH_ROWS_MAX, type Column, type LookedAt, type TextColumn } from "../../api/batch.ts";
import { ByteCopier } from "../../base/bytes/copy-bytes.ts";
import { MIB } from "../../base/limits.ts";
import { PARSED_TEXTS_SCRATCH as SCRATCH } from "../../kernels/scratch.ts";
import { currentSlotMemory } from "../../kernels/slot-memory.ts";
import { asKeys } from "../rows/record-shapes.ts";
import { ABSENT, CELL_BYTES, encodedNames, JsonCells, UNSURE } from "./json-cells.ts";
import { LineColumns } from "./line-columns.ts";

const LINES = SCRATCH.offset;
const STARTS = LINES + 2 * MIB;
const CELLS = STARTS + 4 * (BATCH_ROWS_MAX + 16);
const COLUMNS = CELLS + 4 * MIB;
/** Leaves room for an empty object in each row, and for readers that look ahead. */
const LINES_END = STARTS - 4 * BATCH_ROWS_MAX;
const ROWS_MIN = 64;
const [NEWLINE, BLANK, OPEN, CLOSE] = [0x0a, 0x20, 0x7b, 0x7d];

type NoText = Readonly<Record<"missing" | "empty", boolean>>;

export class ParsedTexts {
  readonly #lookedAt: LookedAt;
  readonly #names: Buffer;
  readonly #cells: JsonCells;
  readonly #columns: LineColumns;
  readonly #copier: ByteCopier;
  /** Where the line of each row should begin. */
  readonly #starts = new Int32Array(BATCH_ROWS_MAX + 1);
  /** The rows after an odd one are parsed again, so it follows the distance between such rows. */
  #rowsMax = BATCH_ROWS_MAX;

  private constructor(lookedAt: LookedAt, names: Buffer, cells: JsonCells) {
    const room = { offset: COLUMNS, bytes: SCRATCH.offset + SCRATCH.bytes - COLUMNS };
    this.#lookedAt = lookedAt;
    this.#names = names;
    this.#cells = cells;
    this.#columns = new LineColumns(cells, JSON.parse, true, room);
    this.#copier = new ByteCopier(cells.bytes);
  }

  /** Undefined if the kernel cannot find these properties. */
  static open(lookedAt: LookedAt): ParsedTexts | undefined {
    const names = encodedNames(asKeys([...lookedAt.keys()]), () => false);
    const scratch = currentSlotMemory()?.scratch;
    const cells = scratch && JsonCells.on(scratch);
    return names && cells && new ParsedTexts(lookedAt, names, cells);
  }

  /**
   * For the first `count` of the rows. With `isNextOdd`, the kernel finds no object in the next
   * one. The texts that `mayBe` allows stand for an empty object.
   */
  of(
    texts: TextColumn,
    rows: Int32Array,
    mayBe: NoText,
  ): { column: Column; count: number; isNextOdd: boolean } | undefined {
    const taken = Math.min(rows.length, this.#rowsMax);
    const copied = this.#copy(texts, rows.subarray(0, taken), mayBe);
    if (copied === 0) return undefined;
    const [first, end] = [rows[0]!, rows[copied - 1]! + 1];
    const [{ all }, stride] = [this.#cells, CELL_BYTES * this.#lookedAt.size];
    if (stride * end > COLUMNS - CELLS) return undefined;
    for (let at = CELLS / 4; at < (CELLS + stride * first) / 4; at += CELL_BYTES / 4) {
      all[at] = ABSENT;
      all[at + 1] = 0;
    }
    const to = { starts: STARTS + 4 * first, cells: CELLS + stride * first, linesMax: end - first };
    const lines = this.#cells.readLines(LINES, this.#starts[end]!, STARTS, this.#names, to);
    const odd = firstOddRow(this.#cells, this.#starts, first, first + lines, stride);
    const count = odd === end ? copied : rows.findIndex((row) => row >= odd);
    const isNextOdd = count < taken;
    this.#rowsMax = Math.min(BATCH_ROWS_MAX, isNextOdd ? ROWS_MIN + count : 2 * this.#rowsMax);
    if (count === 0) return undefined;
    const range = { first: CELLS, stride, rows: odd };
    this.#columns.begin();
    const columns = this.#columns.columnsOf(range, this.#lookedAt);
    const some = this.#columns.someFields(range, this.#lookedAt, columns, true);
    const at = Object.assign((row: number): unknown => JSON.parse(texts.at(row) || "{}"), { some });
    return { column: { kind: "values", at }, count, isNextOdd };
  }

  /** Rows between these get an empty object. Returns how many fit, up to one without a text. */
  #copy({ bytes, places, codes }: TextColumn, rows: Int32Array, mayBe: NoText): number {
    const [copier, starts] = [this.#copier, this.#starts];
    const { target } = copier;
    let [to, next, count] = [LINES, rows[0]!, 0];
    for (; count < rows.length; count++) {
      const row = rows[count]!;
      const at = 2 * (codes === undefined ? row : codes[row]!);
      const length = places[at + 1]!;
      const mayBeBlank =
        length === 0
          ? !mayBe.empty
          : bytes[places[at]!]! <= BLANK && bytes[places[at]! + length - 1]! <= BLANK;
      if ((length < 0 ? !mayBe.missing : mayBeBlank) || to + length > LINES_END) break;
      for (; next < row + Number(length <= 0); next++) {
        starts[next] = to;
        target[to++] = OPEN;
        target[to++] = CLOSE;
        target[to++] = NEWLINE;
      }
      if (length <= 0) continue;
      starts[next++] = to;
      to = copier.copy(bytes, places[at]!, places[at]! + length, to);
      target[to++] = NEWLINE;
    }
    starts[next] = to;
    return count;
  }
}

/** A text may have several lines. The kernel leaves `{}` to its caller. */
function firstOddRow(
  cells: JsonCells,
  starts: Int32Array,
  from: number,
  to: number,
  stride: number,
): number {
  const { all, bytes } = cells;
  for (let row = from; row < to; row++) {
    const [start, kind] = [starts[row]!, (CELLS + stride * row) >> 2];
    if (all[STARTS / 4 + row] !== start || all[STARTS / 4 + row + 1] !== starts[row + 1])
      return row;
    if (all[kind] !== UNSURE) continue;
    if (starts[row + 1] !== start + 3 || bytes[start] !== OPEN || bytes[start + 1] !== CLOSE)
      return row;
    all[kind] = ABSENT;
  }
  return to;
}

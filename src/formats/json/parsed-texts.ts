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

/** The texts that stand for an empty object. */
interface NoObject {
  readonly missing: boolean;
  readonly empty: boolean;
  /** For those in which the kernel finds no object. The result marks the ones that it accepts. */
  readonly invalid?: ((text: string) => boolean) | undefined;
}

interface Parsed {
  readonly column: Column;
  /** It has so many of the first rows. */
  readonly count: number;
  /** Set if the kernel finds no object in the next one. */
  readonly isNextOdd: boolean;
  /** By row: 1 if `NoObject.invalid` has accepted its text. Undefined if it has accepted none. */
  readonly invalid: Int32Array | undefined;
}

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
  #invalid: Int32Array | undefined;
  /** Of the latest result. */
  objectsMade = 0;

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

  of(texts: TextColumn, rows: Int32Array, mayBe: NoObject): Parsed | undefined {
    this.#invalid = undefined;
    this.objectsMade = 0;
    const taken = Math.min(rows.length, this.#rowsMax);
    const copied = this.#copy(texts, rows.subarray(0, taken), mayBe);
    if (copied === 0) return undefined;
    const [first, end] = [rows[0]!, rows[copied - 1]! + 1];
    const [{ all }, stride] = [this.#cells, CELL_BYTES * this.#lookedAt.size];
    if (stride * end > COLUMNS - CELLS) return undefined;
    clearCells(all, CELLS, CELLS + stride * first);
    const to = { starts: STARTS + 4 * first, cells: CELLS + stride * first, linesMax: end - first };
    const lines = this.#cells.readLines(LINES, this.#starts[end]!, STARTS, this.#names, to);
    let odd = firstOddRow(this.#cells, this.#starts, first, first + lines, stride);
    while (odd < first + lines && mayBe.invalid && this.#clearsInvalid(odd, stride, mayBe.invalid))
      odd = firstOddRow(this.#cells, this.#starts, odd + 1, first + lines, stride);
    const count = odd === end ? copied : rows.findIndex((row) => row >= odd);
    const isNextOdd = count < taken;
    this.#rowsMax = Math.min(BATCH_ROWS_MAX, isNextOdd ? ROWS_MIN + count : 2 * this.#rowsMax);
    if (count === 0) return undefined;
    const range = { first: CELLS, stride, rows: odd };
    this.#columns.begin();
    const columns = this.#columns.columnsOf(range, this.#lookedAt);
    const some = this.#columns.someFields(range, this.#lookedAt, columns, true);
    const invalid = this.#invalid as Int32Array | undefined;
    const parse = (row: number): unknown => {
      this.objectsMade++;
      return JSON.parse((!invalid?.[row] && texts.at(row)) || "{}");
    };
    const column = { kind: "values", at: Object.assign(parse, { some }) } as const;
    return { column, count, isNextOdd, invalid };
  }

  /** Makes an odd row an empty object, if its text is one line that `isInvalid` accepts. */
  #clearsInvalid(row: number, stride: number, isInvalid: (text: string) => boolean): boolean {
    const { all, bytes } = this.#cells;
    const [start, end] = [this.#starts[row]!, this.#starts[row + 1]! - 1];
    const isLine = all[STARTS / 4 + row] === start && all[STARTS / 4 + row + 1] === end + 1;
    if (!isLine || end - start < 2 || !isInvalid(bytes.toString("utf8", start, end))) return false;
    bytes.fill(BLANK, start, end);
    [bytes[start], bytes[end - 1]] = [OPEN, CLOSE];
    clearCells(all, CELLS + stride * row, CELLS + stride * (row + 1));
    this.#noteInvalid(row);
    return true;
  }

  #noteInvalid(row: number): void {
    this.#invalid ??= new Int32Array(BATCH_ROWS_MAX);
    this.#invalid[row] = 1;
  }

  /** Rows between these get an empty object. Returns how many fit, up to one without a text. */
  #copy({ bytes, places, codes }: TextColumn, rows: Int32Array, mayBe: NoObject): number {
    const [copier, starts] = [this.#copier, this.#starts];
    const { target } = copier;
    let [to, next, count] = [LINES, rows[0]!, 0];
    for (; count < rows.length; count++) {
      const row = rows[count]!;
      const at = 2 * (codes === undefined ? row : codes[row]!);
      const length = places[at + 1]!;
      const mayBeBlank =
        length === 0
          ? !mayBe.empty && !mayBe.invalid
          : bytes[places[at]!]! <= BLANK && bytes[places[at]! + length - 1]! <= BLANK;
      if ((length < 0 ? !mayBe.missing : mayBeBlank) || to + length > LINES_END) break;
      for (; next < row + Number(length <= 0); next++) {
        starts[next] = to;
        target[to++] = OPEN;
        target[to++] = CLOSE;
        target[to++] = NEWLINE;
      }
      if (length === 0 && !mayBe.empty) this.#noteInvalid(row);
      if (length <= 0) continue;
      starts[next++] = to;
      to = copier.copy(bytes, places[at]!, places[at]! + length, to);
      target[to++] = NEWLINE;
    }
    starts[next] = to;
    return count;
  }
}

function clearCells(all: Int32Array, from: number, to: number): void {
  for (let at = from / 4; at < to / 4; at += CELL_BYTES / 4) {
    all[at] = ABSENT;
    all[at + 1] = 0;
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

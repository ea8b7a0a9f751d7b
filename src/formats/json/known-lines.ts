/**
 * Reads the job's properties from NDJSON lines with a WebAssembly kernel, without `JSON.parse`. A
 * line must still be parsed if the kernel cannot validate it, or if a value has an unexpected type.
 */

import { isUtf8 } from "node:buffer";
import { type Batch, type LookedAt, rowRange } from "../../api/batch.ts";
import { knownField, noteFieldTexts } from "../../api/words/known-field.ts";
import type { TypeName } from "../../types/type-names.ts";
import { knownRowMaker, type Row } from "../rows/make-row.ts";
import {
  ABSENT,
  CELL_BYTES,
  ESCAPED,
  encodedNames,
  FALSE,
  JsonCells,
  NULL,
  NUMBER,
  OBJECT,
  OTHER,
  TEXT,
  TRUE,
  UNSURE,
} from "./json-cells.ts";
import type { InFolder, JsonColumns } from "./json-columns.ts";
import { LineColumns } from "./line-columns.ts";

const CELLS_OF: Partial<Record<TypeName, readonly number[]>> = {
  ...{
    int: [NUMBER],
    number: [NUMBER],
    float: [NUMBER],
    bigint: [NUMBER, OTHER],
    boolean: [FALSE, TRUE],
  },
  ...{ string: [TEXT, ESCAPED], json: [NUMBER, TEXT, ESCAPED, FALSE, TRUE, OTHER, OBJECT] },
};
/** In a mask of kinds, asks for integers. */
const WHOLE = 1 << 16;
/** Shorter batches between the lines that are parsed cost more than they save. */
const BATCH_ROWS_MIN = 8;
const NEWLINE = 0x0a;

/** What the reader does for the kernel. */
export interface LineParser {
  /** The value of a text that is valid JSON. */
  readonly parse: (text: string) => unknown;
  readonly inFolder?: InFolder;
  /** Set if the columns are only some of the records' properties, as JSON has them. */
  readonly whole?: { readonly lookedAt: LookedAt; readonly recordAt: (row: number) => unknown };
}

/** Builds a line's object from the kernel's cells; undefined if a cell needs the slow path. */
type MakeKnown = (
  words: Int32Array,
  numbers: Float64Array,
  strings: readonly (string | undefined)[],
  first: number,
) => Row | undefined;

export class KnownLines {
  /** How many lines the last `take` has read. Empty lines do not count. */
  count = 0;
  readonly #columns: JsonColumns;
  readonly #lineBytesMax: number;
  /** The property names, encoded for the kernel; undefined if it cannot handle them. */
  readonly #names: Buffer | undefined;
  readonly #values: unknown[];
  /** The cells of a line. There is at least one, because it says whether the line is valid. */
  readonly #width: number;
  /** The fast path, for lines in which each property is a cached string or a number. */
  readonly #makeKnown: MakeKnown | undefined;
  /** The index of the first property that is a text; -1 if there is none. */
  readonly #textColumn: number;
  readonly #parser: LineParser;
  readonly #fields: readonly string[];
  /** For each property, a bit for each kind of cell that needs no parsing. */
  readonly #accepted: readonly number[];
  #scratch: JsonCells | undefined;
  /** Set once a batch was asked for. */
  #batched: LineColumns | undefined;

  constructor(columns: JsonColumns, lineBytesMax: number, parser: LineParser) {
    const { wanted } = columns;
    const names = wanted.length === 0 ? ["unused"] : wanted.map(({ column }) => column);
    this.#parser = parser;
    this.#columns = columns;
    this.#lineBytesMax = lineBytesMax;
    this.#names = encodedNames(names, (index) => columns.looseIndexOf(names[index]!) === index);
    this.#values = wanted.map(() => undefined);
    this.#fields = wanted.map(({ name }) => name);
    this.#accepted = wanted.map(({ kind, isOptional }) =>
      [...(CELLS_OF[kind] ?? []), ...(isOptional ? [ABSENT, NULL] : [])].reduce(
        (bits, it) => bits | (1 << it),
        kind === "int" || kind === "bigint" ? WHOLE : 0,
      ),
    );
    this.#width = names.length;
    this.#makeKnown = wanted.length === 0 ? undefined : knownMaker(columns);
    this.#textColumn = wanted.findIndex(({ kind }) => kind === "string");
  }

  /** Reads the first lines of `bytes`. Returns their size, or 0 if the kernel cannot be used. */
  take(bytes: Buffer): number {
    const cells = this.#names && JsonCells.on(bytes);
    if (cells === undefined || !isUtf8(bytes)) return 0;
    this.#scratch = cells;
    noteFieldTexts(cells.strings);
    const from = bytes.byteOffset;
    const to = from + bytes.lastIndexOf(NEWLINE) + 1;
    const interns = this.#batched === undefined;
    this.count = cells.readLines(from, to, this.#lineBytesMax, this.#names!, interns);
    return cells.starts[this.count]! - from;
  }

  /** Where a line begins in the slot's memory. */
  startOf(line: number): number {
    return this.#scratch!.starts[line]!;
  }

  /** The value that `map` gets for a line; undefined if the line has to be parsed. */
  valueOf(line: number): object | undefined {
    const { words, numbers, strings } = this.#scratch!;
    const first = line * this.#width;
    const text = (first + this.#textColumn) * 4;
    if (this.#textColumn !== -1 && words[text] === TEXT) knownField.number = words[text + 3]!;
    return this.#makeKnown?.(words, numbers, strings, first) ?? this.#cellByCell(first);
  }

  /** The lines from `first` on as a batch, up to one that has to be parsed. Its rows begin at 0. */
  batchFrom(first: number, rowsMax: number): Batch | undefined {
    const limit = Math.min(this.count, first + rowsMax);
    if (first >= limit) return undefined;
    const { parse, whole } = this.#parser;
    const { words, starts } = this.#scratch!;
    this.#batched ??= new LineColumns(this.#scratch!, parse, whole !== undefined);
    const batched = this.#batched;
    const end = this.#knownEnd(first, limit);
    if (end === first || (end < limit && end - first < BATCH_ROWS_MIN)) return undefined;
    const [stride, rows] = [CELL_BYTES * this.#width, end - first];
    const columns = this.#fields.map((name, index) => {
      const range = { first: words.byteOffset + first * stride + CELL_BYTES * index, stride, rows };
      if (this.#columns.wanted[index]!.kind === "bigint") return batched.bigintsOf(range);
      return batched.columnOf(range, whole?.lookedAt.get(name));
    });
    const json = { first: starts.byteOffset + 4 * first, stride: 4 };
    const recordAt = whole && Object.assign((row: number) => whole.recordAt(row), { json });
    return { names: this.#fields, columns, rows: rowRange(0, rows), recordAt };
  }

  /** The first line that has to be parsed, or `limit`. */
  #knownEnd(first: number, limit: number): number {
    const { words } = this.#scratch!;
    const { inFolder } = this.#parser;
    // A folder is asked for a column only when a line lacks it.
    const masks = this.#accepted.map((mask) => (inFolder ? mask & ~(1 << ABSENT) : mask));
    if (masks.length === 0) masks.push(~(1 << UNSURE) & (WHOLE - 1));
    for (let end = first; ; ) {
      const cells = words.byteOffset + CELL_BYTES * this.#width * end;
      end += this.#batched!.countKnown(cells, limit - end, masks);
      if (end === limit || words[4 * end * this.#width] === UNSURE) return end;
      const lacking = this.#accepted.findIndex(
        (mask, index) => mask !== masks[index] && words[4 * (end * this.#width + index)] === ABSENT,
      );
      if (lacking === -1 || inFolder!(lacking) !== undefined) return end;
      masks[lacking] = this.#accepted[lacking]!;
    }
  }

  #cellByCell(first: number): object | undefined {
    const { words } = this.#scratch!;
    const values = this.#values;
    if (words[first * 4] === UNSURE) return undefined;
    for (let index = 0; index < values.length; index++) {
      const { kind, isOptional } = this.#columns.wanted[index]!;
      const cell = first + index;
      const value =
        words[cell * 4] === ABSENT
          ? this.#parser.inFolder?.(index)?.value
          : this.#valueIn(cell, kind);
      if (value === undefined && !(isOptional && words[cell * 4]! <= NULL)) return undefined;
      values[index] = value;
    }
    return this.#columns.make(values);
  }

  /** The value in a cell; undefined if it is of another kind, or has to be parsed. */
  #valueIn(cell: number, kind: TypeName): unknown {
    const { words, numbers } = this.#scratch!;
    switch (words[cell * 4]) {
      case NUMBER: {
        const number = numbers[cell * 2 + 1]!;
        if (kind === "number" || kind === "float" || kind === "json") return number;
        return kind === "int" && Number.isSafeInteger(number) ? number : undefined;
      }
      case TEXT:
      case ESCAPED:
        return kind === "string" || kind === "json" ? this.#textIn(cell) : undefined;
      case TRUE:
      case FALSE:
        return kind === "boolean" || kind === "json" ? words[cell * 4] === TRUE : undefined;
      default:
        return undefined;
    }
  }

  #textIn(cell: number): string {
    const { words, strings, bytes } = this.#scratch!;
    const start = words[cell * 4 + 1]!;
    const end = words[cell * 4 + 2]!;
    if (words[cell * 4] === ESCAPED)
      return JSON.parse(bytes.toString("utf8", start, end)) as string;
    const number = words[cell * 4 + 3]!;
    const text = strings[number] ?? bytes.toString("utf8", start + 1, end - 1);
    if (number !== 0) strings[number] = text;
    return text;
  }
}

function knownMaker({ wanted }: JsonColumns): MakeKnown | undefined {
  const codes = wanted.map(({ kind }, index) => {
    const word = `words[(first + ${index}) * 4`;
    if (kind === "string") {
      const value = `${word}] === ${TEXT} ? strings[${word} + 3]] : undefined`;
      return { value, isUnknown: "value === undefined" };
    }
    const value = `${word}] === ${NUMBER} ? numbers[(first + ${index}) * 2 + 1] : NaN`;
    if (kind === "int") return { value, isUnknown: "Math.floor(value) !== value", isWhole: true };
    return kind === "number" || kind === "float"
      ? { value, isUnknown: "value !== value" }
      : undefined;
  });
  const easy = codes.filter((code) => code !== undefined);
  if (easy.length < codes.length) return undefined;
  const names = wanted.map(({ name }) => name);
  return knownRowMaker(names, ["words", "numbers", "strings", "first"], easy);
}

/**
 * Reads the job's properties from NDJSON lines with a WebAssembly kernel, without `JSON.parse`. A
 * line must still be parsed if the kernel cannot validate it, or if a value has an unexpected type.
 *
 *     scratch   [names][gaps][starts][cells][texts]                  see `assembly/json.ts`
 *     a cell    [kind][start][end][number of its text]               as words, for a text
 *               [kind][ - ][value, as a float of two words]          for a number
 */

import { isUtf8 } from "node:buffer";
import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  rowRange,
  type TextColumn,
} from "../../api/batch.ts";
import { knownField, noteFieldTexts } from "../../api/words/known-field.ts";
import { code } from "../../kernels/generated/json.ts";
import { KnownTexts } from "../../kernels/known-texts.ts";
import { JSON_SCRATCH } from "../../kernels/scratch.ts";
import { currentSlotMemory, type SlotMemory } from "../../kernels/slot-memory.ts";
import { knownRowMaker, type Row } from "../rows/make-row.ts";
import type { InFolder, JsonColumns, NdjsonKind } from "./json-columns.ts";

/** The functions of `assembly/json.ts`. */
interface JsonKernel {
  readLines(...numbers: number[]): number;
}

/** The kinds of cells: see the kernel. */
const UNSURE = 0;
const ABSENT = 1;
const NULL = 2;
const FALSE = 3;
const TRUE = 4;
const NUMBER = 5;
const TEXT = 6;
const ESCAPED = 7;
const OTHER = 8;

const CELLS_OF: Readonly<Record<NdjsonKind, readonly number[]>> = {
  ...{ int: [NUMBER], number: [NUMBER], float: [NUMBER], bigint: [], boolean: [FALSE, TRUE] },
  ...{ string: [TEXT, ESCAPED], json: [NUMBER, TEXT, ESCAPED, FALSE, TRUE] },
};
/** Shorter batches between the lines that are parsed cost more than they save. */
const BATCH_ROWS_MIN = 8;

const NAME_BYTES = 32;
/** Added to the length of a name that may be spelled in other ways. */
const IS_LOOSE = 0x80;
const NAMES_MAX = 128;
const GAPS_BYTES = 128 * 64;
const CELL_BYTES = 16;
const CELLS_MAX = 16 * 1024;

const NAMES = JSON_SCRATCH.offset;
const GAPS = NAMES + NAMES_MAX * NAME_BYTES;
const STARTS = GAPS + GAPS_BYTES;
const CELLS = STARTS + (CELLS_MAX + 16) * 4;
const TEXTS = CELLS + CELLS_MAX * CELL_BYTES;

const NEWLINE = 0x0a;

/** Builds a line's object from the kernel's cells; undefined if a cell needs the slow path. */
type MakeKnown = (
  words: Int32Array,
  numbers: Float64Array,
  strings: readonly (string | undefined)[],
  first: number,
) => Row | undefined;

/** The kernel on the memory of a slot, with views of its scratch. */
class Scratch {
  readonly memory: SlotMemory;
  readonly kernel: JsonKernel | undefined;
  readonly bytes: Buffer;
  readonly starts: Int32Array;
  /** Two views of the cells: as words of 4 bytes, and as numbers of 8 bytes. */
  readonly words: Int32Array;
  readonly numbers: Float64Array;
  /** The kernel gives each distinct text a number. This caches the decoded strings by number. */
  readonly strings: (string | undefined)[];

  constructor(memory: SlotMemory) {
    const { buffer } = memory;
    this.memory = memory;
    this.kernel = memory.kernel<JsonKernel>(code);
    this.bytes = Buffer.from(buffer);
    this.starts = new Int32Array(buffer, STARTS, CELLS_MAX + 1);
    this.words = new Int32Array(buffer, CELLS, CELLS_MAX * 4);
    this.numbers = new Float64Array(buffer, CELLS, CELLS_MAX * 2);
    this.strings = new KnownTexts(memory, TEXTS).by("");
  }
}

/** The scratch of this thread. */
let scratch: Scratch | undefined;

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
  readonly #inFolder: InFolder | undefined;
  readonly #recordAt: Batch["recordAt"];
  /** The names of the latest batch. */
  #given: readonly string[] = [];
  readonly #fields: readonly string[];
  /** For each property, a bit for each kind of cell that needs no parsing. */
  readonly #accepted: readonly number[];
  /** The memory of each column of a batch. */
  readonly #rooms: ArrayBuffer[] = [];
  #scratch: Scratch | undefined;

  /** With `recordAt`, the columns are only some of the records' properties, as JSON has them. */
  constructor(
    columns: JsonColumns,
    lineBytesMax: number,
    inFolder?: InFolder,
    recordAt?: Batch["recordAt"],
  ) {
    this.#recordAt = recordAt;
    this.#inFolder = inFolder;
    this.#columns = columns;
    this.#lineBytesMax = lineBytesMax;
    this.#names = encodedNames(columns);
    this.#values = columns.wanted.map(() => undefined);
    this.#fields = columns.wanted.map(({ name }) => name);
    this.#accepted = columns.wanted.map(({ kind, isOptional }) =>
      [
        ...CELLS_OF[kind],
        ...(isOptional ? [ABSENT, NULL] : []),
        ...(recordAt ? [OTHER] : []),
      ].reduce((bits, it) => bits | (1 << it), 0),
    );
    this.#width = Math.max(1, columns.wanted.length);
    this.#makeKnown = columns.wanted.length === 0 ? undefined : knownMaker(columns);
    this.#textColumn = columns.wanted.findIndex(({ kind }) => kind === "string");
  }

  /** Reads the first lines of `bytes`. Returns their size, or 0 if the kernel cannot be used. */
  take(bytes: Buffer): number {
    const memory = currentSlotMemory();
    const names = this.#names;
    if (names === undefined || memory?.buffer !== (bytes.buffer as unknown)) return 0;
    if (scratch?.memory !== memory) scratch = new Scratch(memory!);
    const { kernel, starts, strings } = scratch!;
    if (kernel === undefined || !isUtf8(bytes)) return 0;
    this.#scratch = scratch;
    noteFieldTexts(strings);
    scratch!.bytes.set(names, NAMES);
    const from = bytes.byteOffset;
    const to = from + bytes.lastIndexOf(NEWLINE) + 1;
    const length = this.#width;
    const limits = [this.#lineBytesMax, Math.floor(CELLS_MAX / length)];
    this.count = kernel.readLines(from, to, ...limits, NAMES, length, GAPS, STARTS, CELLS, TEXTS);
    return starts[this.count]! - from;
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
    let end = first;
    while (end < limit && this.#isKnown(end)) end++;
    if (end === first || (end < limit && end - first < BATCH_ROWS_MIN)) return undefined;
    const all = this.#fields.map((_, index) => this.#columnOf(index, first, end - first));
    const names = this.#fields.filter((_, index) => all[index] !== undefined);
    if (names.length !== this.#given.length || names.some((name, i) => name !== this.#given[i]))
      this.#given = names;
    const columns = all.filter((column) => column !== undefined);
    return {
      names: this.#given,
      columns,
      rows: rowRange(0, end - first),
      recordAt: this.#recordAt,
    };
  }

  #isKnown(line: number): boolean {
    const { words, numbers } = this.#scratch!;
    const accepted = this.#accepted;
    for (let index = 0, cell = line * this.#width; index < accepted.length; index++, cell++) {
      const kind = words[cell * 4]!;
      if (((accepted[index]! >> kind) & 1) === 0) return false;
      if (kind === ABSENT && this.#inFolder?.(index) !== undefined) return false;
      const mustBeWhole = kind === NUMBER && this.#columns.wanted[index]!.kind === "int";
      if (mustBeWhole && !Number.isSafeInteger(numbers[cell * 2 + 1])) return false;
    }
    return words[line * this.#width * 4] !== UNSURE;
  }

  /** Undefined if a value has to be parsed. */
  #columnOf(index: number, first: number, rows: number): Column | undefined {
    const { words, numbers, bytes } = this.#scratch!;
    const { kind } = this.#columns.wanted[index]!;
    const [start, width] = [first * this.#width + index, this.#width];
    const isNull = this.#recordAt === undefined ? UNSURE : NULL;
    const at = (row: number) => {
      const cell = start + row * width;
      return words[4 * cell] === isNull ? null : this.#valueIn(cell, kind);
    };
    let kinds = 0;
    for (let row = 0; row < rows; row++) kinds |= 1 << words[4 * (start + row * width)]!;
    if ((kinds & (1 << OTHER)) !== 0) return undefined;
    const present = kinds & ~((1 << ABSENT) | (isNull === NULL ? 0 : 1 << NULL));
    this.#rooms[index] ??= new ArrayBuffer(8 * BATCH_ROWS_MAX);
    if (present === 1 << TEXT) {
      const places = new Int32Array(this.#rooms[index]);
      for (let row = 0, word = 4 * start; row < rows; row++, word += 4 * width) {
        places[2 * row] = words[word + 1]! + 1;
        places[2 * row + 1] = words[word] === TEXT ? words[word + 2]! - places[2 * row]! - 1 : -1;
      }
      return { kind: "text", bytes, places, at: at as TextColumn["at"] };
    }
    if ((present & ~(1 << NUMBER)) !== 0) return { kind: "values", at, isPrimitive: true };
    const values = new Float64Array(this.#rooms[index]);
    for (let row = 0, cell = start; row < rows; row++, cell += width)
      values[row] = words[cell * 4] === NUMBER ? numbers[cell * 2 + 1]! : Number.NaN;
    return { kind: "number", values, mayLack: kinds !== present };
  }

  #cellByCell(first: number): object | undefined {
    const { words } = this.#scratch!;
    const values = this.#values;
    if (words[first * 4] === UNSURE) return undefined;
    for (let index = 0; index < values.length; index++) {
      const { kind, isOptional } = this.#columns.wanted[index]!;
      const cell = first + index;
      const value =
        words[cell * 4] === ABSENT ? this.#inFolder?.(index)?.value : this.#valueIn(cell, kind);
      if (value === undefined && !(isOptional && words[cell * 4]! <= NULL)) return undefined;
      values[index] = value;
    }
    return this.#columns.make(values);
  }

  /** The value in a cell; undefined if it is of another kind, or has to be parsed. */
  #valueIn(cell: number, kind: NdjsonKind): unknown {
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

/**
 * Encodes the names with their lengths. Returns undefined if a name is too long or repeated, or if
 * there are too many.
 */
function encodedNames(columns: JsonColumns): Buffer | undefined {
  const names = columns.wanted.map(({ column }) => column);
  if (names.length === 0) names.push("unused");
  if (new Set(names).size < names.length) return undefined;
  const encoded = Buffer.alloc(names.length * NAME_BYTES);
  for (const [index, name] of names.entries()) {
    const bytes = Buffer.from(name);
    if (bytes.length >= NAME_BYTES || index >= NAMES_MAX || bytes.toString() !== name) {
      return undefined;
    }
    encoded.set(bytes, index * NAME_BYTES);
    encoded[(index + 1) * NAME_BYTES - 1] =
      bytes.length + (columns.looseIndexOf(name) === index ? IS_LOOSE : 0);
  }
  return encoded;
}

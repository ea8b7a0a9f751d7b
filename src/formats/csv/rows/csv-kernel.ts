/**
 * Calls the WebAssembly kernel of `csv()` on the slot's memory. The kernel reads a block of input
 * in place. Its scratch area has this layout:
 *
 *     [rows, lines][table of `findRows`][even rows]      see `assembly/csv.ts`
 */

import { BATCH_ROWS_USUAL } from "../../../api/batch.ts";
import { code } from "../../../kernels/generated/csv.ts";
import { CSV_SCRATCH } from "../../../kernels/scratch.ts";
import { currentSlotMemory, PerMemory, type SlotMemory } from "../../../kernels/slot-memory.ts";
import type { CsvGrammar } from "../csv-grammar.ts";
import type { FoundRows } from "./find-rows.ts";

/** The functions of `assembly/csv.ts`. */
interface Functions {
  prepare(room: number): void;
  findEvenRows(...numbers: number[]): number;
  findRows(...numbers: number[]): void;
  hasLeadingZero(...numbers: number[]): number;
}

/** Describes the rows in the table, so that the kernel can locate their cells. */
export interface CellPlaces {
  /** Where the first row begins in the block. */
  readonly start: number;
  readonly count: number;
  /** How many numbers each row has in the table. */
  readonly stride: number;
}

/**
 * The length of the row table. The table and the bytes of its rows fit into the L2 cache together.
 */
export const ROWS_NUMBERS = 64 * 1024;

const FOUND = CSV_SCRATCH.offset;
const TABLE = FOUND + 64;
/** The kernel may write about 70 numbers past the end of the table. */
const EVEN = TABLE + 4 * (ROWS_NUMBERS + 128);
/** No row of `findEvenRows` is longer. */
const EVEN_ROW_BYTES_MAX = 4096;

export class CsvKernel {
  readonly table: Int32Array;
  readonly #block: number;
  readonly #functions: Functions;
  readonly #found: Int32Array;

  private constructor(memory: SlotMemory, functions: Functions) {
    const { buffer } = memory;
    this.table = new Int32Array(buffer, TABLE, ROWS_NUMBERS);
    this.#block = memory.block.byteOffset;
    this.#functions = functions;
    this.#found = new Int32Array(buffer, FOUND, 2);
    functions.prepare(EVEN);
  }

  /** Returns the kernel for the rows in this buffer; undefined if the kernel cannot read them. */
  static on(buffer: Buffer, grammar: CsvGrammar, stride: number): CsvKernel | undefined {
    const memory = currentSlotMemory();
    if (memory === undefined || buffer !== memory.block) return undefined;
    // The kernel does not know escapes or aligned columns. It also reads every digit as part of a
    // number, even if the file uses that digit as its quote.
    const { escaping, quote, isAligned } = grammar;
    const isKnown = escaping === -1 && !isAligned && !/\d/.test(String.fromCharCode(quote));
    if (!isKnown || stride > ROWS_NUMBERS) return undefined;
    return CsvKernel.#instances.of(memory);
  }

  static readonly #instances = new PerMemory((memory) => {
    const functions = memory.kernel<Functions>(code);
    return functions && new CsvKernel(memory, functions);
  });

  /** Fills the table with the first rows, as far as they are even. True if that is about full. */
  findEvenRows(
    start: number,
    limit: number,
    { separator, quote, lineEnd, rowBytesMax }: CsvGrammar,
    stride: number,
    found: FoundRows,
  ): boolean {
    if (separator === -1 || rowBytesMax < EVEN_ROW_BYTES_MAX) return false;
    const isFull = this.#functions.findEvenRows(
      this.#block,
      start,
      limit,
      separator,
      quote,
      lineEnd,
      stride,
      rowsFor(stride),
      TABLE,
      FOUND,
      EVEN,
    );
    found.count = found.lines = this.#found[0]!;
    return isFull === 1;
  }

  /** Adds rows to the table as `findRows` does. Stops at a row with an unusually placed quote. */
  findRows(
    start: number,
    limit: number,
    end: number,
    { separator, quote, lineEnd, rowBytesMax }: CsvGrammar,
    stride: number,
    found: FoundRows,
  ): void {
    this.#found[0] = found.count;
    this.#found[1] = found.lines;
    const rowsMax = rowsFor(stride);
    this.#functions.findRows(
      this.#block,
      start,
      limit,
      end,
      separator,
      quote,
      lineEnd,
      rowBytesMax,
      stride,
      rowsMax,
      TABLE,
      FOUND,
    );
    found.count = this.#found[0];
    found.lines = this.#found[1];
  }

  /** Whether `hasLeadingZero` holds for a cell of a field, after its quote if it has one. */
  hasLeadingZero({ start, count, stride }: CellPlaces, field: number, quote: number): boolean {
    const place = [this.#block, start, TABLE, count, stride, field] as const;
    return this.#functions.hasLeadingZero(...place, quote) === 1;
  }
}

function rowsFor(stride: number): number {
  return Math.min(BATCH_ROWS_USUAL, Math.floor(ROWS_NUMBERS / stride));
}

/** Those of the kernel `csv-columns.ts`. */
export interface ColumnFunctions {
  prepare(constants: number): void;
  findDoubtful(...numbers: number[]): number;
  readDigits(...numbers: number[]): number;
  setDecimal(constants: number, decimal: number): void;
  readDecimals(...numbers: number[]): number;
  readNumbers(...numbers: number[]): number;
  readBigints(...numbers: number[]): number;
  readTimes(...numbers: number[]): number;
  findTexts(...numbers: number[]): number;
  readonly lacks: { value: number };
  readonly decodedEnd: { value: number };
  decodeInto(start: number, limit: number): void;
}

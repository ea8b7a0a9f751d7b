/**
 * Finds the next batch of rows in a block of input. A WebAssembly kernel does this if the block is
 * in the slot's memory. The kernel handles only fields that are fully quoted or have no quotes;
 * `findRows` handles rows with quotes in other places.
 */

import { BATCH_ROWS_USUAL } from "../../../api/batch.ts";
import { type CsvGrammar, isBackslashed } from "../csv-grammar.ts";
import { CsvKernel, ROWS_NUMBERS } from "./csv-kernel.ts";
import { FIELD_ENDS, FIELDS, type FoundRows, findRows, LINE, NEXT } from "./find-rows.ts";

export class RowFinder implements FoundRows {
  count = 0;
  lines = 0;
  /** See `findRows`. */
  table: Int32Array = new Int32Array(0);
  /** How many numbers each row has in the table. */
  stride = FIELD_ENDS;
  /** Where the first row begins in the block. */
  start = 0;
  /** The kernel that has found the rows; undefined if `findRows` alone did. */
  kernel: CsvKernel | undefined;
  /** The table for blocks that are not in the slot's memory. */
  #own = this.table;
  /** How many bytes `findRows` searches after the kernel has stopped, before the kernel resumes. */
  #plainBytes = 1;
  /** So many of the first rows have all their fields. */
  #evenRows = 0;

  /** Finds the rows that begin in buffer[start, limit) and end before `end`. */
  find(
    buffer: Buffer,
    start: number,
    limit: number,
    end: number,
    given: CsvGrammar,
    columns: number,
  ): void {
    const grammar = isBackslashed(given) ? simplest(given, buffer, start, limit) : given;
    this.clear();
    this.start = start;
    this.stride = FIELD_ENDS + columns;
    this.kernel = CsvKernel.on(buffer, grammar, this.stride);
    if (this.kernel === undefined) {
      const length = Math.max(ROWS_NUMBERS, this.stride);
      if (this.#own.length < length) this.#own = new Int32Array(length);
      this.table = this.#own;
      findRows(buffer, start, limit, end, grammar, columns, this.table, this);
      return;
    }
    this.table = this.kernel.table;
    const isFull = this.kernel.findEvenRows(start, limit, grammar, this.stride, this);
    this.#evenRows = this.count;
    if (isFull) return;
    for (let from = this.end; from < limit;) {
      this.kernel.findRows(from, limit, end, grammar, this.stride, this);
      const stopped = this.end;
      if (stopped >= limit || this.count === BATCH_ROWS_USUAL) return;
      this.#plainBytes = stopped === from ? this.#plainBytes * 2 : 1;
      const plainLimit = Math.min(limit, stopped + this.#plainBytes);
      const table = this.table.subarray(0, BATCH_ROWS_USUAL * this.stride);
      findRows(buffer, stopped, plainLimit, end, grammar, columns, table, this);
      from = this.end;
      // The next row is incomplete or too long, or the table is full.
      if (from === stopped) return;
    }
  }

  /** Makes each blank line a part of the row before it, so that it does not end a batch. */
  dropBlankLines(): void {
    const { table, stride } = this;
    let kept = Math.max(1, this.#evenRows);
    if (kept >= this.count) return;
    for (let at = kept * stride; at < this.count * stride; at += stride) {
      const to = kept * stride;
      if (table[at + FIELDS] === 0) {
        table[to - stride + NEXT] = table[at + NEXT]!;
        continue;
      }
      if (to < at) for (let i = 0; i < stride; i++) table[to + i] = table[at + i]!;
      kept++;
    }
    this.count = kept;
  }

  /** Forgets the rows. */
  clear(): void {
    this.count = 0;
    this.lines = 0;
    this.#evenRows = 0;
  }

  /** How many lines a row has. */
  linesOf(row: number): number {
    const after = row + 1 === this.count ? this.lines : this.table[(row + 1) * this.stride + LINE]!;
    return after - this.table[row * this.stride + LINE]!;
  }

  /** Where the last row ends. */
  get end(): number {
    return this.count === 0 ? this.start : this.table[(this.count - 1) * this.stride + NEXT]!;
  }
}

/** Leaves out the escapes, which the kernel does not know, if none of them changes these rows. */
function simplest(grammar: CsvGrammar, buffer: Buffer, start: number, limit: number): CsvGrammar {
  const { escaping, separator, lineEnd } = grammar;
  const bytes = buffer.subarray(start, buffer.indexOf(lineEnd, limit - 1) + 1 || buffer.length);
  const isEscaped = (byte: number) => bytes.includes(Buffer.of(escaping, byte));
  return isEscaped(separator) || isEscaped(lineEnd) ? grammar : { ...grammar, escaping: -1 };
}

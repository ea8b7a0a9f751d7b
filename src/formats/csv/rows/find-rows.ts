/**
 * Finds rows and the ends of their fields in a block of bytes: a pure function over bytes and
 * numbers. `RowFinder` uses a WebAssembly kernel instead where it can.
 *
 * The result is a table with `FIELD_ENDS + columns` numbers for each row:
 *
 *     NEXT            where the next row begins
 *     FIELDS          how many fields the row has; 0 for an empty line
 *     LINE            how many lines of the block end before this row
 *     FIELD_ENDS + k  where field k ends
 *
 * Field k begins after the separator that ends field k - 1. A quoted field includes its quotes.
 * If a row has fewer fields, its remaining entries are not written.
 */

import { BLANK, CR, type CsvGrammar, isBackslashed, LF } from "../csv-grammar.ts";

export const NEXT = 0;
export const FIELDS = 1;
export const LINE = 2;
export const FIELD_ENDS = 3;
/** Added to `FIELDS` if text follows the closing quote of a field. */
export const BROKEN = 0x4000_0000;

/** How many rows are in a table, and how many lines end in them. */
export interface FoundRows {
  count: number;
  lines: number;
}

/**
 * Adds the rows that begin in bytes[start, limit) and end before `end` to the table, as many as it
 * has room for. It stops at a row that is longer than `rowBytesMax`.
 */
export function findRows(...search: Parameters<typeof findUsualRows>): void {
  const grammar = search[4];
  if (grammar.isAligned === true || isBackslashed(grammar)) findUnusualRows(...search);
  else findUsualRows(...search);
}

/** The rows of an aligned file, or of one with escapes instead of quotes. */
function findUnusualRows(
  ...[bytes, start, limit, end, grammar, columns, table, found]: Parameters<typeof findUsualRows>
): void {
  const { separator, quote, escaping, lineEnd, rowBytesMax, isAligned = false } = grammar;
  const stride = FIELD_ENDS + columns;
  for (let from = start; from < limit && (found.count + 1) * stride <= table.length;) {
    const base = found.count * stride;
    let lines = 1;
    let fields = 0;
    /** Where the field begins; in an aligned file, after its blanks. */
    let field = from;
    let isInQuotes = false;
    let at = from;
    for (; at < end && bytes[at] !== lineEnd; at++) {
      const byte = bytes[at];
      if (byte === escaping) {
        if (isAligned && bytes[at + 1] === lineEnd) continue;
        if (bytes[++at] === lineEnd) lines++;
      } else if (byte === quote && bytes[field] === quote) {
        isInQuotes = !isInQuotes;
      } else if (byte === separator && !isInQuotes) {
        const endsField = !isAligned || at > field;
        if (endsField && fields < columns) table[base + FIELD_ENDS + fields] = at;
        if (endsField) fields++;
        field = at + 1;
      }
    }
    if (at >= end || at + 1 - from > rowBytesMax) return;
    let fieldEnd = at;
    while (fieldEnd > field && bytes[fieldEnd - 1] === CR) fieldEnd--;
    if (fields < columns) table[base + FIELD_ENDS + fields] = fieldEnd;
    if (fieldEnd > field || (fields > 0 && !isAligned)) fields++;
    from = at + 1;
    table[base + NEXT] = from;
    table[base + FIELDS] = fields | (isInQuotes ? BROKEN : 0);
    table[base + LINE] = found.lines;
    found.count++;
    found.lines += lines;
  }
}

function findUsualRows(
  bytes: Uint8Array,
  start: number,
  limit: number,
  end: number,
  { separator, quote, escaping, lineEnd, rowBytesMax }: CsvGrammar,
  columns: number,
  table: Int32Array,
  found: FoundRows,
): void {
  const blank = separator === BLANK ? -1 : BLANK;
  const return_ = lineEnd === LF ? CR : -1;
  const stride = FIELD_ENDS + columns;
  const lastBase = table.length - stride;
  // Every loop below stops at a line end. So no loop has to check `end` before the last line end.
  const last = bytes.lastIndexOf(lineEnd, end - 1);
  let base = found.count * stride;
  let { lines } = found;
  let from = start;
  while (from < limit && base <= lastBase) {
    const firstLine = lines;
    const ends = base + FIELD_ENDS;
    let fields = 0;
    let broken = 0;
    let at = from;
    for (;;) {
      if (at > last) return;
      const fieldStart = at;
      let byte = bytes[at]!;
      if (byte === quote || byte === blank) {
        while (byte === blank) byte = bytes[++at]!;
        if (byte === quote) {
          for (;;) {
            at++;
            if (at > last) return;
            at = indexOfThree(bytes, at, quote, lineEnd, escaping);
            byte = bytes[at]!;
            if (byte === lineEnd) {
              lines++;
            } else {
              if (byte === quote && bytes[at + 1] !== quote) break;
              at++;
              // A line end after the escaping character is text, but it still counts as a line.
              if (bytes[at] === lineEnd) lines++;
            }
          }
          at++;
          if (at > last) return;
          byte = bytes[at]!;
          while (byte === blank || byte === return_) byte = bytes[++at]!;
          if (byte !== separator && byte !== lineEnd) broken = BROKEN;
        }
      }
      at = indexOfTwo(bytes, at, separator, lineEnd);
      if (bytes[at] === separator) {
        if (fields < columns) table[ends + fields] = at;
        fields++;
        at++;
        continue;
      }
      let fieldEnd = at;
      while (fieldEnd > fieldStart && bytes[fieldEnd - 1] === return_) fieldEnd--;
      if (fields < columns) table[ends + fields] = fieldEnd;
      if (fields > 0 || fieldEnd > fieldStart) fields++;
      lines++;
      at++;
      break;
    }
    if (at - from > rowBytesMax) return;
    table[base + NEXT] = at;
    table[base + FIELDS] = fields | broken;
    table[base + LINE] = firstLine;
    base += stride;
    from = at;
    found.count++;
    found.lines = lines;
  }
}

/**
 * The index of the next byte that is `a` or `b`, which must exist. Most bytes of a text are
 * letters, and higher than both, so one comparison is enough for them. Each turn of the loop checks
 * four bytes, which saves a third of the time.
 */
function indexOfTwo(bytes: Uint8Array, start: number, a: number, b: number): number {
  const highest = Math.max(a, b);
  for (let at = start; ; at += 4) {
    let byte = bytes[at]!;
    if (byte <= highest && (byte === a || byte === b)) return at;
    byte = bytes[at + 1]!;
    if (byte <= highest && (byte === a || byte === b)) return at + 1;
    byte = bytes[at + 2]!;
    if (byte <= highest && (byte === a || byte === b)) return at + 2;
    byte = bytes[at + 3]!;
    if (byte <= highest && (byte === a || byte === b)) return at + 3;
  }
}

/** The index of the next byte that is `a`, `b` or `c`. An argument of -1 matches no byte. */
function indexOfThree(bytes: Uint8Array, start: number, a: number, b: number, c: number): number {
  const highest = Math.max(a, b, c);
  for (let at = start; ; at += 4) {
    let byte = bytes[at]!;
    if (byte <= highest && (byte === a || byte === b || byte === c)) return at;
    byte = bytes[at + 1]!;
    if (byte <= highest && (byte === a || byte === b || byte === c)) return at + 1;
    byte = bytes[at + 2]!;
    if (byte <= highest && (byte === a || byte === b || byte === c)) return at + 2;
    byte = bytes[at + 3]!;
    if (byte <= highest && (byte === a || byte === b || byte === c)) return at + 3;
  }
}

/**
 * How the bytes of a CSV file are divided into rows and fields. Separators, quotes and line ends
 * are single bytes, so the rules hold for every encoding in which ASCII characters are single
 * bytes.
 *
 * - A field that begins with a quote, perhaps after blanks, ends with a quote. In between,
 *   separators and line ends are text, and a quote is written twice, or after the escaping
 *   character.
 * - In any other field a quote is text: `5" disk`.
 * - A row ends at the first line end outside of quotes. A row that is longer than `rowBytesMax`, or
 *   whose quote is never closed, is bad: it ends with its line, and the next row begins after that.
 *   So one wrong quote costs one line and not the rest of the file.
 * - A file without quotes may have the escaping character anywhere, as databases write it.
 * - In an *aligned* file, any number of blanks is one separator, and each line is a row.
 */

/** The special bytes of a CSV file. A value of -1 means that the file has no such byte. */
export interface CsvGrammar {
  readonly separator: number;
  readonly quote: number;
  /** Within quotes, or anywhere if there are none, the character after this byte is text. */
  readonly escaping: number;
  /** Set if several separators, which are blanks, count as one. */
  readonly isAligned?: boolean;
  /** "\n" if lines end with "\n" or "\r\n"; "\r" if they end with "\r" alone. */
  readonly lineEnd: number;
  /** The maximum length of a row, with its line end. */
  readonly rowBytesMax: number;
}

export const LF = 0x0a;
export const CR = 0x0d;
export const BLANK = 0x20;
export const TAB = 0x09;
export const COMMA = 0x2c;
export const SEMICOLON = 0x3b;
export const PIPE = 0x7c;
export const DOUBLE_QUOTE = 0x22;
export const SINGLE_QUOTE = 0x27;
export const BACKSLASH = 0x5c;
export const HIVE_SEPARATOR = 0x01;

/** Whether a file has escapes instead of quotes. */
export function isBackslashed({ quote, escaping }: CsvGrammar): boolean {
  return quote === -1 && escaping !== -1;
}

/** Whether the field in bytes[start, end) has quotes, perhaps after blanks. */
export function isQuoted(
  bytes: Uint8Array,
  start: number,
  end: number,
  { separator, quote, isAligned }: CsvGrammar,
): boolean {
  let at = start;
  while (at < end && bytes[at] === BLANK && (separator !== BLANK || isAligned === true)) at++;
  return at < end && bytes[at] === quote;
}

/** Where the row in bytes[start, next) ends without its line end. */
export function textEnd(bytes: Uint8Array, start: number, next: number): number {
  let end = next;
  while (end > start && (bytes[end - 1] === LF || bytes[end - 1] === CR)) end--;
  return end;
}

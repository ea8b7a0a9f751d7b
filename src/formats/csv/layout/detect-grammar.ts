/**
 * Detects the separator, the quote and the line end of a CSV file from its head (its first bytes).
 * The options of the job take precedence.
 */

import type { DecodeCell } from "../cells/cell-text.ts";
import { isNumberOrDate, type Spelling } from "../cells/cell-values.ts";
import {
  BACKSLASH,
  BLANK,
  COMMA,
  CR,
  type CsvGrammar,
  DOUBLE_QUOTE,
  HIVE_SEPARATOR,
  LF,
  PIPE,
  SEMICOLON,
  SINGLE_QUOTE,
  TAB,
} from "../csv-grammar.ts";
import { isClearComment, isDrawn, isFooter } from "../lines/line-forms.ts";
import { type LineOptions, namedKind } from "../lines/other-lines.ts";
import type { WantedNames } from "./csv-columns.ts";
import { hasRowNames } from "./detect-header.ts";
import { orUnquoted } from "./detect-quotes.ts";
import {
  type GrammarOptions,
  HEADER_ROWS_MAX,
  type Head,
  type HeadRow,
  headRows,
  type ParsedHead,
  usualWidth,
} from "./head-rows.ts";

/**
 * Ordered from the rarest in texts to the most frequent. If several fit equally well, the first one
 * is taken.
 */
const SEPARATORS = [HIVE_SEPARATOR, TAB, PIPE, SEMICOLON, COMMA];
/** The first line of a file may name its separator for Excel: `sep=;`. */
const SEPARATOR_LINE = /^"?sep=([^\r\n])"?(?:\r\n|\r|\n|$)/i;
/**
 * If a smaller share of the rows has the usual number of fields, blanks may separate the fields
 * instead, as in an access log.
 */
const DOUBTFUL_SHARE = 0.9;
/** For a file with one column. */
const NO_SEPARATOR = -1;
/** How many rows are compared to choose a separator. */
const ROWS_MAX = 500;

/**
 * Finds the grammar of a file. The best separator is the one that yields the most of the job's
 * column names.
 */
export function detectGrammar(
  head: Head,
  settings: LineOptions & {
    readonly grammar: GrammarOptions;
    readonly spelling: Spelling;
    readonly rowNames: boolean | undefined;
  },
  decode: DecodeCell,
  wanted: WantedNames,
): ParsedHead {
  const options = settings.grammar;
  const line = SEPARATOR_LINE.exec(head.bytes.toString("latin1", head.start, head.start + 10));
  const rest =
    line === null ? head : { ...head, start: head.start + line[0].length, lines: head.lines + 1 };
  const separator = options.separator ?? line?.[1]?.charCodeAt(0);
  // Only bytes that occur are tried, because each parse takes milliseconds, in every thread.
  const isInHead = (byte: number): boolean => rest.bytes.includes(byte, rest.start);
  const [firstLine = ""] = rest.bytes
    .toString("utf8", rest.start, rest.start + 1024)
    .split(/[\r\n]/, 1);
  const isAside = ({ text }: HeadRow): boolean =>
    namedKind(text, settings) !== undefined ||
    (!/^[\w"]/.test(text) &&
      ((settings.comment === undefined && isClearComment(text)) ||
        isDrawn(text) ||
        isFooter([text], 2)));
  const parse = (grammar: CsvGrammar): ParsedHead => {
    const all = headRows(rest, grammar, decode);
    const rows = all.filter((row) => !isAside(row));
    return { grammar, head: rest, all, rows: rows.length > 0 ? rows : all };
  };
  const read = (quote: number, escaping: number): ParsedHead => {
    const lineEnd = lineEndIn(rest, quote);
    const readWith = (each: number, isAligned = options.isAligned): ParsedHead =>
      parse({ ...options, separator: each, isAligned, quote, escaping, lineEnd });
    if (separator !== undefined) return readWith(separator);
    const present = SEPARATORS.filter(isInHead);
    // No separator fits better than one that gives all of the job's names in the first line.
    const named = present.filter((each) =>
      wanted.areAllIn(firstLine.split(String.fromCharCode(each))),
    );
    const fitOfAll = (separators: number[]) =>
      bestFit(
        separators.map((each) => readWith(each)),
        wanted,
      );
    const first = named.length === 1 ? fitOfAll(named) : undefined;
    const fit = first !== undefined && first.names > 1 ? first : fitOfAll(present);
    const mayBeOne = !settings.rowNames && (!wanted.areSeveral || fit?.names === 1);
    if (fit?.isWithin && mayBeOne && areFractions(fit, settings.spelling.decimal))
      return readWith(NO_SEPARATOR);
    if (fit !== undefined && (fit.share > DOUBTFUL_SHARE || fit.names > 0)) return fit.parsed;
    if (wanted.find([{ cells: [firstLine] }]).count > 0) return readWith(NO_SEPARATOR);
    const spaced = readWith(BLANK);
    const hasGaps = spaced.rows.some(({ text }) => /^ | {2}/.test(text));
    const aligned = hasGaps ? readWith(BLANK, true) : undefined;
    // Two blanks may enclose an empty cell, if the table has one width that way.
    const hasEmptyCells = spaced.rows[0]?.cells.includes("") === false && isEven(spaced.rows);
    if (aligned !== undefined && !hasEmptyCells && isSpaced(aligned.rows, wanted)) return aligned;
    if (isSpaced(spaced.rows, wanted)) return spaced;
    return fit?.parsed ?? readWith(NO_SEPARATOR);
  };
  const escaping = options.escaping ?? -1;
  const parsed = orEscaped(read(options.quote ?? DOUBLE_QUOTE, escaping), options, read);
  const mayBeSingle =
    options.quote === undefined &&
    isInHead(SINGLE_QUOTE) &&
    // An apostrophe after a letter opens no field.
    (separator !== undefined || /(?<![a-z])'/i.test(rest.bytes.toString("latin1", rest.start))) &&
    !parsed.rows.some(({ quoted }) => quoted.includes(true));
  const single = mayBeSingle ? read(SINGLE_QUOTE, escaping) : undefined;
  if (single !== undefined && isQuotedThroughout(single.rows)) return single;
  return orUnquoted(parsed, options, parse);
}

/** If rows are broken, parses the head again with backslash escapes; keeps the better result. */
function orEscaped(
  parsed: ParsedHead,
  { escaping }: GrammarOptions,
  read: (quote: number, escaping: number) => ParsedHead,
): ParsedHead {
  const { grammar, rows } = parsed;
  const isInDoubt = escaping === undefined && grammar.quote !== -1 && countBroken(rows) > 0;
  if (!isInDoubt) return parsed;
  const escaped = read(grammar.quote, BACKSLASH);
  return countBroken(escaped.rows) < countBroken(rows) ? escaped : parsed;
}

function countBroken(rows: readonly HeadRow[]): number {
  return rows.filter(({ isBroken }) => isBroken).length;
}

/** The first line end outside of quotes: "\n" for "\n" and "\r\n", or "\r" if it is alone. */
function lineEndIn({ bytes, start }: Head, quote: number): number {
  let isInQuotes = false;
  for (let at = start; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === quote) isInQuotes = !isInQuotes;
    else if (!isInQuotes && (byte === LF || byte === CR))
      return byte === LF ? LF : afterReturn(bytes, at);
  }
  // A quote that is never closed.
  const first = bytes.indexOf(CR, start);
  return first === -1 ? LF : afterReturn(bytes, first);
}

/** The last byte of a line end that begins with "\r". Some programs on Windows write "\r\r\n". */
function afterReturn(bytes: Buffer, at: number): number {
  let after = at;
  while (bytes[after] === CR) after++;
  return bytes[after] === LF ? LF : CR;
}

/** Whether the single quotes in these rows enclose fields. Otherwise they are apostrophes. */
function isQuotedThroughout(rows: readonly HeadRow[]): boolean {
  const withQuotes = rows.filter(({ quoted }) => quoted.includes(true));
  return withQuotes.length > 1 && withQuotes.length * 2 > rows.length && countBroken(rows) === 0;
}

/** How well a separator fits. */
interface Fit {
  readonly parsed: ParsedHead;
  /** How many of the job's column names the best row contains. */
  readonly names: number;
  /** The number of fields that most rows have. */
  readonly width: number;
  /** The index of the first row with `width` fields. */
  readonly first: number;
  /** The share of rows with `width` fields, among the rows from `first` on. */
  readonly share: number;
  /** Whether the separator may be a part of texts and numbers instead, as the comma in `1,5`. */
  readonly isWithin: boolean;
  /** Whether it stands only at the end of each row, below a header. */
  readonly endsRows: boolean;
}

/** The separator that fits best; undefined if the rows have one column. */
function bestFit(candidates: readonly ParsedHead[], wanted: WantedNames): Fit | undefined {
  const fits = candidates
    .map((parsed) => fitOf(parsed, wanted))
    .filter(({ width, share, parsed }) => width > 1 && (share > 0.5 || !isProse(parsed.rows)));
  fits.sort(
    (a, b) =>
      b.names - a.names ||
      Number(a.isWithin) - Number(b.isWithin) ||
      a.first - b.first ||
      b.share - a.share ||
      Number(a.endsRows) - Number(b.endsRows),
  );
  return fits[0];
}

function fitOf(parsed: ParsedHead, wanted: WantedNames): Fit {
  const rows = parsed.rows.slice(0, ROWS_MAX);
  const width = usualWidth(rows);
  const usual = rows.filter(({ cells }) => cells.length === width);
  const first = rows.indexOf(usual[0]!);
  const names = wanted.find(rows.slice(0, HEADER_ROWS_MAX)).count;
  const share = usual.length / Math.max(1, rows.length - first);
  const endsRows =
    width === 2 && rows.every(({ cells }) => cells[1] === "") && !/\d/.test(rows[0]!.text);
  const isWithin = endsRows || (parsed.grammar.separator === COMMA && rows.every(isJoinedByCommas));
  return { parsed, names, width, first, share, isWithin, endsRows };
}

/**
 * Whether the rows are one column of numbers with decimal commas, below its name. Two columns of
 * integers below a title, or beside the names of rows, look the same, so something else must tell.
 */
function areFractions({ parsed, names }: Fit, decimal: Spelling["decimal"]): boolean {
  const [header, ...rows] = parsed.rows;
  if (header?.cells.length !== 1 || isNumberOrDate(header.text) || decimal === ".") return false;
  if (!rows.every(({ text }) => /^\s*-?\d[\d.]*(,\d+)?\s*$/.test(text))) return false;
  return !isEven(rows) || (names > 0 && (decimal === "," || !hasRowNames(header, rows)));
}

function isEven(rows: readonly HeadRow[]): boolean {
  return rows.every(({ cells }) => cells.length === rows[0]!.cells.length);
}

/** Whether the separator is missing in many rows, as a comma is in lines of text. */
function isProse(rows: readonly HeadRow[]): boolean {
  return rows.filter(({ cells }) => cells.length === 1).length * 10 > rows.length;
}

/** Whether all commas of a row are in numbers such as `1,5`, or in texts such as `Doe, John`. */
function isJoinedByCommas({ cells }: HeadRow): boolean {
  return cells.every((cell, index) => {
    const next = cells[index + 1];
    return next === undefined || next.startsWith(" ") || (/\d$/.test(cell) && /^\d/.test(next));
  });
}

/**
 * Whether blanks separate the columns of a table, and not the words of a text. One column at least
 * holds numbers or dates, or the first row has several of the job's names.
 */
function isSpaced([first, ...below]: readonly HeadRow[], wanted: WantedNames): boolean {
  if (first !== undefined && wanted.find([first]).count > 1) return true;
  const width = below[0]?.cells.length ?? 0;
  const isTable =
    width > 1 &&
    below.every(({ cells }) => cells.length === width) &&
    (first!.cells.length === width || hasRowNames(first!, below));
  if (!isTable || below.every(({ cells }) => isNumberOrDate(cells.join(" ")))) return false;
  return below[0]!.cells.some((_, index) =>
    below.every(({ cells }) => isNumberOrDate(cells[index]!)),
  );
}

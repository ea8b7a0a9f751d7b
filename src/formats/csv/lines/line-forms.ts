/**
 * The forms of the lines that stand in a table and hold no data. Each test here looks at one line
 * alone; `other-lines.ts` decides with the layout of the file what becomes of the line.
 */

/** Dashes that are drawn around a table or below its header: `---+---`, `|:--|--:|`, `--,--`. */
const DRAWN = /^(?=[-=+|:,;\s]+$).*(?:---|===|--[+|,;\t ]-)/;

/** What programs and people write below a table. */
const FOOTER = new RegExp(
  [
    "^\\(\\d+ (?:rows?|zeilen?|lignes?|filas?)\\b[^)]*\\)$",
    "^\\d+ (?:rows?|records?|row\\(s\\)|record\\(s\\)) (?:selected|in set|affected|returned)\\b",
    "^(?:sources?|notes?|quelle|fuente|fonte|completion time|elapsed|rows|records) ?:",
    "^(?:generated|exported|printed|downloaded)(?::| (?:on|at|by|from|with)\\b)",
    "^end of (?:report|file|data)$",
    "^(?:©|copyright )",
    "^sep=",
    "^\\x1a$",
  ].join("|"),
  "i",
);

/** The first words of `FOOTER` that are no number. */
export const FOOTER_WORDS = (
  "source sources note notes quelle fuente fonte completion elapsed rows records generated " +
  "exported printed downloaded end © copyright"
).split(" ");

/** The labels of a row of totals. */
export const TOTAL_WORDS = (
  "total totals totale totales totaal totalt totaux subtotal sum summe summa suma somme gesamt " +
  "gesamtsumme gesamtergebnis insgesamt zwischensumme razem celkem toplam Итого ИТОГО Всего " +
  "合計 合计 总计 総計 합계"
).split(" ");

const TOTAL = `(?:${TOTAL_WORDS.join("|")})`;
const TOTAL_LABEL = new RegExp(
  `^(?:.+[ -](?:total|ergebnis)|${TOTAL}(?: (?:général|general|geral|generale))?) ?:?$`,
  "iu",
);
/** A pattern that each such label has. */
export const LABEL_PART: string = `(?<![a-z])(?:${TOTAL}|ergebnis)(?![a-z])`;
/** `Total Recall` is a film, and `All` is the label of pandas. */
const POSSIBLE_LABEL = new RegExp(`^(?:all$|${TOTAL}[ :(])`, "iu");
/** The first words of these labels, besides `TOTAL_WORDS`. */
export const LABEL_WORDS = ["grand", "all", "sub-total"];
/** Matches a line that may have one of these labels. */
export const MAY_HAVE_LABEL = new RegExp(`${TOTAL}|ergebnis|all`, "i");

const UNIT =
  "(?:[kMGmcµμnhd]?(?:m|g|s|l|L|W|Wh|V|A|Pa|Hz|J|N|B|bar|mol)|°.?|deg(?:rees?)?[ _]?\\w*|%|‰|" +
  "\\p{Sc}|EUR|USD|GBP|CHF|UTC|C|F|K|t|h|d|sec|min|ppm|ppb|rpm|psi|dBA?|[lL]u?x|ft|in|lbs?|mph|pcs|" +
  "percent|count|units?|years?|days?|hours?|minutes|seconds|meters|bytes)(?:\\^?-?[123²³])?";
const UNIT_CHARS_MAX = 40;
const UNITS = new RegExp(`^(?:\\[.*\\]|\\(.*\\)|(?:in |1/)?${UNIT}(?:[/ *·.]${UNIT})*)$`, "u");

export function isFull(cell: string): boolean {
  return cell.trim() !== "";
}

export function isDrawn(text: string): boolean {
  return DRAWN.test(text);
}

/** Whether a line is a count of rows, a note on the source or the like, alone in its first cell. */
export function isFooter([first = "", ...others]: readonly string[], width: number): boolean {
  // A comma in a sentence is followed by a blank.
  const isSentence = others.length + 1 !== width && others.every((cell) => cell.startsWith(" "));
  return width > 1 && (isSentence || !others.some(isFull)) && FOOTER.test(first.trim());
}

/** Whether a line begins as only comments do. `#ff0000` and `#12` may be data. */
export function isClearComment(text: string): boolean {
  return /^#(?:[ \t#]|$)/.test(text);
}

export function isTotalLabel(cell: string): boolean {
  return TOTAL_LABEL.test(cell.trim());
}

/** Whether a cell is the label of totals if the numbers beside it are the sums. */
export function isPossibleLabel(cell: string): boolean {
  return POSSIBLE_LABEL.test(cell.trim());
}

export function isUnit(cell: string): boolean {
  const text = cell.trim();
  return text.length <= UNIT_CHARS_MAX && UNITS.test(text);
}

/**
 * Whether a line has escapes of a database, and no backslash that is none, as in `C:\Users`. `\N`
 * alone does not count, because it is an empty cell in every file.
 */
export function hasEscapes(text: string): boolean {
  return /\\(?:[\\nrt\t\n]|$)/.test(text) && hasOnlyEscapes(text);
}

export function hasOnlyEscapes(text: string): boolean {
  return !text.replace(/\\(?:[\\nrtbfvZ0'",;|]|\p{Cc}|N(?!\w)|$)/gu, "").includes("\\");
}

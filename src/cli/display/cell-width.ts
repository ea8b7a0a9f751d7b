/** Measures and cuts text in terminal cells (columns). */

/** Code points that take two cells: East Asian wide and full-width forms, and most emoji. */
const WIDE = new RegExp(
  "[\\u1100-\\u115f\\u2329\\u232a\\u2e80-\\u303e\\u3041-\\u33ff\\u3400-\\u4dbf\\u4e00-\\ua4cf" +
    "\\ua960-\\ua97f\\uac00-\\ud7a3\\uf900-\\ufaff\\ufe10-\\ufe19\\ufe30-\\ufe6f\\uff01-\\uff60" +
    "\\uffe0-\\uffe6\\u{16fe0}-\\u{18d08}\\u{1b000}-\\u{1b2ff}\\u{1f200}-\\u{1f265}" +
    "\\u{20000}-\\u{3fffd}]|\\p{Emoji_Presentation}",
  "u",
);
/** Code points without a width of their own: they combine with the one before them. */
const ZERO = /^[\p{Mn}\p{Me}\p{Cf}]$/u;
const ASCII_ONLY = /^[\x20-\x7e]*$/;
const EMOJI_STYLE = "\ufe0f";

let segmenter: Intl.Segmenter | undefined;

/** Characters as a reader sees them: a letter with its accents is one, and so is a flag. */
function graphemes(text: string): Iterable<{ readonly segment: string }> {
  segmenter ??= new Intl.Segmenter(undefined, { granularity: "grapheme" });
  return segmenter.segment(text);
}

/** The number of cells that a terminal gives to `text`, which holds no control codes. */
export function cellWidth(text: string): number {
  if (ASCII_ONLY.test(text)) return text.length;
  let cells = 0;
  for (const { segment } of graphemes(text)) cells += graphemeWidth(segment);
  return cells;
}

function graphemeWidth(grapheme: string): number {
  if (WIDE.test(grapheme) || grapheme.includes(EMOJI_STYLE)) return 2;
  const first = String.fromCodePoint(grapheme.codePointAt(0)!);
  return ZERO.test(first) ? 0 : 1;
}

/**
 * `text`, cut if it is wider than `cells`. `mark` then takes the place of the rest. Empty if not
 * even `mark` fits.
 */
export function cutToCells(text: string, cells: number, mark = "…"): string {
  if (cellWidth(text) <= cells) return text;
  const room = cells - cellWidth(mark);
  if (room < 0) return "";
  let kept = "";
  let used = 0;
  for (const { segment } of graphemes(text)) {
    used += graphemeWidth(segment);
    if (used > room) break;
    kept += segment;
  }
  return kept + mark;
}

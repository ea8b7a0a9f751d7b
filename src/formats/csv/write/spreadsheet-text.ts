/**
 * Text for cells of spreadsheets. Excel, LibreOffice and Google Sheets read each cell of a CSV as
 * if a person had typed it: `=1+1` becomes a formula, `007` a number, `3-4` a date. An apostrophe
 * before the text keeps it text in all of them, but most of them show the apostrophe.
 *
 * What always holds: ordinary text, such as a name, is not changed.
 */

const APOSTROPHE = "'";

/**
 * The characters that begin a formula, even after white space, which some programs remove. The
 * full-width forms begin one if Excel is set to Chinese or Japanese.
 */
const FORMULA = /^[\s\0]*[=+\-@＝＋－＠]|^[\t\r\n\0]/;

/**
 * A formula after a separator or a line break in the text. A program that assumes the wrong
 * separator would begin a cell there. A sign alone, as in ";-)", begins no formula.
 */
const INNER_FORMULA =
  /(?:[=@＝＠]|[+\-＋－](?=[\s\0]*[\p{L}\p{N}("'.$]))(?<=[,;\t|\r\n][ \0"]*[=@＝＠+\-＋－])/gu;

/** A whole number that every program shows as it is written. */
const PLAIN_NUMBER = /^(?:0|[1-9]\d{0,10})$/;

/** Texts of only these characters may be numbers, amounts, fractions, times or dates. */
const NUMBER_LIKE = /^[\s\p{Nd}\p{Sc}.,:/%()'’+\-–−]+$/u;

/** A number or a date with a word in it has at most this many characters. */
const CHARS_WITH_WORD_MAX = 40;

/** `1e5`, `10:30 PM`, `12 USD`, `USD 12`. */
const NUMBER_WITH_WORD =
  /^\s*(?:[\d.,]+(?:e[+-]?\d+|\s*[A-Z]{3})|[A-Z]{3}\s*[\d.,]+|[\d:.]+\s*[ap]\.?m?\.?)\s*$/i;

/** Prefixes of the month names in common languages. */
const MONTH =
  "jan|feb|fev|fév|mar|mär|mrz|mrt|apr|avr|abr|mai|maj|may|mei|mag|jun|jui|giu|jul|lug|aug|aoû|ago|" +
  "sep|set|oct|okt|ott|out|nov|dec|déc|dez|dic|ene|gen";
/** A name of a month with numbers around it: `SEPT2`, `Mar 1`, `5. Mai 2024`. */
const MONTH_WITH_NUMBER = new RegExp(`^[\\s\\d.,/-]*(?:${MONTH})\\p{L}*[\\s\\d.,/:'’-]*$`, "iu");

const TRUTH_VALUE = "true|false|wahr|falsch|vrai|faux|verdadero|falso|vero|verdadeiro|waar|onwaar";
/** Words that become truth values, and the names of errors, such as `#N/A`. */
const OTHER_WORD = new RegExp(`^\\s*(?:${TRUTH_VALUE}|#[\\p{L}\\d/]+[!?]?)\\s*$`, "iu");

/**
 * Prefixes the text with an apostrophe if a spreadsheet would not read it as text. With
 * `"formulas"`, only formulas get the apostrophe.
 */
export function spreadsheetText(text: string, what: "all" | "formulas" = "all"): string {
  if (PLAIN_NUMBER.test(text)) return text;
  const inner = text.replace(INNER_FORMULA, `${APOSTROPHE}$&`);
  const isText = what === "formulas" ? !FORMULA.test(text) : isOnlyText(text);
  return isText ? inner : APOSTROPHE + inner;
}

function isOnlyText(text: string): boolean {
  if (FORMULA.test(text) || OTHER_WORD.test(text)) return false;
  if (!/\p{Nd}/u.test(text)) return true;
  if (NUMBER_LIKE.test(text)) return false;
  if (text.length > CHARS_WITH_WORD_MAX) return true;
  return !(NUMBER_WITH_WORD.test(text) || MONTH_WITH_NUMBER.test(text));
}

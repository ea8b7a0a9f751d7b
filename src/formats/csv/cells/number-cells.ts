/**
 * Numbers as people write them: `1,234.5`, `1.234,5`, `1 234,5`, `1'234.50`, `-12`, `12-`, `(12)`,
 * `1e5`. If a text can mean two different numbers, as `1,234` can, neither is guessed.
 */

/** The character before the fraction. */
export type DecimalSign = "." | ",";

/** The parts of a number, as digits. */
export interface NumberParts {
  readonly isNegative: boolean;
  readonly whole: string;
  readonly fraction: string;
  readonly exponent: number;
  /** Whether the exponent was written with `E+`, as spreadsheets shorten long numbers. */
  readonly isShortened: boolean;
}

/** `-12`, `-   12` in the accounting format, `12-` as SAP writes it, and `(12)`. */
const SIGNED = /^(?:([-+\u2212])\s*(\S.*)|\((.+)\)|(.+?)\s?-)$/u;
/** Groups of digits with blanks, or apostrophes as in Switzerland, between them. */
const SPACED = /^\d{1,3}([ \u00a0\u2009\u202f'’])\d{3}(?:\1\d{3})*(?!\d)/;
const SPACES = /[ \u00a0\u2009\u202f'’]/g;
/** Full-width digits and signs, as people in Japan type them. */
const WIDE = /[\uff0b-\uff19]/g;
const WIDE_OFFSET = 0xff0b - "+".charCodeAt(0);
/** With a decimal point. In India, the groups between the first and the last have two digits. */
const POINT = /^([1-9]\d{0,2}(?:,\d{2,3})*,\d{3}|\d*)(?:\.(\d*))?(?:e([-+]?\d{1,4}))?$/i;
/** With a decimal comma. */
const COMMA = /^([1-9]\d{0,2}(?:\.\d{3})+|\d*)(?:,(\d*))?(?:e([-+]?\d{1,4}))?$/i;

/** Without an exponent, and with a plain minus sign if any. */
const USUAL = {
  ".": /^-?(?:\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.\d+)?$/,
  ",": /^-?(?:\d+|[1-9]\d{0,2}(?:\.\d{3})+)(?:,\d+)?$/,
} as const;

/** A usual number as JavaScript spells it; undefined for any other. Quicker than its parts. */
export function plainDigits(text: string, decimal: DecimalSign | undefined): string | undefined {
  if (!(decimal === undefined ? /^-?\d+$/ : USUAL[decimal]).test(text)) return undefined;
  return decimal === "," ? text.replace(/\./g, "").replace(",", ".") : text.replace(/,/g, "");
}

/**
 * The decimal sign that a number shows. "either" if a point and a comma give different numbers;
 * undefined if the text does not show a sign.
 */
export function decimalSignIn(text: string): DecimalSign | "either" | undefined {
  if (/^\d*$/.test(text)) return undefined;
  if (/^-?\d+\.(?:\d\d?|\d{4,})$/.test(text)) return ".";
  const { body } = withoutSign(text);
  const isPoint = POINT.test(body);
  const isComma = COMMA.test(body);
  if (isPoint && isComma) return /[.,]/.test(body) ? "either" : undefined;
  if (isPoint) return ".";
  return isComma ? "," : undefined;
}

/** The parts of a number; undefined if the text is not a number with this decimal sign. */
export function numberParts(text: string, decimal: DecimalSign): NumberParts | undefined {
  const { isNegative, body } = withoutSign(text);
  const match = (decimal === "." ? POINT : COMMA).exec(body);
  if (match === null) return undefined;
  const [, before = "", fraction = "", exponent = "0"] = match;
  const whole = before.replace(/[.,]/g, "");
  if (whole === "" && fraction === "") return undefined;
  const isShortened = body.includes("E+");
  return { isNegative, whole, fraction, exponent: Number(exponent), isShortened };
}

/** The number without its sign, and without blanks between its digits. */
function withoutSign(text: string): { readonly isNegative: boolean; readonly body: string } {
  const trimmed = text
    .replace(WIDE, (sign) => String.fromCharCode(sign.charCodeAt(0) - WIDE_OFFSET))
    .trim();
  const match = SIGNED.exec(trimmed);
  const body = match?.[2] ?? match?.[3] ?? match?.[4] ?? trimmed;
  const isNegative = match !== null && match[1] !== "+";
  const spaced = SPACED.exec(body)?.[0] ?? "";
  return { isNegative, body: spaced.replace(SPACES, "") + body.slice(spaced.length) };
}

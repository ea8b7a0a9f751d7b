/**
 * Parses money amounts as spreadsheets export them: `$1,234.50`, `1.234,50 €`, `-12,00 zł`. Amounts
 * in different currencies cannot be added, so a column must have a single currency. It is detected
 * from the first rows of the file.
 */

import type { FoundColumn } from "../layout/find-columns.ts";
import type { HeadRow } from "../layout/head-rows.ts";

/** Currency symbols, with an optional country prefix. `M$` is excluded: it may mean millions. */
const SIGN = "(?:US|CA?|AU?|NZ?|HK|NT|MX|R|S)?\\p{Sc}";
/** Words and abbreviations that mean nothing but a currency. */
const WORD = "(?:Euro|zł|Kč|Ft|kr|руб|р|грн|лв|lei|TL|Rs|Rp|RM|SFr|Fr|円|元|원)\\.?";
const CODE = "[A-Z]{3}";
const CURRENCY = new RegExp(`(?<!\\p{L})(?:${SIGN}|${WORD}|${CODE})(?!\\p{L})`, "gu");
const WHOLE_CODE = new RegExp(`^${CODE}$`);
let codes: ReadonlySet<string> | undefined;

export interface Amount {
  readonly currency: string;
  /** The text without the currency. */
  readonly number: string;
}

/**
 * Splits an amount into currency and number; undefined if the text names no currency, or several.
 */
export function amountIn(text: string): Amount | undefined {
  // Most cells are bare numbers, and the search takes a fifth of the time to detect a layout.
  if (/^[-\d.,]*$/.test(text)) return undefined;
  CURRENCY.lastIndex = 0;
  const found = CURRENCY.exec(text);
  if (found === null || CURRENCY.test(text)) return undefined;
  const [sign] = found;
  codes ??= new Set(Intl.supportedValuesOf("currency"));
  if (WHOLE_CODE.test(sign) && !codes.has(sign)) return undefined;
  const before = text.slice(0, found.index).trimEnd();
  const after = text.slice(found.index + sign.length).trimStart();
  // `5€50` has its fraction after the sign, and is not read as an amount.
  if (/\d/.test(before) && /\d/.test(after)) return undefined;
  const number = (before + after).trim();
  // In the accounting format, a dash stands for zero.
  return { currency: sign.replace(".", ""), number: number === "-" ? "0" : number };
}

/** The text of a cell without the column's currency. Unchanged if the cell does not show it. */
export function withoutCurrency(text: string, currency: string | undefined): string {
  if (currency === undefined) return text;
  const amount = amountIn(text);
  return amount?.currency === currency ? amount.number : text;
}

/** Maps column names to currencies, for the columns in which exactly one currency occurs. */
export function currenciesIn(
  rows: readonly Pick<HeadRow, "cells">[],
  columns: readonly FoundColumn[],
): ReadonlyMap<string, string> {
  const currencies = new Map<string, string>();
  for (const { name, field } of columns) {
    const found = new Set(rows.map(({ cells }) => amountIn(cells[field] ?? "")?.currency));
    found.delete(undefined);
    const [currency, other] = found;
    if (currency !== undefined && other === undefined) currencies.set(name, currency);
  }
  return currencies;
}

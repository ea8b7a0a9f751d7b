/**
 * Finds the quote that is not closed, for the message about a row that does not end.
 */

import { BLANK, type CsvGrammar } from "../csv-grammar.ts";

/** The index of the quote that is open at `end`, in a row that begins at `start`; -1 if none is. */
export function openQuoteAt(
  bytes: Uint8Array,
  start: number,
  end: number,
  { separator, quote, escaping }: CsvGrammar,
): number {
  for (let at = start; at < end; at++) {
    const field = at;
    while (at < end && bytes[at] === BLANK && separator !== BLANK) at++;
    if (at < end && bytes[at] === quote) {
      const close = closingQuote(bytes, at + 1, end, quote, escaping);
      if (close === -1) return at;
      at = close + 1;
    } else {
      at = field;
    }
    while (at < end && bytes[at] !== separator) at++;
  }
  return -1;
}

function closingQuote(
  bytes: Uint8Array,
  start: number,
  end: number,
  quote: number,
  escaping: number,
): number {
  for (let at = start; at < end; at++) {
    if (bytes[at] === escaping) at++;
    else if (bytes[at] === quote && bytes[at + 1] === quote && at + 1 < end) at++;
    else if (bytes[at] === quote) return at;
  }
  return -1;
}

/** Rows may have another width than the header, as when each ends with a separator. */

import { BLANK, CR, LF } from "../csv-grammar.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import { BROKEN } from "./find-rows.ts";

/** Whether the row in bytes[start, end) is data despite its number of fields. */
export function fitsWidth(
  bytes: Uint8Array,
  start: number,
  end: number,
  fields: number,
  { grammar, names, fieldsMin, isRagged }: CsvLayout,
): boolean {
  if (fields < 2 || (fields & BROKEN) !== 0) return false;
  let used = fields;
  for (let at = end - 1; at >= start && used > names.length; at--) {
    const byte = bytes[at];
    if (byte === grammar.separator && grammar.isAligned !== true) used--;
    else if (byte !== BLANK && byte !== LF && byte !== CR) break;
  }
  return isRagged || (fields >= fieldsMin && used <= names.length);
}

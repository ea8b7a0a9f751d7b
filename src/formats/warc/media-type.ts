/**
 * Finds the media type and the charset in a Content-Type as browsers do ("extract a MIME type" in
 * the Fetch standard): of several values, the last valid one counts.
 */

import { MIMEType } from "node:util";

export interface MediaType {
  /** The type in lower case, without parameters: `text/html`. */
  readonly essence: string;
  readonly charset: string | undefined;
}

/** The values of a field. A comma in quotes does not end one. */
const VALUES = /(?:"(?:[^"\\]|\\.)*"?|[^,"])+/g;
/** No server sends a longer field, and the pattern above needs stack for each character. */
const FIELD_CHARS_MAX = 4096;

/** Most records have the same field as the one before. */
let last = { field: "", type: { essence: "", charset: undefined } as MediaType };

export function mediaTypeOf(field: string): MediaType {
  if (field !== last.field) last = { field, type: parse(field.slice(0, FIELD_CHARS_MAX)) };
  return last.type;
}

function parse(field: string): MediaType {
  let found: MediaType | undefined;
  for (const value of field.match(VALUES) ?? []) {
    const type = parseOne(value);
    if (type === undefined || type.essence === "*/*") continue;
    const before = found?.essence === type.essence ? found.charset : undefined;
    // Some servers put the charset in single quotes.
    const charset = type.params.get("charset")?.replaceAll("'", "") ?? before;
    found = { essence: type.essence, charset };
  }
  return found ?? { essence: field.split(";", 1)[0]!.trim().toLowerCase(), charset: undefined };
}

function parseOne(value: string): MIMEType | undefined {
  try {
    return new MIMEType(value);
  } catch {
    return undefined;
  }
}

/**
 * Parses the header of a WARC record:
 *
 *     WARC/1.0 CRLF
 *     WARC-Type: response CRLF
 *     Content-Length: 975 CRLF
 *     CRLF
 *     975 bytes of content CRLF CRLF
 *
 * What always holds: where a record ends follows from its header alone. So its content, which may
 * be another archive, is never searched for records.
 */

/** The maximum size of a header. In Common Crawl, a long URL makes some headers a few kilobytes. */
export const HEADER_BYTES_MAX = 256 * 1024;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const VERSION = Buffer.from("WARC/");

/** The fields of a header, by their names in lower case. */
export type HeaderFields = ReadonlyMap<string, string>;

/** A header, and where the content of its record lies in the same buffer. */
export interface WarcHeader {
  readonly fields: HeaderFields;
  readonly contentStart: number;
  readonly contentBytes: number;
}

/**
 * The header at `bytes[start]`; "more" if it goes on after `end`, "none" if there is no valid one.
 */
export function parseWarcHeader(
  bytes: Buffer,
  start: number,
  end: number,
): WarcHeader | "more" | "none" {
  const shown = bytes.subarray(start, Math.min(end, start + VERSION.length));
  if (!VERSION.subarray(0, shown.length).equals(shown)) return "none";
  const contentStart = endOfHeader(bytes, start, Math.min(end, start + HEADER_BYTES_MAX));
  if (contentStart === -1) return end - start < HEADER_BYTES_MAX ? "more" : "none";
  const [, ...lines] = bytes.toString("utf8", start, contentStart).split(/\r?\n/);
  const fields = parseFields(lines);
  const length = fields.get("content-length") ?? "";
  const contentBytes = /^\d{1,15}$/.test(length) ? Number(length) : -1;
  return contentBytes === -1 ? "none" : { fields, contentStart, contentBytes };
}

/**
 * Parses lines such as `WARC-Type: response`. A line that begins with a blank continues a field.
 * The values of a repeated field are joined with commas if `isList` says so; else the first counts.
 */
export function parseFields(
  lines: readonly string[],
  isList?: (name: string) => boolean,
): HeaderFields {
  const fields = new Map<string, string>();
  /** The field that the next line may continue. */
  let last: string | undefined;
  const append = (name: string, separator: string, value: string): void => {
    const before = fields.get(name) ?? "";
    fields.set(name, before === "" || value === "" ? before + value : before + separator + value);
  };
  for (const line of lines) {
    if (line[0] === " " || line[0] === "\t") {
      if (last !== undefined) append(last, " ", withoutBlanks(line));
      continue;
    }
    const colon = line.indexOf(":");
    last = colon > 0 ? line.slice(0, colon).trim().toLowerCase() : undefined;
    if (last !== undefined && fields.has(last) && isList?.(last) !== true) last = undefined;
    if (last !== undefined) append(last, ", ", withoutBlanks(line.slice(colon + 1)));
  }
  return fields;
}

/** `trim` would also remove the byte A0, which may be the end of a character in UTF-8. */
function withoutBlanks(text: string): string {
  let end = text.length;
  while (text.charCodeAt(end - 1) <= SPACE) end--;
  let start = 0;
  while (start < end && text.charCodeAt(start) <= SPACE) start++;
  return text.slice(start, end);
}

/** The index after the blank line that ends a header; -1 if there is none in bytes[start, end). */
export function endOfHeader(bytes: Buffer, start: number, end: number): number {
  const searched = bytes.subarray(0, end);
  let lineFeed = searched.indexOf(LINE_FEED, start);
  while (lineFeed !== -1) {
    const next = searched[lineFeed + 1] === CARRIAGE_RETURN ? lineFeed + 2 : lineFeed + 1;
    if (searched[next] === LINE_FEED) return next + 1;
    lineFeed = searched.indexOf(LINE_FEED, lineFeed + 1);
  }
  return -1;
}

/** The index of the next record: after the line ends that follow a record. */
export function afterLineEnds(bytes: Buffer, start: number, end: number): number {
  let at = start;
  while (at < end && (bytes[at] === CARRIAGE_RETURN || bytes[at] === LINE_FEED)) at++;
  return at;
}

/**
 * Finds the next possible record start after invalid bytes. If none is found before `end`, this is
 * a few bytes before `end`, because a record may begin in them.
 */
export function nextRecord(bytes: Buffer, start: number, end: number): number {
  const found = bytes.subarray(0, end).indexOf("\nWARC/", start);
  return found === -1 ? Math.max(start, end - VERSION.length) : found + 1;
}

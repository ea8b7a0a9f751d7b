/**
 * Splits an HTTP response or request, as a web archive stores it, into its status, its header
 * fields and its body (RFC 9110, sections 5 and 15.2; RFC 9112, sections 2 to 5). The body is still
 * as it was sent: `http-body.ts` decodes it.
 */

import { afterLineEnds, endOfHeader, type HeaderFields, parseFields } from "./warc-header.ts";

export interface HttpMessage {
  /** The status of a response. */
  readonly status: number | undefined;
  readonly fields: HeaderFields;
  readonly body: Buffer;
  /** Whether the message ends within its header. */
  readonly isHeaderCut: boolean;
}

/** A status line, or a request line. Radio streams say ICY for HTTP. */
const START_LINE = /^(?:(?:HTTP\/[\d.]+|ICY)\b[ \t]*(\d{3})?|[A-Z-]+ \S)/i;
const START_BYTES = 64;
const SWITCHING_PROTOCOLS = 101;

/** Fields that have one value. If a server repeats them, the first one counts. */
const SINGLE_FIELDS: ReadonlySet<string> = new Set(
  (
    "age authorization content-disposition content-length content-location content-range date " +
    "etag expires from host last-modified location referer retry-after server user-agent"
  ).split(" "),
);

/** Parses the final message. Interim responses before it, such as `100 Continue`, are skipped. */
export function parseHttp(bytes: Buffer, isResponse: boolean): HttpMessage {
  let message = parseFirst(bytes, isResponse);
  while (isInterim(message.status) && beginsResponse(message.body)) {
    message = parseFirst(message.body, true);
  }
  return message;
}

/** Whether the bytes begin with a status line, perhaps after empty lines. */
export function beginsResponse(bytes: Buffer): boolean {
  const start = afterLineEnds(bytes, 0, bytes.length);
  return /^(HTTP\/\d|ICY \d)/i.test(bytes.toString("latin1", start, start + START_BYTES));
}

/** Whether a header of the message may name the coding zstd. It takes less time than parsing. */
export function namesZstd(bytes: Buffer): boolean {
  for (let start = afterLineEnds(bytes, 0, bytes.length); ;) {
    const end = endOfHeader(bytes, start, bytes.length);
    if (end === -1) return false;
    const header = bytes.toString("latin1", start, end);
    if (/zstd/i.test(header) && /(content|transfer)-encoding/i.test(header)) return true;
    if (!/^\S+\s+[01]/.test(header)) return false;
    start = afterLineEnds(bytes, end, bytes.length);
  }
}

function isInterim(status: number | undefined): boolean {
  return status !== undefined && status < 200 && status !== SWITCHING_PROTOCOLS;
}

function parseFirst(bytes: Buffer, isResponse: boolean): HttpMessage {
  const start = afterLineEnds(bytes, 0, bytes.length);
  const line = START_LINE.exec(bytes.toString("latin1", start, start + START_BYTES));
  if (line === null || (isResponse && !beginsResponse(bytes))) {
    // A response of HTTP/0.9 is only a body.
    return { status: undefined, fields: new Map(), body: bytes, isHeaderCut: false };
  }
  const end = endOfHeader(bytes, start, bytes.length);
  const bodyStart = end === -1 ? bytes.length : end;
  const lines = bytes.toString("latin1", start, bodyStart).split(/\r?\n/).slice(1);
  return {
    status: line[1] === undefined ? undefined : Number(line[1]),
    fields: parseFields(lines, (name) => !SINGLE_FIELDS.has(name)),
    body: bytes.subarray(bodyStart),
    isHeaderCut: end === -1,
  };
}

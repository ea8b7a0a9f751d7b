/**
 * Decodes the body of an HTTP message: joins its chunks, and undoes its transfer codings and its
 * content codings (RFC 9112, sections 6 to 8; RFC 9110, section 8.4). Many archives store a decoded
 * body but keep the original header fields, so a body that is not in that coding stays as it is.
 *
 * What always holds: a body that is in a coding is decoded, or refused. Of a body that is cut, the
 * beginning is decoded, and the result says that it is cut.
 */

import { type Decoded, type Decoding, decodeContent, UndecodableBody } from "./http-codings.ts";
import { beginsResponse, type HttpMessage } from "./http-message.ts";
import { afterLineEnds } from "./warc-header.ts";

/** The most codings that are undone for one body. Servers use one or two. */
export const CODINGS_MAX = 8;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
/** The size of a chunk, and its extensions. */
const SIZE_LINE = /^0*([\da-f]{1,12})[ \t]*(?:;.*)?\r?$/i;
/** What may follow the last chunk: nothing, an empty line, or a trailer field. */
const AFTER_CHUNKS = /^(?:$|\r?\n|\r$|[\w-]+:)/;
const LINE_BYTES = 4096;

/**
 * The content of a message.
 *
 * @throws UndecodableBody for damaged content, RangeError for more than `decoding.bytesMax`.
 */
export function decodedBody(message: HttpMessage, decoding: Decoding): Decoded {
  const { fields, body } = message;
  const transfer = listOf(fields.get("transfer-encoding"));
  const codings = [...listOf(fields.get("content-encoding")), ...transfer];
  // The length of a message with a transfer coding is not its Content-Length.
  const isFramed = transfer.length === 0 && body.length > 0;
  const length = isFramed ? Number.parseInt(fields.get("content-length") ?? "", 10) : Number.NaN;
  let bytes =
    length < body.length && isSurplus(body.subarray(length)) ? body.subarray(0, length) : body;
  let isCut = message.isHeaderCut || lacksBytes(message);
  let decoded = 0;
  for (const coding of codings.reverse()) {
    const inner: Decoded | undefined =
      coding === "chunked"
        ? joinChunks(bytes)
        : decodeContent(bytes, coding, { ...decoding, isCut: isCut || decoding.isCut });
    if (inner !== undefined && ++decoded > CODINGS_MAX) {
      throw new UndecodableBody(`it has more than ${CODINGS_MAX} codings`);
    }
    bytes = inner?.bytes ?? bytes;
    isCut ||= inner?.isCut ?? false;
    // No more than this is tried, because each try reads the body.
    if (inner === undefined && codings.length > CODINGS_MAX) break;
  }
  return { bytes, isCut };
}

function listOf(field: string | undefined): string[] {
  if (field === undefined) return [];
  const names = field.split(",").map((each) => each.split(";", 1)[0]!.trim().toLowerCase());
  return names.filter((name) => name !== "" && name !== "identity");
}

/**
 * Whether a body is shorter than its Content-Length. An empty body is not, because that is the
 * answer to a request for the header alone.
 */
function lacksBytes({ fields, body }: HttpMessage): boolean {
  if (body.length === 0 || fields.has("transfer-encoding")) return false;
  return body.length < Number.parseInt(fields.get("content-length") ?? "", 10);
}

/**
 * Whether the bytes after the Content-Length are no content: line ends, or another response. Other
 * bytes are kept, because archives that decode a body may keep its old length.
 */
function isSurplus(rest: Buffer): boolean {
  return afterLineEnds(rest, 0, rest.length) === rest.length || beginsResponse(rest);
}

/** Joins the chunks of a body; undefined if it does not begin with a chunk. */
function joinChunks(body: Buffer): Decoded | undefined {
  const joined = Buffer.allocUnsafe(body.length);
  let length = 0;
  const result = (isCut: boolean) => ({ bytes: joined.subarray(0, length), isCut });
  for (let at = 0; at < body.length;) {
    const lineEnd = body.indexOf(LINE_FEED, at);
    if (lineEnd === -1)
      return at === 0 ? undefined : result(body.toString("latin1", at, at + 2).trim() !== "0");
    const size = SIZE_LINE.exec(body.toString("latin1", at, Math.min(lineEnd, at + LINE_BYTES)));
    if (size === null) return broken(at);
    const start = lineEnd + 1;
    const end = start + Number.parseInt(size[1]!, 16);
    if (end === start) {
      const isEnd = at > 0 || AFTER_CHUNKS.test(body.toString("latin1", end, end + LINE_BYTES));
      return isEnd ? result(false) : undefined;
    }
    const last = body[end] === CARRIAGE_RETURN ? end + 1 : end;
    if (last < body.length && body[last] !== LINE_FEED) return broken(at);
    // A text that begins with a line such as "2024" is likelier than a cut chunk after a bare LF.
    if (at === 0 && last >= body.length && body[lineEnd - 1] !== CARRIAGE_RETURN) return undefined;
    length += body.copy(joined, length, start, Math.min(end, body.length));
    at = last + 1;
  }
  return result(body.length > 0);
}

/** A fault in the first chunk means that the body has no chunks. */
function broken(at: number): undefined {
  if (at > 0) throw new UndecodableBody(`its chunk at byte ${at} is damaged`);
  return undefined;
}

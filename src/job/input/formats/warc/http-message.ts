/**
 * Reads an HTTP response or request as a web archive stores it. Its body may still be split into
 * chunks and compressed, as it was sent; both are undone. Many archives store a decoded body but
 * keep the original header fields, so content that does not look chunked or compressed stays as it
 * is.
 */

import * as zlib from "node:zlib";
import { endOfHeader, type HeaderFields, parseFields } from "./warc-header.ts";

/** A body with more encodings than any server uses stays as it is. */
const ENCODINGS_MAX = 4;

export interface HttpMessage {
  /** The status of a response. */
  readonly status: number | undefined;
  readonly fields: HeaderFields;
  readonly body: Buffer;
}

/** Splits a message into its header and its body. */
export function parseHttp(bytes: Buffer): HttpMessage {
  const end = endOfHeader(bytes, 0, bytes.length);
  const bodyStart = end === -1 ? bytes.length : end;
  const [first = "", ...lines] = bytes.toString("latin1", 0, bodyStart).split(/\r?\n/);
  const status = /^HTTP\/[\d.]+ +(\d{3})/.exec(first)?.[1];
  return {
    status: status === undefined ? undefined : Number(status),
    fields: parseFields(lines),
    body: bytes.subarray(bodyStart),
  };
}

/**
 * Returns the body without chunking and compression. Throws a `RangeError` if it is longer than
 * `bytesMax`.
 */
export function decodedBody({ fields, body }: HttpMessage, bytesMax: number): Buffer {
  const isChunked = /\bchunked\b/i.test(fields.get("transfer-encoding") ?? "");
  let decoded = isChunked ? (joinChunks(body) ?? body) : body;
  const encodings = (fields.get("content-encoding") ?? "").toLowerCase().split(",");
  if (encodings.length > ENCODINGS_MAX) return decoded;
  for (const encoding of encodings.reverse()) {
    decoded = decompress(decoded, encoding.trim(), bytesMax);
  }
  return decoded;
}

/** Joins the chunks of a body; undefined if it is not chunked. A body may be cut at its end. */
function joinChunks(body: Buffer): Buffer | undefined {
  const chunks: Buffer[] = [];
  let at = 0;
  while (at < body.length) {
    const lineEnd = body.indexOf("\r\n", at);
    const size = /^([\da-f]{1,8})\s*(?:;.*)?$/i.exec(body.toString("latin1", at, lineEnd))?.[1];
    if (lineEnd === -1 || size === undefined) return undefined;
    const bytes = Number.parseInt(size, 16);
    if (bytes === 0) break;
    const start = lineEnd + 2;
    chunks.push(body.subarray(start, start + bytes));
    at = start + bytes + 2;
  }
  return Buffer.concat(chunks);
}

type Decompressor = (bytes: Buffer, options: zlib.ZlibOptions & zlib.BrotliOptions) => Buffer;

const { zstdDecompressSync } = zlib as { readonly zstdDecompressSync?: Decompressor };

/** The decompressor of an encoding, and a check whether a body looks compressed with it. */
const DECOMPRESSORS = new Map<string, [Decompressor | undefined, (body: Buffer) => boolean]>([
  ["gzip", [zlib.gunzipSync, isGzip]],
  ["x-gzip", [zlib.gunzipSync, isGzip]],
  ["deflate", [inflate, () => true]],
  ["br", [zlib.brotliDecompressSync, () => true]],
  ["zstd", [zstdDecompressSync, (body) => body.length > 3 && body.readUInt32LE(0) === 0xfd2fb528]],
]);

function decompress(body: Buffer, encoding: string, bytesMax: number): Buffer {
  const [run, isCompressed] = DECOMPRESSORS.get(encoding) ?? [];
  if (run === undefined || isCompressed?.(body) !== true) return body;
  // An archive may hold only the beginning of a long page. That part is decompressed.
  const isBrotli = encoding === "br";
  const { BROTLI_OPERATION_FLUSH, Z_SYNC_FLUSH } = zlib.constants;
  const finishFlush = isBrotli ? BROTLI_OPERATION_FLUSH : Z_SYNC_FLUSH;
  try {
    return run(body, { maxOutputLength: bytesMax, ...(encoding !== "zstd" && { finishFlush }) });
  } catch (error) {
    if (error instanceof RangeError) throw error;
    return body;
  }
}

function isGzip(body: Buffer): boolean {
  return body.length > 2 && body.readUInt16BE(0) === 0x1f8b;
}

/** Servers send "deflate" with and without the header of zlib. */
function inflate(body: Buffer, options: zlib.ZlibOptions): Buffer {
  const hasHeader = body.length > 1 && (body[0]! & 0x0f) === 8 && body.readUInt16BE(0) % 31 === 0;
  return hasHeader ? zlib.inflateSync(body, options) : zlib.inflateRawSync(body, options);
}

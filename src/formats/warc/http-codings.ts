/**
 * Undoes one compression of an HTTP body (RFC 9110, section 8.4.1). gzip and zstd have magic
 * numbers, which show whether a body is still compressed. brotli and raw deflate have none, and
 * their decoders accept the beginning of some texts, so the body's own bytes decide there.
 */

import * as zlib from "node:zlib";
import { messageOf, systemCodeOf } from "../../base/error.ts";
import { looksLikeText } from "../../files/read/content-kind.ts";
import type { Unzstd } from "../../files/unpack/zstd-wasm.ts";

export interface Decoded {
  readonly bytes: Buffer;
  /** Whether these are only the first bytes of the content. */
  readonly isCut: boolean;
}

export interface Decoding {
  readonly bytesMax: number;
  /** Whether the content is said to be text. */
  readonly isText: boolean;
  /** Whether the body is known to be cut. */
  readonly isCut: boolean;
  /** Loaded if the message names zstd. */
  readonly unzstd: Unzstd | undefined;
}

/** The message says why a body cannot be decoded. */
export class UndecodableBody extends Error {}

type Decompress = (bytes: Buffer, options: zlib.ZlibOptions & zlib.BrotliOptions) => Buffer;

const { BROTLI_OPERATION_FLUSH, Z_SYNC_FLUSH } = zlib.constants;

/** Registered codings without a decoder. Other unknown words, such as `UTF-8`, are mistakes. */
const UNSUPPORTED =
  /^(?:(?:x-)?compress|dc[bz]|aes128gcm|exi|pack200-gzip|sdch|(?:x-)?bzip2|xz|lzma)$/;

/** The decompressed body; undefined if it is not in this coding. */
export function decodeContent(
  body: Buffer,
  coding: string,
  decoding: Decoding,
): Decoded | undefined {
  if (body.length === 0) return undefined;
  if (UNSUPPORTED.test(coding) && !looksLikeText(body)) {
    throw new UndecodableBody(`Sheaf has no decoder for its coding "${coding}"`);
  }
  try {
    return decompress(body, coding, decoding);
  } catch (error) {
    if (error instanceof RangeError) throw error;
    throw new UndecodableBody(`it is not valid ${coding} (${messageOf(error)})`);
  }
}

function decompress(body: Buffer, coding: string, decoding: Decoding): Decoded | undefined {
  const { bytesMax, unzstd } = decoding;
  const magic = body.toString("hex", 0, 4);
  if (coding === "zstd") {
    return /^(28b52ffd|5.2a4d18)/.test(magic) ? unzstd!(body, bytesMax) : undefined;
  }
  if (coding === "br") return withoutMagic(body, zlib.brotliDecompressSync, decoding);
  if (!/^((x-)?gzip|deflate)$/.test(coding)) return undefined;
  // Servers mix up gzip and deflate, and send deflate with and without the header of zlib.
  if (magic.startsWith("1f8b")) return gunzip(body, bytesMax);
  const hasHeader = body.length > 1 && (body[0]! & 0x8f) === 8 && body.readUInt16BE(0) % 31 === 0;
  if (hasHeader) return withoutMagic(body, zlib.inflateSync, decoding);
  return coding === "deflate" ? withoutMagic(body, zlib.inflateRawSync, decoding) : undefined;
}

/** Browsers ignore bytes after the compressed data, such as a line end. zlib does not. */
function gunzip(body: Buffer, bytesMax: number): Decoded {
  try {
    return run(body, zlib.gunzipSync, bytesMax);
  } catch (error) {
    if (messageOf(error) !== "incorrect header check") throw error;
  }
  // The flags say whether the header has extra fields, a name, a comment and a checksum (RFC 1952).
  const flags = body[3]!;
  let start = flags & 4 ? 12 + body.readUInt16LE(10) : 10;
  for (const flag of [8, 16]) if (flags & flag) start = body.indexOf(0, start) + 1;
  return run(body.subarray(start + (flags & 2)), zlib.inflateRawSync, bytesMax);
}

function withoutMagic(body: Buffer, decoder: Decompress, decoding: Decoding): Decoded | undefined {
  const isReadable = looksLikeText(body);
  try {
    const decoded = run(body, decoder, decoding.bytesMax);
    if (!decoded.isCut && decoded.usedBytes === body.length) return decoded;
    return !isReadable && (decoding.isText || decoding.isCut) ? decoded : undefined;
  } catch (error) {
    if (error instanceof RangeError || (decoding.isText && !isReadable)) throw error;
    return undefined;
  }
}

/** Decompresses a body, or as much of it as is there. */
function run(body: Buffer, decoder: Decompress, bytesMax: number): Decoded & { usedBytes: number } {
  const options = { maxOutputLength: bytesMax };
  try {
    const { buffer, engine } = decoder(body, { ...options, info: true }) as unknown as {
      readonly buffer: Buffer;
      readonly engine: zlib.Zlib;
    };
    return { bytes: buffer, isCut: false, usedBytes: engine.bytesWritten };
  } catch (error) {
    if (systemCodeOf(error) !== "Z_BUF_ERROR") throw error;
    const isBrotli = decoder === zlib.brotliDecompressSync;
    const finishFlush = isBrotli ? BROTLI_OPERATION_FLUSH : Z_SYNC_FLUSH;
    return {
      bytes: decoder(body, { ...options, finishFlush }),
      isCut: true,
      usedBytes: body.length,
    };
  }
}

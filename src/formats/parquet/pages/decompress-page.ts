/**
 * Decompresses a page. Node's decompressors are the fastest, so they are used where there are any.
 * Every codec also works without WebAssembly, for which a small `ulimit -v` leaves no room.
 */

import * as zlib from "node:zlib";
import { decompress as plainZstd } from "fzstd";
import type { CompressionCodec } from "hyparquet";
import { snappyUncompress } from "hyparquet/src/snappy.js";
import { Lz4Blocks } from "../../../files/unpack/lz4.ts";
import { kernelOf, type Room } from "../../../kernels/page-memory.ts";

/** It may use `room` for its result. */
type Decompress = (bytes: Buffer, size: number, room: Room) => Uint8Array;

const CODECS: Readonly<Partial<Record<CompressionCodec, Decompress>>> = {
  UNCOMPRESSED: (bytes) => bytes,
  SNAPPY: snappy,
  GZIP: (bytes, size) => zlib.gunzipSync(bytes, limitsOf(size)),
  BROTLI: (bytes, size) => zlib.brotliDecompressSync(bytes, limitsOf(size)),
  ZSTD: zstd,
  LZ4: (bytes, size) => hadoopLz4(bytes) ?? lz4(bytes, size),
  LZ4_RAW: lz4,
};

/** Some runtimes stop after the first of several frames. */
function zstd(bytes: Buffer, size: number): Uint8Array {
  const page = zlib.zstdDecompressSync(bytes, limitsOf(size));
  return page.length === size ? page : plainZstd(bytes);
}

/** Whether pages of this codec can be read. */
export function hasCodec(codec: CompressionCodec): boolean {
  return codec in CODECS;
}

/**
 * `size` is the number of bytes that the page's header promises. The result is in `room`.
 */
export function decompressPage(
  bytes: Buffer,
  size: number,
  codec: CompressionCodec,
  room: Room,
): Buffer {
  // A page of nulls has no values, and some writers then store nothing to decompress.
  if (size === 0) return room.bytes(0);
  if (codec === "SNAPPY") {
    const page = room.bytes(size);
    const [at, to] = [bytes.byteOffset, page.byteOffset];
    // If the page is damaged, the library says how.
    if (kernelOf(bytes, page)?.uncompress(at, at + bytes.length, to, to + size)) return page;
  }
  const page = CODECS[codec]!(bytes, size, room);
  if (page.length !== size) throw new Error(`a page has ${page.length} bytes instead of ${size}`);
  const own = room.bytes(size);
  return page.buffer === own.buffer && page.byteOffset === own.byteOffset ? own : room.copyOf(page);
}

/** With a chunk that is larger than the page, Node decompresses it in one call. */
function limitsOf(size: number): { maxOutputLength: number; chunkSize: number } {
  return { maxOutputLength: size, chunkSize: size + zlib.constants.Z_MIN_CHUNK };
}

function snappy(bytes: Buffer, size: number): Uint8Array {
  const page = new Uint8Array(size);
  snappyUncompress(bytes, page);
  return page;
}

function lz4(bytes: Buffer, size: number): Buffer {
  return new Lz4Blocks(size).unpack(bytes, false);
}

/**
 * Hadoop writes each block of LZ4 after its two sizes. Undefined if the sizes do not add up: other
 * writers store one bare block under the same name.
 */
function hadoopLz4(bytes: Buffer): Buffer | undefined {
  const blocks: [stored: Buffer, size: number][] = [];
  let at = 0;
  while (at + 8 < bytes.length) {
    const end = at + 8 + bytes.readUInt32BE(at + 4);
    blocks.push([bytes.subarray(at + 8, end), bytes.readUInt32BE(at)]);
    at = end;
  }
  return at === bytes.length ? Buffer.concat(blocks.map((block) => lz4(...block))) : undefined;
}

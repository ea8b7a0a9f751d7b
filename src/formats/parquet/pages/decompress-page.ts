/**
 * Decompresses a page. Node's decompressors are the fastest, so they are used where there are any.
 * Every codec also works without WebAssembly, for which a small `ulimit -v` leaves no room.
 */

import * as zlib from "node:zlib";
import { decompress as decompressZstd } from "fzstd";
import type { CompressionCodec } from "hyparquet";
import { snappyUncompress } from "hyparquet/src/snappy.js";
import { snappyUncompressor } from "hysnappy";
import { Lz4Blocks } from "../../../files/unpack/lz4.ts";

type Decompress = (bytes: Buffer, size: number) => Uint8Array;

const CODECS: Readonly<Partial<Record<CompressionCodec, Decompress>>> = {
  UNCOMPRESSED: (bytes) => bytes,
  SNAPPY: snappy,
  GZIP: (bytes, size) => zlib.gunzipSync(bytes, { maxOutputLength: size }),
  BROTLI: (bytes, size) => zlib.brotliDecompressSync(bytes, { maxOutputLength: size }),
  ZSTD: (bytes) => decompressZstd(bytes),
  LZ4: (bytes, size) => hadoopLz4(bytes) ?? lz4(bytes, size),
  LZ4_RAW: lz4,
};

/** Whether pages of this codec can be read. */
export function hasCodec(codec: CompressionCodec): boolean {
  return codec in CODECS;
}

/** `size` is the number of bytes that the page's header promises. */
export function decompressPage(bytes: Buffer, size: number, codec: CompressionCodec): Buffer {
  // A page of nulls has no values, and some writers then store nothing to decompress.
  if (size === 0) return bytes.subarray(0, 0);
  const page = CODECS[codec]!(bytes, size);
  if (page.length !== size) throw new Error(`a page has ${page.length} bytes instead of ${size}`);
  return Buffer.from(page.buffer, page.byteOffset, size);
}

/** The memory of WebAssembly never shrinks, so a larger page gets an instance of its own. */
const SHARED_PAGE_BYTES_MAX = 8 * 1024 * 1024;
let sharedSnappy: Decompress | undefined;

function snappy(bytes: Buffer, size: number): Uint8Array {
  if (size > SHARED_PAGE_BYTES_MAX) return newSnappy()(bytes, size);
  sharedSnappy ??= newSnappy();
  return sharedSnappy(bytes, size);
}

function newSnappy(): Decompress {
  try {
    return snappyUncompressor();
  } catch {
    return plainSnappy;
  }
}

function plainSnappy(bytes: Buffer, size: number): Uint8Array {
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

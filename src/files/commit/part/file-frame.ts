/**
 * Encodes the text around the records of a part, such as a CSV header. In a gzip part, this text is
 * in separate, uncompressed gzip members. So its encoded length is the same on every machine, and
 * parts can be joined without decompressing them.
 */

import { crc32 } from "node:zlib";

/** ID, deflate, no flags, no time, no extra flags, unknown system (RFC 1952, section 2.3). */
const GZIP_HEADER = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255];
/** The maximum size of a stored block (RFC 1951, section 3.2.4). */
const STORED_BYTES_MAX = 0xffff;

/** The bytes of such a text in a part; none for an absent or empty text. */
export function frameBytes(text: string | undefined, compression: "none" | "gzip"): Buffer {
  const bytes = Buffer.from(text ?? "");
  return compression === "none" || bytes.length === 0 ? bytes : storedMember(bytes);
}

/** A gzip member that holds the bytes uncompressed. */
export function storedMember(bytes: Buffer): Buffer {
  const pieces: Buffer[] = [Buffer.from(GZIP_HEADER)];
  let start = 0;
  do {
    const block = bytes.subarray(start, start + STORED_BYTES_MAX);
    start += block.length;
    const header = Buffer.alloc(5);
    header[0] = start === bytes.length ? 1 : 0;
    header.writeUInt16LE(block.length, 1);
    header.writeUInt16LE(~block.length & 0xffff, 3);
    pieces.push(header, block);
  } while (start < bytes.length);
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(bytes), 0);
  trailer.writeUInt32LE(bytes.length, 4);
  return Buffer.concat([...pieces, trailer]);
}

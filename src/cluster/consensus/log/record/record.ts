/**
 * The format of a record. All files of the storage consist of records. Little-endian:
 *
 *      0  u32  crc32 of bytes 4 to 31, seeded with the record's location (see `seedAt`)
 *      4  u32  crc32 of the payload
 *      8  u32  payload length
 *     12  u48  index      of the entry, or of the first truncated entry; otherwise 0
 *     18  u48  term
 *     24  u48  durableTo  the file was durable up to here when the record was written
 *     30  u8   kind
 *     31  u8   0
 *     32  payload, and zeros up to a multiple of 8
 *
 * The header has its own checksum. So after damage, a reader can look for the next record by
 * checking 32 bytes at each position, whatever lengths it finds there. This checksum is seeded with
 * the record's location: member, file and offset. So a record is not valid if the disk wrote it to
 * the wrong place, or if it is left over from another file.
 */

import { crc32 } from "node:zlib";
import { PAYLOAD_BYTES_MAX } from "../limits.ts";

export const RECORD_HEADER_BYTES = 32;
export const RECORD_ALIGNMENT_BYTES = 8;

/**
 * The byte for each kind is the index in this list, which must never change. No kind has the byte
 * 0, so zeros are never a record.
 */
const KINDS = [
  undefined,
  /** The position of a segment in the log; the first record of its file. */
  "segment",
  "command",
  "membership",
  "no-op",
  /** The entries from `index` on are truncated. */
  "truncate",
  /** One record in a page of its own (page.ts). */
  "page",
] as const;

export type RecordKind = NonNullable<(typeof KINDS)[number]>;

/** The fields of a record's 32-byte header. */
export interface RecordHeader {
  readonly kind: RecordKind;
  readonly index: number;
  readonly term: number;
  readonly durableTo: number;
  readonly payloadBytes: number;
  readonly payloadCrc: number;
}

/** The content of a record. */
export interface RecordContent {
  readonly kind: RecordKind;
  readonly index: number;
  readonly term: number;
  readonly payload: Uint8Array;
}

/**
 * The seed for the checksums of a file's records. It depends on the file name and on `tag`, which
 * identifies the member (identity.ts).
 */
export function fileSeedOf(name: string, tag: number): number {
  return crc32(name, tag);
}

function seedAt(fileSeed: number, offset: number): number {
  return (fileSeed ^ (offset >>> 0) ^ Math.floor(offset / 2 ** 32)) >>> 0;
}

/** The size of a record in its file. */
export function recordBytes(payloadBytes: number): number {
  const padded = Math.ceil(payloadBytes / RECORD_ALIGNMENT_BYTES) * RECORD_ALIGNMENT_BYTES;
  return RECORD_HEADER_BYTES + padded;
}

/** Writes a record into a buffer, at `at`. `where.offset` is its later position in the file. */
export function encodeRecord(
  target: Buffer,
  at: number,
  content: RecordContent,
  where: { readonly fileSeed: number; readonly offset: number; readonly durableTo: number },
): void {
  const { payload } = content;
  target.writeUInt32LE(crc32(payload), at + 4);
  target.writeUInt32LE(payload.length, at + 8);
  target.writeUIntLE(content.index, at + 12, 6);
  target.writeUIntLE(content.term, at + 18, 6);
  target.writeUIntLE(where.durableTo, at + 24, 6);
  target[at + 30] = KINDS.indexOf(content.kind);
  target[at + 31] = 0;
  const header = target.subarray(at + 4, at + RECORD_HEADER_BYTES);
  target.writeUInt32LE(crc32(header, seedAt(where.fileSeed, where.offset)), at);
  target.set(payload, at + RECORD_HEADER_BYTES);
  target.fill(0, at + RECORD_HEADER_BYTES + payload.length, at + recordBytes(payload.length));
}

/**
 * Reads the header at `at` in a buffer, if there is a valid one. `offset` is its position in the
 * file.
 */
export function decodeHeader(
  bytes: Buffer,
  at: number,
  fileSeed: number,
  offset: number,
): RecordHeader | undefined {
  // The cheap checks come first, because after damage this is called for every eighth byte.
  const kind = KINDS[bytes[at + 30]!];
  if (kind === undefined || bytes[at + 31] !== 0) return undefined;
  const payloadBytes = bytes.readUInt32LE(at + 8);
  if (payloadBytes > PAYLOAD_BYTES_MAX) return undefined;
  const header = bytes.subarray(at + 4, at + RECORD_HEADER_BYTES);
  if (bytes.readUInt32LE(at) !== crc32(header, seedAt(fileSeed, offset))) return undefined;
  return {
    kind,
    index: bytes.readUIntLE(at + 12, 6),
    term: bytes.readUIntLE(at + 18, 6),
    durableTo: bytes.readUIntLE(at + 24, 6),
    payloadBytes,
    payloadCrc: bytes.readUInt32LE(at + 4),
  };
}

/**
 * The payload of the record at `at`, without its padding; `undefined` if it is damaged or
 * incomplete.
 */
export function decodePayload(bytes: Buffer, at: number, header: RecordHeader): Buffer | undefined {
  const start = at + RECORD_HEADER_BYTES;
  const end = start + header.payloadBytes;
  if (at + recordBytes(header.payloadBytes) > bytes.length) return undefined;
  const payload = bytes.subarray(start, end);
  return crc32(payload) === header.payloadCrc ? payload : undefined;
}

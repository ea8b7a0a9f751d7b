/**
 * Decompresses snappy in its framing format: chunks, each with a type, a size and a checksum.
 */

import { uncompress } from "snappyjs";
import type { StoredBytes } from "./stored-bytes.ts";

const CHUNK_BYTES_MAX = 65_536;
const COMPRESSED = 0x00;
const UNCOMPRESSED = 0x01;
/** Chunks of this type and higher types hold no data. */
const SKIPPABLE = 0x80;
/** The chunk that each stream begins with. */
const STREAM = 0xff;
const STREAM_NAME = "sNaPpY";

export async function* unpackSnappy(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  while (await stored.have(1)) {
    const header = (await stored.take(4)).readUInt32LE();
    const type = header & 0xff;
    const chunk = await stored.take(header >>> 8);
    if (type === STREAM && chunk.toString("latin1") !== STREAM_NAME)
      throw new Error("its data is damaged");
    if (type >= SKIPPABLE) continue;
    if (type > UNCOMPRESSED || chunk.length < 4) throw new Error("its data is damaged");
    const data = chunk.subarray(4);
    const content = type === COMPRESSED ? uncompress(data, CHUNK_BYTES_MAX) : data;
    if (maskedSum(content) !== chunk.readUInt32LE()) throw new Error("a checksum is wrong");
    yield content;
  }
}

/**
 * The checksum as the format stores it. It is masked because the data itself may hold checksums.
 */
function maskedSum(content: Uint8Array): number {
  const crc = crc32c(content);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ 0x82f63b78;
  return crc;
});

/** The checksum CRC-32C (Castagnoli) of snappy's frames, as an unsigned number. */
export function crc32c(bytes: Uint8Array): number {
  let crc = -1;
  for (let i = 0; i < bytes.length; i++) crc = (crc >>> 8) ^ TABLE[(crc ^ bytes[i]!) & 0xff]!;
  return ~crc >>> 0;
}

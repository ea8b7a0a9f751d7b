/**
 * Decompresses bzip2. A file has one or more streams, and a stream has blocks of up to 900 kB:
 *
 *     "BZh" level | block magic, CRC, block | ... | end magic, CRC of all blocks | padding to a byte
 *
 * Sheaf has its own decoder, because the npm packages need the whole file at once, or take twice as
 * long.
 */

import { Bits } from "./bits.ts";
import { Bzip2Block, LEVEL_BYTES } from "./bzip2-block.ts";
import type { StoredBytes } from "./stored-bytes.ts";

const BLOCK_MAGIC = "314159265359";
const END_MAGIC = "177245385090";
/** No block takes more: 900,000 symbols of 20 bits, and the codes. */
const BLOCK_BYTES_MAX = 2_400_000;
const PIECE_BYTES = 128 * 1024;

export async function* unpackBzip2(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  const block = new Bzip2Block();
  const piece = new Uint8Array(PIECE_BYTES);
  while (await stored.have(1)) {
    const header = (await stored.take(4)).toString("latin1");
    if (!/^BZh[1-9]$/.test(header)) throw new Error("other data follows its end");
    const bytesMax = Number(header[3]) * LEVEL_BYTES;
    let streamCrc = 0;
    /** Blocks begin at any bit of a byte. */
    let bit = 0;
    for (;;) {
      await stored.have(BLOCK_BYTES_MAX);
      const bits = new Bits(stored.buffer, stored.start, stored.end, bit);
      const magic = hexOf(bits.read(24)) + hexOf(bits.read(24));
      const crc = (bits.read(16) << 16) | bits.read(16);
      bits.check();
      if (magic === END_MAGIC) {
        if (crc !== streamCrc) throw new Error("its checksum is wrong");
        stored.start = Math.ceil(bits.bitOffset / 8);
        break;
      }
      if (magic !== BLOCK_MAGIC) throw new Error("its data is damaged");
      block.decode(bits, bytesMax);
      stored.start = Math.floor(bits.bitOffset / 8);
      bit = bits.bitOffset % 8;
      for (let count = block.write(piece); count > 0; count = block.write(piece)) {
        yield piece.subarray(0, count);
      }
      if (block.crc !== crc) throw new Error("the checksum of a block is wrong");
      streamCrc = ((streamCrc << 1) | (streamCrc >>> 31)) ^ crc;
    }
  }
}

function hexOf(number: number): string {
  return number.toString(16).padStart(6, "0");
}

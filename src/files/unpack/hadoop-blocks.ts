/**
 * Decompresses files of Hadoop's codecs for snappy and lz4, which have no magic number:
 *
 *     size of a block | packed size of a chunk | chunk | ... | size of the next block | ...
 */

import { uncompress } from "snappyjs";
import { Lz4Blocks } from "./lz4.ts";
import type { StoredBytes } from "./stored-bytes.ts";

/** Hadoop makes blocks of 256 KiB, unless its user has set another size. */
const BLOCK_BYTES_MAX = 64 * 1024 * 1024;

export function unpackHadoopSnappy(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  return unpackBlocks(stored, (chunk, bytesMax) => uncompress(chunk, bytesMax));
}

export function unpackHadoopLz4(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  return unpackBlocks(stored, (chunk, bytesMax) => new Lz4Blocks(bytesMax).unpack(chunk, false));
}

async function* unpackBlocks(
  stored: StoredBytes,
  unpack: (chunk: Buffer, bytesMax: number) => Uint8Array,
): AsyncGenerator<Uint8Array, void> {
  while (await stored.have(1)) {
    let left = (await stored.take(4)).readUInt32BE();
    if (left > BLOCK_BYTES_MAX) throw new Error("its data is damaged");
    while (left > 0) {
      const bytes = (await stored.take(4)).readUInt32BE();
      if (bytes > 2 * BLOCK_BYTES_MAX) throw new Error("its data is damaged");
      const content = unpack(await stored.take(bytes), left);
      left -= content.length;
      if (content.length === 0) throw new Error("its data is damaged");
      yield content;
    }
  }
}

/**
 * Decompresses lz4: the frame format and the legacy format. Sheaf has its own decoder, because the
 * npm packages read a whole file at once, and do not notice damaged data.
 */

import type { StoredBytes } from "./stored-bytes.ts";
import { Unsupported } from "./unsupported.ts";
import { Xxh32 } from "./xxh32.ts";

const MAGIC = 0x184d2204;
const OLD_MAGIC = 0x184c2102;
/** Frames with one of 16 magic numbers hold no data. */
const SKIPPABLE_MAGIC = 0x184d2a50;
/** How far back a block may refer. */
const WINDOW_BYTES = 64 * 1024;
const OLD_BLOCK_BYTES = 8 * 1024 * 1024;
/** This bit in the size of a block says that the block is stored without compression. */
const IS_STORED = 0x80000000;

export async function* unpackLz4(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  while (await stored.have(1)) {
    const magic = (await stored.take(4)).readUInt32LE();
    if (magic === MAGIC) yield* unpackFrame(stored);
    else if (magic === OLD_MAGIC) yield* unpackOldFrame(stored);
    else if (magic - (magic % 16) === SKIPPABLE_MAGIC) await skip(stored);
    else throw new Error("other data follows its end");
  }
}

async function skip(stored: StoredBytes): Promise<void> {
  let left = (await stored.take(4)).readUInt32LE();
  while (left > 0) left -= (await stored.take(Math.min(left, WINDOW_BYTES))).length;
}

/** A frame is a series of size-prefixed blocks, and ends with a size of 0. */
async function* unpackFrame(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  const [flags = 0, sizes = 0] = await stored.take(2);
  const [areBlocksChecked, hasSize, isChecked, hasDictionary] = [0x10, 0x08, 0x04, 0x01].map(
    (bit) => (flags & bit) !== 0,
  );
  const sizeCode = (sizes >> 4) & 7;
  if (flags >> 6 !== 1 || sizeCode < 4) throw new Error("its header is damaged");
  if (hasDictionary) {
    throw new Unsupported("packed with lz4 and a dictionary", "Decompress it first");
  }
  // The size of the content and a checksum of the header.
  await stored.take(hasSize ? 9 : 1);
  const blocks = new Lz4Blocks(4 ** sizeCode * 256);
  const checksum = new Xxh32();
  for (;;) {
    const size = (await stored.take(4)).readUInt32LE();
    if (size === 0) break;
    const bytes = size % IS_STORED;
    if (bytes > blocks.bytesMax) throw new Error("its data is damaged");
    const block = await stored.take(bytes + (areBlocksChecked ? 4 : 0));
    const packed = block.subarray(0, bytes);
    if (areBlocksChecked) mustMatch(xxh32(packed), block.readUInt32LE(bytes));
    const content = blocks.unpack(packed, size >= IS_STORED);
    if (isChecked) checksum.add(content);
    yield content;
  }
  if (isChecked) mustMatch(checksum.value, (await stored.take(4)).readUInt32LE());
}

/** A legacy frame has no end mark: it ends with the file, or where another frame begins. */
async function* unpackOldFrame(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  const blocks = new Lz4Blocks(OLD_BLOCK_BYTES);
  while (await stored.have(4)) {
    const size = stored.buffer.readUInt32LE(stored.start);
    // No block is as large as the magic numbers.
    if (size > 2 * OLD_BLOCK_BYTES) return;
    stored.start += 4;
    blocks.forget();
    yield blocks.unpack(await stored.take(size), false);
  }
  if (await stored.have(1)) throw new Error("unexpected end of file");
}

function xxh32(bytes: Buffer): number {
  const checksum = new Xxh32();
  checksum.add(bytes);
  return checksum.value;
}

function mustMatch(checksum: number, expected: number): void {
  if (checksum !== expected) throw new Error("its checksum is wrong");
}

/** Decompresses blocks, which may refer to those before them. */
export class Lz4Blocks {
  readonly bytesMax: number;
  /** The window of earlier output, followed by the current block. */
  readonly #buffer: Buffer;
  #end = 0;

  /** No block holds more than `bytesMax`. */
  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
    this.#buffer = Buffer.allocUnsafeSlow(WINDOW_BYTES + bytesMax);
  }

  /** Clears the window, so that the next block cannot refer to earlier blocks. */
  forget(): void {
    this.#end = 0;
  }

  /** The content of a block, which is valid until the next one. */
  unpack(packed: Buffer, isStored: boolean): Buffer {
    const buffer = this.#buffer;
    const start = Math.min(WINDOW_BYTES, this.#end);
    buffer.copyWithin(0, this.#end - start, this.#end);
    this.#end = isStored
      ? start + packed.copy(buffer, start)
      : unpackBlock(packed, buffer, start, start + this.bytesMax);
    return buffer.subarray(start, this.#end);
  }
}

/**
 * A block consists of sequences. Each has some literal bytes and then a match, which repeats bytes
 * from up to 64 KiB before. Writes its content to target[start, end), and returns where that ends.
 */
function unpackBlock(packed: Buffer, target: Buffer, start: number, end: number): number {
  const { length } = packed;
  let from = 0;
  let to = start;
  while (from < length) {
    const token = packed[from++]!;
    let literals = token >> 4;
    if (literals === 15) {
      let more = 255;
      while (more === 255 && from < length) literals += more = packed[from++]!;
    }
    if (from + literals > length || to + literals > end) throw new Error("its data is damaged");
    if (literals > 16) packed.copy(target, to, from, from + literals);
    else for (let i = 0; i < literals; i++) target[to + i] = packed[from + i]!;
    from += literals;
    to += literals;
    // The last sequence has no match.
    if (from === length) return to;
    const distance = packed[from]! | (packed[from + 1]! << 8);
    from += 2;
    let match = token & 15;
    if (match === 15) {
      let more = 255;
      while (more === 255 && from < length) match += more = packed[from++]!;
    }
    match += 4;
    if (distance === 0 || distance > to || to + match > end) throw new Error("its data is damaged");
    if (distance >= match && match > 16)
      target.copyWithin(to, to - distance, to - distance + match);
    else
      for (let i = to - distance; i < to - distance + match; i++) target[i + distance] = target[i]!;
    to += match;
  }
  throw new Error("its data is damaged");
}

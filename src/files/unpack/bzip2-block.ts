/**
 * Decodes a block of bzip2. It reverses the steps of the compression, the last one first: Huffman
 * coding, run-length and move-to-front coding, the Burrows-Wheeler transform, and the initial
 * run-length coding.
 */

import type { Bits } from "./bits.ts";
import { FLIP_DISTANCES } from "./bzip2-random.ts";
import { HuffmanCodes } from "./huffman-codes.ts";

/** The maximum size of a block is the compression level times this. */
export const LEVEL_BYTES = 100_000;
const GROUPS_MIN = 2;
const GROUPS_MAX = 6;
/** The Huffman table (a *group*) may change after this number of symbols. */
const SYMBOLS_PER_SELECTOR = 50;
/** After this number of equal bytes, the next byte says how many more of them follow. */
const RUN_BYTES = 4;

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 24;
  for (let bit = 0; bit < 8; bit++) crc = crc < 0 ? (crc << 1) ^ 0x04c11db7 : crc << 1;
  return crc;
});

/** Decodes one block after another, and writes each out in pieces. */
export class Bzip2Block {
  /** The inverted checksum of the bytes that were written so far. */
  #crc = -1;
  /** A link has a byte of the block in its lowest 8 bits, and above them the next link's index. */
  readonly #links = new Uint32Array(9 * LEVEL_BYTES);
  /** How many links are left. */
  #left = 0;
  /** The index of the next link. */
  #link = 0;
  /** The last byte that was written. */
  #last = -1;
  /** How many times in a row the last byte was read. */
  #run = 0;
  /** How many more times the last byte must be written. */
  #repeats = 0;

  /** Decodes a block of up to `bytesMax`. */
  decode(bits: Bits, bytesMax: number): void {
    const isRandomized = bits.read(1) === 1;
    const first = bits.read(24);
    const bytes = readBytes(bits);
    const groups = bits.read(3);
    if (groups < GROUPS_MIN || groups > GROUPS_MAX) throw new Error("its data is damaged");
    const selectors = readSelectors(bits, groups);
    const codes = Array.from({ length: groups }, () => readCodes(bits, bytes.length + 2));
    const counts = new Int32Array(256);
    const length = this.#readSymbols(bits, bytes, selectors, codes, counts, bytesMax);
    bits.check();
    if (first >= length) throw new Error("its data is damaged");
    this.#connect(length, counts);
    this.#left = length;
    this.#link = this.#links[first]! >>> 8;
    if (isRandomized) this.#unflip();
    this.#last = -1;
    this.#run = 0;
    this.#repeats = 0;
    this.#crc = -1;
  }

  /** The checksum of the bytes that were written so far. */
  get crc(): number {
    return ~this.#crc;
  }

  /** Writes the next bytes of the block, as many as fit; 0 at its end. */
  write(target: Uint8Array): number {
    const links = this.#links;
    const end = target.length;
    let at = 0;
    let crc = this.#crc;
    let left = this.#left;
    let link = this.#link;
    let last = this.#last;
    let run = this.#run;
    let repeats = this.#repeats;
    while (at < end) {
      if (repeats > 0) {
        repeats--;
      } else {
        if (left === 0) break;
        left--;
        const next = links[link]!;
        const byte = next & 0xff;
        link = next >>> 8;
        if (run === RUN_BYTES) {
          repeats = byte;
          run = 0;
          continue;
        }
        run = byte === last ? run + 1 : 1;
        last = byte;
      }
      target[at++] = last;
      crc = (crc << 8) ^ CRC_TABLE[(crc >>> 24) ^ last]!;
    }
    this.#crc = crc;
    this.#left = left;
    this.#link = link;
    this.#last = last;
    this.#run = run;
    this.#repeats = repeats;
    return at;
  }

  /** Reads the bytes of the block in the order of the transform, and counts each. */
  #readSymbols(
    bits: Bits,
    bytes: Uint8Array,
    selectors: Uint8Array,
    codes: readonly HuffmanCodes[],
    counts: Int32Array,
    bytesMax: number,
  ): number {
    const links = this.#links;
    const endSymbol = bytes.length + 1;
    let length = 0;
    let runBit = 1;
    let run = 0;
    for (const selector of selectors) {
      const group = codes[selector]!;
      for (let i = 0; i < SYMBOLS_PER_SELECTOR; i++) {
        const symbol = group.next(bits);
        if (symbol <= 1) {
          // The length of a run, as a binary number with the digits 1 and 2, the lowest first.
          run += runBit << symbol;
          runBit *= 2;
          if (run > bytesMax) throw new Error("its data is damaged");
          continue;
        }
        if (run > 0) {
          if (length + run > bytesMax) throw new Error("its data is damaged");
          const byte = bytes[0]!;
          counts[byte]! += run;
          links.fill(byte, length, length + run);
          length += run;
          run = 0;
          runBit = 1;
        }
        if (symbol === endSymbol) return length;
        if (length === bytesMax) throw new Error("its data is damaged");
        const place = symbol - 1;
        const byte = bytes[place]!;
        bytes.copyWithin(1, 0, place);
        bytes[0] = byte;
        counts[byte]!++;
        links[length++] = byte;
      }
    }
    throw new Error("its data is damaged");
  }

  /**
   * Undoes the flips of a randomized block. The links of a periodic block form a short cycle, which
   * is passed many times. So the bytes are first put in order, and each links to the one after it.
   */
  #unflip(): void {
    const links = this.#links;
    const bytes = new Uint8Array(this.#left);
    for (let at = 0, link = this.#link; at < bytes.length; at++, link = links[link]! >>> 8) {
      bytes[at] = links[link]!;
    }
    for (let flip = 0, at = FLIP_DISTANCES[0]! - 2; at < bytes.length;) {
      bytes[at]! ^= 1;
      at += FLIP_DISTANCES[++flip % FLIP_DISTANCES.length]!;
    }
    for (let at = 0; at < bytes.length; at++) links[at] = ((at + 1) << 8) | bytes[at]!;
    this.#link = 0;
  }

  /** Inverts the Burrows-Wheeler transform: links each byte to its successor in the text. */
  #connect(length: number, counts: Int32Array): void {
    const links = this.#links;
    const places = new Int32Array(256);
    for (let byte = 1; byte < 256; byte++) places[byte] = places[byte - 1]! + counts[byte - 1]!;
    for (let i = 0; i < length; i++) {
      const place = places[links[i]! & 0xff]!++;
      links[place] = links[place]! | (i << 8);
    }
  }
}

/** The different bytes that occur in the block, in order. */
function readBytes(bits: Bits): Uint8Array {
  const rows = bits.read(16);
  const bytes: number[] = [];
  for (let row = 0; row < 16; row++) {
    if ((rows & (0x8000 >> row)) === 0) continue;
    const columns = bits.read(16);
    for (let column = 0; column < 16; column++) {
      if ((columns & (0x8000 >> column)) !== 0) bytes.push(row * 16 + column);
    }
  }
  if (bytes.length === 0) throw new Error("its data is damaged");
  return Uint8Array.from(bytes);
}

/** Reads the selectors, which choose the Huffman table for each 50 symbols. */
function readSelectors(bits: Bits, groups: number): Uint8Array {
  const recent = Uint8Array.from({ length: groups }, (_, group) => group);
  const selectors = new Uint8Array(bits.read(15));
  for (let i = 0; i < selectors.length; i++) {
    let place = 0;
    while (bits.read(1) === 1) if (++place === groups) throw new Error("its data is damaged");
    const group = recent[place]!;
    recent.copyWithin(1, 0, place);
    recent[0] = group;
    selectors[i] = group;
  }
  return selectors;
}

function readCodes(bits: Bits, symbols: number): HuffmanCodes {
  const lengths = new Uint8Array(symbols);
  let length = bits.read(5);
  for (let symbol = 0; symbol < symbols; symbol++) {
    while (bits.read(1) === 1) {
      length += bits.read(1) === 0 ? 1 : -1;
      if (length < 1 || length > HuffmanCodes.bitsMax) throw new Error("its data is damaged");
    }
    lengths[symbol] = length;
  }
  return new HuffmanCodes(lengths);
}

/**
 * Finds the first occurrence of each word in ASCII text, using a hash table with linear probing.
 * The table is not cleared between texts: a slot counts as free if its word is from another text.
 *
 *     slot      [key, u64][where the word is in `found`, u32][id of the text, u32]
 *     key       [up to 7 bytes, and zeros][length]     or, for a longer word     [hash, top bit 1]
 *     found     [start][end]  of each new word                                         u32
 */

import { findWords } from "./words";

const SLOT_SHIFT: usize = 4;
const FOUND: usize = 8;
const TEXT: usize = 12;
const EDGES_BYTES: usize = 8;
const SHORT_BYTES_MAX: usize = 7;
const IS_LONG: u64 = 0x8000000000000000;
const MULTIPLIER: u64 = ((0x9e3779b9 as u64) << 32) | 0x7f4a7c15;
/**
 * The text is searched in pieces of this size. The start and end addresses of a piece's words
 * (their *edges*) take at most four times as many bytes.
 */
const PIECE_BYTES: usize = 16384;

function isLetter(byte: u8): bool {
  return (byte | 0x20) - 0x61 < 26;
}

function keyOf(start: usize, length: usize): u64 {
  if (length > SHORT_BYTES_MAX) return hashOf(start, length) | IS_LONG;
  const bytes = load<u64>(start) & (((1 as u64) << ((length as u64) << 3)) - 1);
  return bytes | ((length as u64) << 56);
}

/** Hashes eight bytes at a time. The last load may overlap the previous load. */
function hashOf(start: usize, length: usize): u64 {
  const last = start + length - 8;
  let hash = length as u64;
  for (let at = start; at < last; at += 8) hash = rotl(hash ^ load<u64>(at), 29) * MULTIPLIER;
  hash = (hash ^ load<u64>(last)) * MULTIPLIER;
  return hash ^ (hash >> 32);
}

/** Whether two words are equal. Each argument is the address of a word's start and end. */
function areEqual(one: usize, other: usize): bool {
  const start = load<u32>(one) as usize;
  const length = (load<u32>(one, 4) as usize) - start;
  const otherStart = load<u32>(other) as usize;
  if ((load<u32>(other, 4) as usize) - otherStart !== length) return false;
  return memory.compare(start, otherStart, length) === 0;
}

/**
 * Finds the distinct words in [from, to). `text` is a unique id for this text. The table has
 * `mask + 1` slots, a power of two; `letters` is the byte class for `findWords`, and `edges` is a
 * buffer for its results. Returns the end of `found`, or 0 if there are more than `wordsMax` words.
 */
export function findDistinct(
  from: usize,
  to: usize,
  text: u32,
  table: usize,
  mask: usize,
  found: usize,
  wordsMax: usize,
  letters: usize,
  edges: usize,
): usize {
  const foundMax = found + wordsMax * EDGES_BYTES;
  let out = found;
  for (let piece = from; piece < to;) {
    let pieceEnd = min(to, piece + PIECE_BYTES);
    while (pieceEnd < to && isLetter(load<u8>(pieceEnd))) pieceEnd++;
    const edgesEnd = findWords(piece, pieceEnd, letters, edges);
    for (let edge = edges; edge < edgesEnd; edge += EDGES_BYTES) {
      const start = load<u32>(edge) as usize;
      const key = keyOf(start, (load<u32>(edge, 4) as usize) - start);
      // Every word is written to `found`, but `out` advances only if the word is new.
      store<u64>(out, load<u64>(edge));
      let slot = (((key * MULTIPLIER) >> 40) as usize) & mask;
      while (true) {
        const at = table + (slot << SLOT_SHIFT);
        if (load<u32>(at, TEXT) !== text) {
          if (out === foundMax) return 0;
          store<u64>(at, key);
          store<u32>(at, out as u32, FOUND);
          store<u32>(at, text, TEXT);
          out += EDGES_BYTES;
          break;
        }
        const isShort = key < IS_LONG;
        if (load<u64>(at) === key && (isShort || areEqual(load<u32>(at, FOUND), edge))) break;
        slot = (slot + 1) & mask;
      }
    }
    piece = pieceEnd;
  }
  return out;
}

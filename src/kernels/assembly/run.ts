/**
 * Writes sorted records as a block of a run (`src/engine/shuffle/run-file/run-format.ts`). `sort.ts`
 * describes records and their entries.
 *
 *     block    [u32 payload length][u32 checksum, which the caller writes][payload]
 */

import { copyBytes } from "./parts/copy-bytes";

const ENTRY_BYTES: usize = 16;
const PLACE_BYTES: usize = 20;
const BLOCK_HEADER_BYTES: usize = 8;
/** The maximum size of a record's header: its key length and value length. */
const LENGTHS_BYTES_MAX: usize = 10;
/** How many records are prefetched together. */
const TOUCHED: usize = 32;
/** At most this much of a record is prefetched. The processor loads the rest during the copy. */
const TOUCHED_BYTES_MAX: u32 = 256;

/** Keeps the compiler from removing the loop of `touch`. */
export let touched: u64 = 0;

/**
 * Writes the records of the entries in [from, to), as many as fit into a payload of
 * `payloadBytesMax`. Returns the next entry, which is `from` if its record is larger than a block.
 */
export function writeBlock(from: usize, to: usize, block: usize, payloadBytesMax: u32): usize {
  const payload = block + BLOCK_HEADER_BYTES;
  const end = payload + payloadBytesMax;
  let out = payload;
  let entry = from;
  let touchedTo = from;
  let lastKey: usize = 0;
  let lastLength: u32 = 0;
  for (; entry < to; entry += ENTRY_BYTES) {
    if (entry === touchedTo) {
      touchedTo = min(to, entry + TOUCHED * ENTRY_BYTES);
      touch(entry, touchedTo);
    }
    const key = load<u32>(entry, 8) as usize;
    const keyLength = load<u32>(key - 8);
    const valueLength = load<u32>(key - 4);
    if (out + LENGTHS_BYTES_MAX + keyLength + valueLength > end) break;
    if (lastKey !== 0 && keyLength === lastLength && areEqual(key, lastKey, keyLength)) {
      store<u8>(out, 0);
      out = copyBytes(key + keyLength, valueLength, writeVarint(out + 1, valueLength));
    } else {
      out = writeVarint(writeVarint(out, keyLength + 1), valueLength);
      out = copyBytes(key, keyLength + valueLength, out);
      lastKey = key;
      lastLength = keyLength;
    }
  }
  store<u32>(block, (out - payload) as u32);
  return entry;
}

/** The address after the last record that `writeMerged` has written. */
export let mergedEnd: usize = 0;

/**
 * Appends the records at the places [from, to) of `merge.ts` to a payload that ends at `out`, as
 * long as it stays below `limit`. Returns the next place.
 */
export function writeMerged(
  from: usize,
  to: usize,
  payload: usize,
  out: usize,
  limit: usize,
): usize {
  let place = from;
  for (; place < to; place += PLACE_BYTES) {
    const key = load<u32>(place);
    const keyLength = load<u32>(place, 4) - key;
    const value = load<u32>(place, 8);
    const valueLength = load<u32>(place, 12) - value;
    if (out + LENGTHS_BYTES_MAX + keyLength + valueLength > limit) break;
    const isSame = load<u32>(place, 16) !== 0 && out > payload;
    out = writeVarint(writeVarint(out, isSame ? 0 : keyLength + 1), valueLength);
    if (!isSame) out = copyBytes(key, keyLength, out);
    out = copyBytes(value, valueLength, out);
  }
  mergedEnd = out;
  return place;
}

/**
 * Prefetches records by reading from each of their cache lines, first from the lines with the
 * lengths. Cache misses overlap in such a short loop, but not in a loop that does more work.
 */
function touch(from: usize, to: usize): void {
  let sum: u64 = 0;
  for (let entry = from; entry < to; entry += ENTRY_BYTES) {
    sum ^= load<u64>((load<u32>(entry, 8) as usize) - 8);
  }
  for (let entry = from; entry < to; entry += ENTRY_BYTES) {
    const key = load<u32>(entry, 8) as usize;
    const end = key + min(load<u32>(key - 8) + load<u32>(key - 4), TOUCHED_BYTES_MAX);
    for (let at = key + 56; at < end; at += 64) sum ^= load<u64>(at);
    sum ^= load<u64>(end);
  }
  touched = sum;
}

/**
 * Whether two keys of the same length are equal. It compares from the end, because sorted
 * neighbours often share a prefix.
 */
function areEqual(a: usize, b: usize, length: u32): bool {
  let left = length;
  for (; left >= 8; left -= 8) {
    if (load<u64>(a + left - 8) !== load<u64>(b + left - 8)) return false;
  }
  for (; left > 0; left--) if (load<u8>(a + left - 1) !== load<u8>(b + left - 1)) return false;
  return true;
}

function writeVarint(at: usize, value: u32): usize {
  let out = at;
  let rest = value;
  for (; rest >= 128; rest >>= 7) store<u8>(out++, (rest & 127) | 128);
  store<u8>(out++, rest);
  return out;
}

/**
 * The two ends of a hash shuffle (`hash-shuffle/packs.ts`). A map task appends records to the packs
 * of their buckets. A reduce task unpacks some buckets, and chains the records of each group.
 *
 *     packed record   [u8 length of the key][key][u32 length of the value][value]
 *     unpacked one    [key][map task][value]
 *     entry           [start][end of the key][next entry of its group][see `chain`]     u32, downwards
 *     slot            [hash][address of a group's first entry, or 0]                    u32
 *     place           as in `engine/shuffle/record-batches.ts`
 */

import { copyBytes } from "./parts/copy-bytes";

const ENTRY_BYTES: usize = 16;
const KEY_END = 4;
const NEXT = 8;
const LAST = 12;
const PLACE_BYTES: usize = 20;
const MIXER: u64 = ((<u64>0x9e3779b9) << 32) | 0x7f4a7c15;

/**
 * Packs the records from the index `first` on, whose values begin with `headBytes` that are left
 * out. `sizes` has the bytes and the records of each pack. Returns the index of the first record
 * whose pack would exceed `capacity`, or else `count`.
 */
export function pack(
  first: usize,
  count: usize,
  starts: usize,
  keyEnds: usize,
  ends: usize,
  buckets: usize,
  headBytes: usize,
  sizes: usize,
  packs: usize,
  stride: usize,
  capacity: usize,
): usize {
  for (let i = first << 2; i < count << 2; i += 4) {
    const start = load<u32>(starts + i);
    const value = load<u32>(keyEnds + i) + headBytes;
    const keyBytes = value - headBytes - start;
    const valueBytes = load<u32>(ends + i) - value;
    const bucket = load<u32>(buckets + i);
    const size = sizes + (bucket << 3);
    const used = load<u32>(size) + 5 + keyBytes + valueBytes;
    if (used > capacity) return i >> 2;
    let to = packs + bucket * stride + load<u32>(size);
    store<u8>(to, keyBytes);
    to = inline.always(copyBytes(start, keyBytes, to + 1));
    store<u32>(to, valueBytes);
    inline.always(copyBytes(value, valueBytes, to + 4));
    store<u32>(size, used);
    store<u32>(size, load<u32>(size, 4) + 1, 4);
  }
  return count;
}

/**
 * Copies the records of a pack to `to`, each with the pack's head, and writes their entries from
 * `entry` on. The entry after the last has the end of all. Returns that end.
 */
export function unpack(
  at: usize,
  count: usize,
  head: usize,
  headBytes: usize,
  to: usize,
  entry: usize,
): usize {
  for (const stop = entry - count * ENTRY_BYTES; entry > stop; entry -= ENTRY_BYTES) {
    const keyBytes = load<u8>(at) as usize;
    const valueBytes = load<u32>(at + keyBytes, 1) as usize;
    store<u32>(entry, to);
    to = inline.always(copyBytes(at + 1, keyBytes, to));
    store<u32>(entry, to, KEY_END);
    store<u64>(entry, 0, NEXT);
    store<u64>(to, load<u64>(head));
    at += 5 + keyBytes;
    to = inline.always(copyBytes(at, valueBytes, to + headBytes));
    at += valueBytes;
  }
  store<u32>(entry, to);
  return to;
}

function hashOf(key: usize, length: usize): u32 {
  let hash: u64 = 0;
  for (; length > 8; length -= 8, key += 8) hash = rotl<u64>((hash ^ load<u64>(key)) * MIXER, 29);
  const last = hash ^ (load<u64>(key) << (64 - 8 * length));
  return (((last ^ (last >> 32)) * MIXER) >> 32) as u32;
}

function hasKey(entry: usize, key: usize, length: usize): bool {
  const known = load<u32>(entry);
  if (load<u32>(entry, KEY_END) - known !== length) return false;
  for (let at: usize = 0; at < length; at += 16) {
    const differs = i8x16.bitmask(i8x16.ne(v128.load(known + at), v128.load(key + at)));
    if (differs !== 0) return at + ctz(differs) >= length;
  }
  return true;
}

/**
 * Links the entries with equal keys. The first entry of a group then has its last one, and the
 * others have 0 there. There are 2^bits slots, which are free.
 */
export function chain(first: usize, end: usize, slots: usize, bits: u32): void {
  const mask: u32 = (1 << bits) - 1;
  for (let entry = first; entry > end; entry -= ENTRY_BYTES) {
    const key = load<u32>(entry);
    const length = load<u32>(entry, KEY_END) - key;
    const hash = inline.always(hashOf(key, length));
    let index = hash >> (32 - bits);
    let head = load<u32>(slots + (index << 3), 4);
    while (head !== 0) {
      if (load<u32>(slots + (index << 3)) === hash && inline.always(hasKey(head, key, length)))
        break;
      index = (index + 1) & mask;
      head = load<u32>(slots + (index << 3), 4);
    }
    if (head === 0) {
      head = entry;
      store<u32>(slots + (index << 3), hash);
      store<u32>(slots + (index << 3), entry, 4);
    } else store<u32>(load<u32>(head, LAST), entry, NEXT);
    store<u32>(head, entry, LAST);
  }
}

/**
 * Lists up to `most` records at `places`, group by group, and returns their number. `cursor` has the
 * first entry that may begin a group, and the next one of the current group, or 0.
 */
export function list(cursor: usize, end: usize, places: usize, most: usize): usize {
  let head = load<u32>(cursor) as usize;
  let entry = load<u32>(cursor, 4) as usize;
  let count: usize = 0;
  for (; count < most; count++, places += PLACE_BYTES) {
    store<u32>(places, u32(entry !== 0), 16);
    if (entry === 0) {
      while (head > end && load<u32>(head, LAST) === 0) head -= ENTRY_BYTES;
      if (head === end) break;
      entry = head;
      head -= ENTRY_BYTES;
    }
    store<u64>(places, load<u64>(entry));
    store<u32>(places, load<u32>(entry, KEY_END), 8);
    store<u32>(places, load<u32>(entry - ENTRY_BYTES), 12);
    entry = load<u32>(entry, NEXT);
  }
  store<u32>(cursor, head);
  store<u32>(cursor, entry, 4);
  return count;
}

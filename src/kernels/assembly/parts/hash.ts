/** The hash that decides a key's partition, as in src/base/bytes/hash.ts. */

const OFFSET: u32 = 0x811c9dc5;
const PRIME: u32 = 0x01000193;

export function hashOf(key: usize, length: u32): u32 {
  return inline.always(finished(OFFSET, key, key + length));
}

/**
 * Writes the hashes of the keys whose borders these lists have. Each byte of a key must wait for
 * the one before, so four keys are hashed side by side.
 */
export function hashAll(count: usize, starts: usize, ends: usize, to: usize): void {
  let i: usize = 0;
  for (; i + 16 <= count << 2; i += 16) {
    const lengths = i32x4.sub(v128.load(ends + i), v128.load(starts + i));
    const halves = i32x4.min_u(lengths, i32x4.shuffle(lengths, lengths, 2, 3, 0, 1));
    const shortest = min(i32x4.extract_lane(halves, 0), i32x4.extract_lane(halves, 1));
    let a = OFFSET;
    let b = OFFSET;
    let c = OFFSET;
    let d = OFFSET;
    for (let done = 0; done + 4 <= shortest; done += 4) {
      a = inline.always(withWord(a, load<u32>(starts + i) + done));
      b = inline.always(withWord(b, load<u32>(starts + i, 4) + done));
      c = inline.always(withWord(c, load<u32>(starts + i, 8) + done));
      d = inline.always(withWord(d, load<u32>(starts + i, 12) + done));
    }
    store<u32>(to + i, a);
    store<u32>(to + i, b, 4);
    store<u32>(to + i, c, 8);
    store<u32>(to + i, d, 12);
    for (let at = i; at < i + 16; at += 4) {
      const rest = load<u32>(starts + at) + (shortest & ~3);
      store<u32>(to + at, inline.always(finished(load<u32>(to + at), rest, load<u32>(ends + at))));
    }
  }
  for (; i < count << 2; i += 4)
    store<u32>(to + i, finished(OFFSET, load<u32>(starts + i), load<u32>(ends + i)));
}

function withWord(hash: u32, at: usize): u32 {
  hash = (((hash ^ load<u8>(at)) * PRIME) ^ load<u8>(at, 1)) * PRIME;
  return (((hash ^ load<u8>(at, 2)) * PRIME) ^ load<u8>(at, 3)) * PRIME;
}

function finished(hash: u32, at: usize, end: usize): u32 {
  for (; at < end; at++) hash = (hash ^ load<u8>(at)) * PRIME;
  hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
  hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
  return hash ^ (hash >> 16);
}

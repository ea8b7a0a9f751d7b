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
    let keys = v128.load(starts + i);
    const lengths = i32x4.sub(v128.load(ends + i), keys);
    const halves = i32x4.min_u(lengths, i32x4.shuffle(lengths, lengths, 2, 3, 0, 1));
    const shortest = min(i32x4.extract_lane(halves, 0), i32x4.extract_lane(halves, 1));
    let hashes = i32x4.splat(OFFSET);
    for (let left = shortest; left >= 4; left -= 4, keys = i32x4.add(keys, i32x4.splat(4))) {
      let words = v128.load32_zero(i32x4.extract_lane(keys, 0));
      words = v128.load32_lane(i32x4.extract_lane(keys, 1), words, 1);
      words = v128.load32_lane(i32x4.extract_lane(keys, 2), words, 2);
      words = v128.load32_lane(i32x4.extract_lane(keys, 3), words, 3);
      for (let byte = 0; byte < 4; byte++, words = i32x4.shr_u(words, 8))
        hashes = i32x4.mul(v128.xor(hashes, v128.and(words, i32x4.splat(255))), i32x4.splat(PRIME));
    }
    v128.store(to + i, hashes);
    for (let at = i; at < i + 16; at += 4) {
      const rest = load<u32>(starts + at) + (shortest & ~3);
      store<u32>(to + at, inline.always(finished(load<u32>(to + at), rest, load<u32>(ends + at))));
    }
  }
  for (; i < count << 2; i += 4)
    store<u32>(to + i, finished(OFFSET, load<u32>(starts + i), load<u32>(ends + i)));
}

function finished(hash: u32, at: usize, end: usize): u32 {
  for (; at < end; at++) hash = (hash ^ load<u8>(at)) * PRIME;
  hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
  hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
  return hash ^ (hash >> 16);
}

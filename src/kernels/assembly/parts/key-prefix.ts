/** Compares neighbouring keys of a shuffle. */

/** How many bytes are equal from the start. It stops soon after `length`. */
export function commonBytes(one: usize, other: usize, length: usize): usize {
  let at: usize = 0;
  for (; at < length; at += 16) {
    const differs = i8x16.bitmask(i8x16.ne(v128.load(one + at), v128.load(other + at)));
    if (differs !== 0) return at + ctz(differs);
  }
  return at;
}

/** Finds a byte among 64 at once. */

/** Returns a bit for each of 64 bytes: 1 where the byte equals `byte`. */
export function bitsOf(at: usize, byte: v128): u64 {
  return (
    (i8x16.bitmask(i8x16.eq(v128.load(at), byte)) as u64) |
    ((i8x16.bitmask(i8x16.eq(v128.load(at, 16), byte)) as u64) << 16) |
    ((i8x16.bitmask(i8x16.eq(v128.load(at, 32), byte)) as u64) << 32) |
    ((i8x16.bitmask(i8x16.eq(v128.load(at, 48), byte)) as u64) << 48)
  );
}

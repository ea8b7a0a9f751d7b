/** What both searches for rows of CSV use: the layout of their table, and bits for 64 bytes. */

export const NEXT: usize = 0;
export const FIELDS: usize = 4;
export const LINE: usize = 8;
export const FIELD_ENDS: usize = 12;
export const NUMBERS_BEFORE_ENDS: i32 = 3;

const CR: u8 = 0x0d;

/** The prefix XOR: bit i of the result is 1 if an odd number of the bits 0 to i is set. */
export function parities(bits: u64): u64 {
  let odd = bits ^ (bits << 1);
  odd ^= odd << 2;
  odd ^= odd << 4;
  odd ^= odd << 8;
  odd ^= odd << 16;
  return odd ^ (odd << 32);
}

/**
 * `positions` has a bit for each unexpected byte after a closing quote. Clears the bits at which
 * "\r\n" begins, because that is a valid line end. The remaining bits are errors.
 */
export function withoutLineEnds(positions: u64, at: usize, lineEnd: u8): u64 {
  let faults: u64 = 0;
  for (; positions !== 0; positions &= positions - 1) {
    const position = at + (ctz(positions) as usize);
    const isReturn = load<u8>(position) === CR && load<u8>(position, 1) === lineEnd;
    if (!isReturn) faults |= positions & -positions;
  }
  return faults;
}

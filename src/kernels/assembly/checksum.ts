/**
 * Shortens bytes to a *remainder* of about 1,200 bytes with the same CRC-32, with nothing but XOR.
 * The polynomial of CRC-32 divides x^300 + x^155 + x^117 + x^89 + 1, and so it divides each
 * square of that, too. Subtracting such a multiple removes a byte, and changes only four later ones
 * (S. Russell, "Chorba: A novel CRC32 implementation", 2024, https://arxiv.org/abs/2412.16398).
 *
 *     scratch   [history: the last removed bytes | the bytes that are removed now]
 */

/** The exponents count units of four bytes, so that a load never follows its store too closely. */
const HISTORY_BYTES: usize = 300 * 4;
const ROUND_BYTES: usize = 16 * 1024;

/** The sum of the four removed bytes that change each of 16 bytes. The oldest is at `history`. */
function changeOf(history: usize): v128 {
  return v128.xor(
    v128.xor(v128.load(history), v128.load(history, 89 * 4)),
    v128.xor(v128.load(history, 117 * 4), v128.load(history, 155 * 4)),
  );
}

/**
 * Writes the remainder of [from, to) to `scratch`, and returns its length. `before` is the checksum
 * of the bytes before `from`. There must be at least `HISTORY_BYTES` bytes.
 */
export function shorten(from: usize, to: usize, before: u32, scratch: usize): usize {
  const removedEnd = from + ((to - from - HISTORY_BYTES) & ~15);
  memory.fill(scratch, 0, HISTORY_BYTES);
  store<u32>(scratch, ~before);
  for (let round = from; round < removedEnd; round += ROUND_BYTES) {
    const bytes = min(ROUND_BYTES, removedEnd - round);
    for (let i: usize = 0; i < bytes; i += 16) {
      v128.store(scratch + i, v128.xor(v128.load(round + i), changeOf(scratch + i)), HISTORY_BYTES);
    }
    memory.copy(scratch, scratch + bytes, HISTORY_BYTES);
  }
  // The bytes of the remainder are not removed, so they change no others.
  memory.fill(scratch + HISTORY_BYTES, 0, HISTORY_BYTES);
  for (let i: usize = 0; i < to - removedEnd; i += 16) {
    v128.store(scratch + i, v128.xor(v128.load(removedEnd + i), changeOf(scratch + i)));
  }
  return to - removedEnd;
}

/** Spells UUIDs, as `formats/parquet/values/texts.ts` does. */

const CHARS: u32 = 36;
const HYPHEN: u8 = 0x2d;

/** Writes the texts of `count` UUIDs one after another, and the place of each. */
export function spellUuids(at: usize, count: u32, to: usize, places: usize): void {
  const digits = i8x16(48, 49, 50, 51, 52, 53, 54, 55, 56, 57, 97, 98, 99, 100, 101, 102);
  for (let start: u32 = 0; start < CHARS * count; start += CHARS, at += 16, places += 8) {
    const bytes = v128.load(at);
    const high = i8x16.swizzle(digits, i8x16.shr_u(bytes, 4));
    const low = i8x16.swizzle(digits, v128.and(bytes, i8x16.splat(15)));
    const first = i8x16.shuffle(high, low, 0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
    const last = i8x16.shuffle(
      high,
      low,
      8,
      24,
      9,
      25,
      10,
      26,
      11,
      27,
      12,
      28,
      13,
      29,
      14,
      30,
      15,
      31,
    );
    const text = to + start;
    // Each later group covers what the one before has written too much.
    v128.store(text, first);
    store<u32>(text, i32x4.extract_lane(first, 2), 9);
    store<u32>(text, i32x4.extract_lane(first, 3), 14);
    v128.store(text, last, 20);
    store<u32>(text, i32x4.extract_lane(last, 0), 19);
    store<u8>(text, HYPHEN, 8);
    store<u8>(text, HYPHEN, 13);
    store<u8>(text, HYPHEN, 18);
    store<u8>(text, HYPHEN, 23);
    store<u32>(places, start);
    store<u32>(places, CHARS, 4);
  }
}

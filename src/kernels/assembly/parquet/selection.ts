/** Works on selected rows of a column. `rows` has `count` ascending indexes of 32 bits. */

/** Lists the rows whose entry has the byte 1 in `passes` at `to`, which may be `rows`. */
export function selectCodes(passes: usize, codes: usize, rows: usize, count: u32, to: usize): u32 {
  const start = to;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u32>(to, row);
    to += 4 * <u32>load<u8>(passes + load<u32>(codes + 4 * row));
  }
  return (to - start) >> 2;
}

/** The sum of this and an integer has that in its lowest bits. */
const ROUNDER: f64 = 6755399441055744;

/**
 * Lists the rows whose double has a bit among the `size` bytes of `bitmap`, which a zero follows. A
 * fraction, NaN or a number beyond 32 bits may pass.
 */
export function selectKeys(
  bitmap: usize,
  size: u32,
  values: usize,
  rows: usize,
  count: u32,
  to: usize,
): u32 {
  const start = to;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const key = <u32>reinterpret<u64>(load<f64>(values + 8 * row) + ROUNDER);
    store<u32>(to, row);
    to += 4 * ((<u32>load<u8>(bitmap + min(key >> 3, size)) >> (key & 7)) & 1);
  }
  return (to - start) >> 2;
}

/** As `gather`, but the values of other rows stay as they are. */
export function gatherRows(entries: usize, codes: usize, rows: usize, count: u32, to: usize): void {
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u64>(to + 8 * row, load<u64>(entries + 8 * load<u32>(codes + 4 * row)));
  }
}

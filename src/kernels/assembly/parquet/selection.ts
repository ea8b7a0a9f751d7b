/** Works on selected rows of dictionary codes. `rows` has `count` ascending indexes of 32 bits. */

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

/** As `gather`, but the values of other rows stay as they are. */
export function gatherRows(entries: usize, codes: usize, rows: usize, count: u32, to: usize): void {
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u64>(to + 8 * row, load<u64>(entries + 8 * load<u32>(codes + 4 * row)));
  }
}

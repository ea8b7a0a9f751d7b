/** Works on selected rows of a column. `rows` has `count` ascending indexes of 32 bits. */

/**
 * Lists the rows whose entry has the byte 1 in `passes` at `to`, which may be `rows`. It tests four
 * rows before it stores one, since a load may have to wait for the address of an earlier store.
 */
export function selectCodes(passes: usize, codes: usize, rows: usize, count: u32, to: usize): u32 {
  const start = to;
  const stop = rows + 4 * count;
  for (; rows + 16 <= stop; rows += 16) {
    const a = load<u32>(rows);
    const b = load<u32>(rows, 4);
    const c = load<u32>(rows, 8);
    const d = load<u32>(rows, 12);
    const afterA = to + inline.always(codeStep(passes, codes, a));
    const afterB = afterA + inline.always(codeStep(passes, codes, b));
    const afterC = afterB + inline.always(codeStep(passes, codes, c));
    const afterD = afterC + inline.always(codeStep(passes, codes, d));
    store<u32>(to, a);
    store<u32>(afterA, b);
    store<u32>(afterB, c);
    store<u32>(afterC, d);
    to = afterD;
  }
  for (; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u32>(to, row);
    to += inline.always(codeStep(passes, codes, row));
  }
  return (to - start) >> 2;
}

/** The bytes that a row takes in the list. */
function codeStep(passes: usize, codes: usize, row: u32): u32 {
  return 4 * <u32>load<u8>(passes + load<u32>(codes + 4 * row));
}

/** The sum of this and an integer has that in its lowest bits. */
const ROUNDER: f64 = 6755399441055744;

/**
 * As `selectCodes`, for the rows whose double has a bit among the `size` bytes of `bitmap`, which a
 * zero follows. A fraction, NaN or a number beyond 32 bits may pass.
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
  const stop = rows + 4 * count;
  for (; rows + 16 <= stop; rows += 16) {
    const a = load<u32>(rows);
    const b = load<u32>(rows, 4);
    const c = load<u32>(rows, 8);
    const d = load<u32>(rows, 12);
    const afterA = to + inline.always(keyStep(bitmap, size, values, a));
    const afterB = afterA + inline.always(keyStep(bitmap, size, values, b));
    const afterC = afterB + inline.always(keyStep(bitmap, size, values, c));
    const afterD = afterC + inline.always(keyStep(bitmap, size, values, d));
    store<u32>(to, a);
    store<u32>(afterA, b);
    store<u32>(afterB, c);
    store<u32>(afterC, d);
    to = afterD;
  }
  for (; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u32>(to, row);
    to += inline.always(keyStep(bitmap, size, values, row));
  }
  return (to - start) >> 2;
}

function keyStep(bitmap: usize, size: u32, values: usize, row: u32): u32 {
  const key = <u32>reinterpret<u64>(load<f64>(values + 8 * row) + ROUNDER);
  return 4 * ((<u32>load<u8>(bitmap + min(key >> 3, size)) >> (key & 7)) & 1);
}

/** As `gather`, but the values of other rows stay as they are. */
export function gatherRows(entries: usize, codes: usize, rows: usize, count: u32, to: usize): void {
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    store<u64>(to + 8 * row, load<u64>(entries + 8 * load<u32>(codes + 4 * row)));
  }
}

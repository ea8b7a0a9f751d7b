/**
 * Keeps some values of each group in its states (`groups.ts`). NaN stands for a missing value.
 *
 *     best       the greatest numbers so far, then NaN
 *     distinct   some different numbers, then zeros
 *     encoded    [the number that has chosen it, as f64][u8 length, or 0][a value, as in a record]
 */

const ENCODED_BYTES_MAX: u32 = 63;

function valueAt(values: usize, rows: usize): f64 {
  return load<f64>(values + (load<u32>(rows) << 3));
}

/**
 * Keeps the `kept` greatest of `sign` times the values in each group's states, which begin as NaN.
 * Lists the rows that may be among them in `chosen`, and returns how many these are.
 */
export function best(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  sign: f64,
  kept: u32,
  chosen: usize,
): u32 {
  let found: u32 = 0;
  for (let i: usize = 0; i < size << 2; i += 4) {
    const first = load<u32>(entries + i) + offset;
    const given = sign * valueAt(values, rows + i);
    const value = Number.isNaN(given) ? -Infinity : given;
    let at = first + ((kept - 1) << 3);
    if (value < load<f64>(at)) continue;
    for (; at > first && !(value <= load<f64>(at - 8)); at -= 8) store<f64>(at, load<f64>(at - 8));
    store<f64>(at, value);
    store<u32>(chosen + (found++ << 2), load<u32>(rows + i));
  }
  return found;
}

/** Lists the rows whose number is 0 or finds no room in `left`, and returns how many these are. */
export function distinct(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  kept: u32,
  left: usize,
): u32 {
  let found: u32 = 0;
  for (let i: usize = 0; i < size << 2; i += 4) {
    const value = valueAt(values, rows + i);
    if (Number.isNaN(value)) continue;
    let at = load<u32>(entries + i) + offset;
    const end = at + (kept << 3);
    while (at < end && load<u64>(at) !== 0 && load<f64>(at) !== value) at += 8;
    if (at < end && value !== 0) store<f64>(at, value);
    else store<u32>(left + (found++ << 2), load<u32>(rows + i));
  }
  return found;
}

/**
 * Keeps one of the encoded values [starts[i], ends[i]) for each group: that of the first row with
 * the greatest of `sign` times the keys. Without keys, that of the first row if `sign` is negative,
 * and otherwise that of the last.
 */
export function encoded(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  keys: usize,
  sign: f64,
  starts: usize,
  ends: usize,
): void {
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const key = keys === 0 ? sign * Infinity : sign * valueAt(keys, rows + i);
    const isLater = keys === 0 && sign > 0;
    if (Number.isNaN(key) || !(isLater || load<u8>(at, 8) === 0 || key > load<f64>(at))) continue;
    const start = load<u32>(starts + i);
    const length = load<u32>(ends + i) - start;
    store<f64>(at, key);
    store<u8>(at, length, 8);
    // The last piece must not reach the next state, so it overlaps the one before.
    for (let done: u32 = 0; done < length; done += 16) {
      const piece = min<u32>(done, ENCODED_BYTES_MAX - 16);
      v128.store(at + piece, v128.load(start + piece), 9);
    }
  }
}

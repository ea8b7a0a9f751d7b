/**
 * Finds the least and the greatest of the cells in [at, end), of which there is at least one
 * (`cells.ts`). Each function writes their addresses to `found`, as two 32-bit numbers.
 */

export function wholeBounds(at: usize, end: usize, found: usize): bool {
  let least = i64.MAX_VALUE;
  let greatest = i64.MIN_VALUE;
  store<u32>(found, at);
  store<u32>(found, at, 4);
  for (; at < end; at += 8) {
    const value = load<i64>(at);
    if (value < least) {
      least = value;
      store<u32>(found, at);
    }
    if (value > greatest) {
      greatest = value;
      store<u32>(found, at, 4);
    }
  }
  return true;
}

/** False if one is NaN. */
export function floatBounds(at: usize, end: usize, found: usize): bool {
  let least = load<f64>(at);
  let greatest = least;
  store<u32>(found, at);
  store<u32>(found, at, 4);
  for (; at < end; at += 8) {
    const value = load<f64>(at);
    if (Number.isNaN(value)) return false;
    if (value < least) {
      least = value;
      store<u32>(found, at);
    } else if (value > greatest) {
      greatest = value;
      store<u32>(found, at, 4);
    }
  }
  return true;
}

export function textBounds(at: usize, end: usize, found: usize): bool {
  let least = at;
  let greatest = at;
  for (; at < end; at += 4 + load<u32>(at)) {
    if (isLess(at, least)) least = at;
    else if (isLess(greatest, at)) greatest = at;
  }
  store<u32>(found, least);
  store<u32>(found, greatest, 4);
  return true;
}

function isLess(a: usize, b: usize): bool {
  const common = min(load<u32>(a), load<u32>(b));
  for (let i: u32 = 0; i < common; i += 16) {
    const different = i8x16.bitmask(i8x16.ne(v128.load(a + i, 4), v128.load(b + i, 4)));
    if (different === 0) continue;
    const first = i + ctz(different);
    if (first < common) return load<u8>(a + first, 4) < load<u8>(b + first, 4);
  }
  return load<u32>(a) < load<u32>(b);
}

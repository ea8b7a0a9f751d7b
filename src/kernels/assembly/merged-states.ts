/**
 * Merges the states that `measures.ts` or an accumulator has written, for many groups at once.
 *
 *     starts    for each group, the index of its first record; then that after the last      u32
 *     cursors   for each record, the address of the measure's state, and afterwards its end  u32
 *     totals    for each group, its count, sum or chosen value, or NaN                       f64
 *     counts    for each group, how many values a sum has                                    f64
 */

import { ADDEND_MAX, addTo, DIGITS } from "./parts/exact-sum";
import {
  DATE,
  DECIMAL,
  isNumber,
  isShortDecimal,
  numberAt,
  numberBytes,
  powerOfTen,
  SMALL_NUMBERS,
} from "./parts/values";

/** The results. A state is refused if doubles cannot hold it. */
const REFUSED = 0;
const NUMBERS = 1;
const DATES = 2;
/** This one, plus their scale. */
const DECIMALS = 3;

/** Reads the number at a cursor, and moves past it. */
function take(cursor: usize): f64 {
  const at = load<u32>(cursor);
  store<u32>(cursor, at + inline.always(numberBytes(at)));
  return inline.always(numberAt(at));
}

export function count(groups: usize, starts: usize, cursors: usize, totals: usize): i32 {
  for (let group: usize = 0, cursor = cursors; group < groups; group++) {
    let total: f64 = 0;
    for (const end = cursors + 4 * load<u32>(starts + 4 * group, 4); cursor < end; cursor += 4)
      total += inline.always(take(cursor));
    store<f64>(totals + 8 * group, total);
  }
  return NUMBERS;
}

export function sum(
  groups: usize,
  starts: usize,
  cursors: usize,
  totals: usize,
  counts: usize,
): i32 {
  for (let group: usize = 0, cursor = cursors; group < groups; group++) {
    // Until the group ends, the place of its count has what rounding has lost.
    const high = totals + 8 * group;
    const low = counts + 8 * group;
    let values: f64 = 0;
    store<f64>(high, 0);
    store<f64>(low, 0);
    for (const end = cursors + 4 * load<u32>(starts + 4 * group, 4); cursor < end; cursor += 4) {
      const more = inline.always(take(cursor));
      if (more < 0) return REFUSED;
      values += more;
      for (let parts = inline.always(take(cursor)); parts > 0; parts--) {
        const part = inline.always(take(cursor));
        // NaN passes both tests, and stays in the total.
        if (abs(part) > ADDEND_MAX || abs(inline.always(addTo(low, addTo(high, part)))) > 0)
          return REFUSED;
      }
    }
    store<f64>(high, load<f64>(high) + load<f64>(low));
    store<f64>(low, values);
  }
  return NUMBERS;
}

/**
 * For sums that are all digits of one scale, or empty. Returns that scale; NaN if there is none, or
 * a total has more than 15 digits.
 */
export function digits(groups: usize, starts: usize, cursors: usize, totals: usize): f64 {
  let scale: f64 = NaN;
  for (let group: usize = 0, cursor = cursors; group < groups; group++) {
    let total: f64 = NaN;
    for (const end = cursors + 4 * load<u32>(starts + 4 * group, 4); cursor < end; cursor += 4) {
      const first = inline.always(take(cursor));
      const second = inline.always(take(cursor));
      if (first === 0 && second === 0) continue;
      if (first !== DIGITS || second < scale || second > scale) return NaN;
      scale = second;
      total = (Number.isNaN(total) ? 0 : total) + inline.always(take(cursor));
      if (abs(total) >= 1e15) return NaN;
    }
    store<f64>(totals + 8 * group, total);
  }
  return scale;
}

/**
 * For sums of decimals of any scales and of zeros, as `MixedDecimals`. `scales` has an i32 for each
 * group. A total is NaN if it has no addend. Returns as `digits` does, with the greatest scale.
 */
export function mixedDigits(
  groups: usize,
  starts: usize,
  cursors: usize,
  totals: usize,
  scales: usize,
): f64 {
  let most = 0;
  for (let group: usize = 0, cursor = cursors; group < groups; group++) {
    let total: f64 = NaN;
    let scale = -1;
    for (const end = cursors + 4 * load<u32>(starts + 4 * group, 4); cursor < end; cursor += 4) {
      const first = inline.always(take(cursor));
      const own = inline.always(take(cursor)) as i32;
      if (first !== 0 && Number.isNaN(total)) total = 0;
      if (first >= 0 && own === 0) continue;
      if (first !== DIGITS || own < 0) return NaN;
      const addend = inline.always(take(cursor)) * powerOfTen(scale - own);
      total = total * powerOfTen(own - scale) + addend;
      if (max(abs(total), abs(addend)) >= 1e15) return NaN;
      scale = max(scale, own);
    }
    store<f64>(totals + 8 * group, total);
    store<i32>(scales + 4 * group, scale);
    most = max(most, scale);
  }
  for (let group: usize = 0; group < groups; group++) {
    const total = load<f64>(totals + 8 * group) * powerOfTen(most - load<i32>(scales + 4 * group));
    if (abs(total) >= 1e15) return NaN;
    store<f64>(totals + 8 * group, total);
  }
  return most;
}

export function least(groups: usize, starts: usize, cursors: usize, totals: usize): i32 {
  return choose(groups, starts, cursors, totals, -1);
}

export function most(groups: usize, starts: usize, cursors: usize, totals: usize): i32 {
  return choose(groups, starts, cursors, totals, 1);
}

function choose(groups: usize, starts: usize, cursors: usize, totals: usize, sign: f64): i32 {
  let kind = REFUSED;
  for (let group: usize = 0, cursor = cursors; group < groups; group++) {
    let best: f64 = NaN;
    for (const end = cursors + 4 * load<u32>(starts + 4 * group, 4); cursor < end; cursor += 4) {
      const at = load<u32>(cursor);
      const hasValue = load<u8>(at) !== 0;
      const isDate = hasValue && (load<u8>(at, 1) as i32) === DATE;
      store<u32>(cursor, at + 1 + u32(isDate));
      if (!hasValue) continue;
      const isDecimal = (load<u8>(at, 1) as i32) === DECIMAL && isShortDecimal(at + 1);
      if (isDecimal) store<u32>(cursor, at + 12);
      else if (!isNumber(load<u8>(load<u32>(cursor)))) return REFUSED;
      const value = sign * (isDecimal ? (load<i64>(at, 3) as f64) : inline.always(take(cursor)));
      const own = isDecimal
        ? DECIMALS + (load<u8>(at, 11) as i32) - SMALL_NUMBERS
        : isDate
          ? DATES
          : NUMBERS;
      if (Number.isNaN(value) || (kind !== REFUSED && own !== kind)) return REFUSED;
      kind = own;
      best = Number.isNaN(best) ? value : max(best, value);
    }
    store<f64>(totals + 8 * group, sign * best);
  }
  return max(kind, NUMBERS);
}

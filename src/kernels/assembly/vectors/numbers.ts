/** Loops over `count` doubles at `at`. Each may overwrite the 16 bytes after them. */

import { pinned } from "../parts/pinned";

/** A sum with this number has no fraction. */
const ROUNDER: f64 = 6755399441055744;
const DIGITS_END: f64 = 1e15;

/** Replaces them by int32. False if one is no int32, which -0 is not. */
export function narrow(at: usize, count: u32): bool {
  const stop = at + 8 * count;
  const rounder = pinned(f64x2.splat(ROUNDER), stop);
  store<f64>(stop, 0);
  let changed = i64x2.splat(0);
  for (let to = at; at < stop; at += 16, to += 8) {
    const two = v128.load(at);
    const rounded = f64x2.add(two, rounder);
    const integers = i32x4.shuffle(rounded, rounded, 0, 2, 0, 2);
    changed = v128.or(changed, v128.xor(two, f64x2.convert_low_i32x4_s(integers)));
    v128.store64_lane(to, integers, 0);
  }
  return !v128.any_true(changed);
}

/** Replaces decimals by their digits, as `unscale` of `batches/cast-column.ts` does. */
export function unscale(at: usize, count: u32, factor: f64): bool {
  const stop = at + 8 * count;
  const rounder = pinned(f64x2.splat(ROUNDER), stop);
  const factors = pinned(f64x2.splat(factor), stop);
  store<f64>(stop, 0);
  let errors = f64x2.splat(0);
  let sizes = f64x2.splat(0);
  for (; at < stop; at += 16) {
    const two = v128.load(at);
    const digits = f64x2.sub(f64x2.add(f64x2.mul(two, factors), rounder), rounder);
    // `pmax` ignores a NaN in its second argument.
    errors = f64x2.pmax(errors, f64x2.abs(f64x2.sub(f64x2.div(digits, factors), two)));
    sizes = f64x2.pmax(sizes, f64x2.abs(digits));
    v128.store(at, digits);
  }
  return !v128.any_true(v128.or(errors, f64x2.ge(sizes, f64x2.splat(DIGITS_END))));
}

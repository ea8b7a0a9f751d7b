/** Knuth's two-sum, as in `engine/query/aggregates/exact/sums.ts`. */

/** Sums of larger values may overflow. */
export const ADDEND_MAX: f64 = 1e292;

/** Adds to the double at `at`. Returns what rounding has lost. */
export function addTo(at: usize, value: f64): f64 {
  const old = load<f64>(at);
  const total = old + value;
  const taken = total - old;
  store<f64>(at, total);
  return old - (total - taken) + (value - taken);
}

/** In the place of a sum's count: a scale and digits follow. See `aggregates/sum.ts`. */
export const DIGITS: f64 = -2;

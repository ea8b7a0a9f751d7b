/** The microseconds in a `timeValue`, as `base/fine-date.ts` defines them. */

export const FRACTIONS_END_MS: i64 = 1 << 42;
const LAST_MICROS_END_MS: i64 = 1 << 48;
const LAST_MICRO_FRACTION: f64 = 0.25;

/** NaN if no number holds this time. `micros` is 1 to 999. */
export function timeWith(ms: i64, micros: i64): f64 {
  if (ms >= 0 && ms < FRACTIONS_END_MS) return ((ms * 1000 + micros) as f64) / 1000;
  const isLast = micros === 999 && ms > 0 && ms < LAST_MICROS_END_MS;
  return isLast ? (ms as f64) + LAST_MICRO_FRACTION : NaN;
}

export function microsOf(time: f64): u32 {
  const micros = nearest((time - floor(time)) * 1000) as u32;
  return micros !== 0 && time >= (FRACTIONS_END_MS as f64) ? 999 : micros;
}

/** The time axis above the attempts. It shows times of day, as the logs do. */

import type { JSX } from "preact";
import { withCommas } from "../../../base/wording/numbers.ts";
import { clock, clockSeconds } from "../words/times.ts";
import type { TimeSpan } from "./slot-times.ts";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const UNITS = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 30].map((seconds) => seconds * SECOND),
  ...[1, 2, 5, 10, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 6, 24].map((hours) => hours * HOUR),
];

export function Axis({
  span: { fromMs, toMs },
  beganMs,
  width,
}: {
  readonly span: TimeSpan;
  readonly beganMs: number;
  readonly width: number;
}): JSX.Element {
  const length = toMs - fromMs;
  const unit =
    UNITS.find((ms) => length / ms <= width / (ms >= MINUTE ? 54 : 72)) ??
    Math.ceil(length / (24 * HOUR)) * 24 * HOUR;
  // If the ticks are less than a second apart, they count from the start of the step.
  const base = unit < SECOND ? 0 : beganMs;
  const words = (ms: number): string => {
    if (unit >= MINUTE) return clock(ms);
    return unit >= SECOND ? clockSeconds(ms) : `${withCommas(ms)} ms`;
  };
  const marks: JSX.Element[] = [];
  const room = unit >= MINUTE ? 38 : 58;
  for (let ms = Math.ceil((base + fromMs) / unit) * unit; ms <= base + toMs; ms += unit) {
    const share = (ms - base - fromMs) / length;
    if ((1 - share) * width <= room) break;
    marks.push(
      <span key={ms} style={{ left: `${100 * share}%` }}>
        {words(ms)}
      </span>,
    );
  }
  return <div class="axis">{marks}</div>;
}

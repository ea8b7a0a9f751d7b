/**
 * The axis of `preceding({ range })` and of durations. A number stands for the decimal that it
 * prints as, so 0.1 lies within 0.3 of 0.4, although 0.4 - 0.3 is more than 0.1 in doubles.
 */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { jobInvalid } from "../../../../base/error.ts";
import { isExactTime, nanosOf, restNanos, timeValue } from "../../../../base/fine-date.ts";
import { show } from "../../../../base/wording/show.ts";
import { Decimal, shortNumber } from "../../../../types/decimal.ts";
import { refusedAt } from "../flow-task.ts";

/** NaN for a missing key. A date is its milliseconds. */
export type Position = number | Decimal;

export function positionOf(key: unknown, { frame, site }: MeasureNode): Position {
  if (key === undefined || key === null) return Number.NaN;
  if (frame === "range") {
    if (typeof key === "number" && !Number.isNaN(key)) return key;
    const decimal = typeof key === "bigint" ? new Decimal(key, 0) : key;
    if (decimal instanceof Decimal) return shortNumber(decimal) ?? decimal;
  } else if (key instanceof Date && !Number.isNaN(key.getTime())) {
    if (restNanos(key) === 0 && isExactTime(timeValue(key))) return timeValue(key);
    return new Decimal(BigInt(key.getTime()) * 1_000_000n + BigInt(nanosOf(key)), 6);
  }
  const wanted = frame === "range" ? "numbers" : "dates";
  const message = `A ${frame} in of.preceding() needs ${wanted} as the first sort key, but got ${show(key)}.`;
  // A column has dates or has none, so skipping records would not help.
  if (key instanceof Date === (frame === "duration")) throw refusedAt(site, message);
  const fix =
    frame === "range"
      ? "For dates, use a duration such as { days: 7 }."
      : 'Sort by a column of type "date" first, or use { range: 7 } for numbers.';
  throw errorAt(site, jobInvalid(`${message} ${fix}`));
}

/** Several times the relative error of doubles. */
const DOUBT = 2 ** -50;

/** Whether `high - low <= distance`. False if a key is missing. */
export function isWithin(low: Position, high: Position, distance: number): boolean {
  const from = typeof low === "number" ? low : low.toNumber();
  const to = typeof high === "number" ? high : high.toNumber();
  const size = Math.abs(from) + Math.abs(to) + distance;
  const areNumbers = from === low && to === high;
  const isCertain =
    !(Math.abs(to - from - distance) <= size * DOUBT) ||
    !(Number.isFinite(from) && Number.isFinite(to)) ||
    (areNumbers && (distance === 0 || (Number.isSafeInteger(from) && Number.isSafeInteger(to))));
  if (isCertain) return to === from || to - from <= distance;
  return Decimal.from(high).minus(Decimal.from(low)).compare(distance) <= 0;
}

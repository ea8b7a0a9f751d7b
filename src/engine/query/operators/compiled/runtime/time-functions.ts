/** What compiled loops do with the times of dates, without a `Date`. NaN is an invalid one. */

import { zoneNamed } from "../../../../../types/time-zones.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import { quickTime } from "../../../expressions/quick/parsers.ts";

const TIME_MAX = 8.64e15;
/** So many days are remembered, each in the place that its number gives. */
const DAYS = 8192;

/** That of `new Date(value)`. */
export function timeOfValue(value: unknown, clock?: WallClock): number {
  if (typeof value === "string") return quickTime(value, clock);
  if (typeof value !== "number") return new Date(value as string).getTime();
  return Math.abs(value) <= TIME_MAX ? Math.trunc(value) + 0 : Number.NaN;
}

/** Whether it is `new Date(value)`. */
export function isDateOfValue(e: Expression): e is ExpressionOf<"call"> & { name: "new Date" } {
  return e.kind === "call" && e.name === "new Date" && e.args.length === 1;
}

const CLOCK: Readonly<Record<string, readonly [number, number]>> = {
  getHours: [3_600_000, 24],
  getMinutes: [60_000, 60],
  getSeconds: [1000, 60],
};

/** For the methods of a date that are plain arithmetic: the unit in milliseconds, and its range. */
export function clockOf(name: string): readonly [unit: number, range: number] | undefined {
  return name.startsWith("get") ? CLOCK[name.replace("UTC", "")] : undefined;
}

/** In the place of a zone's name: that of the process. */
export const LOCAL_ZONE = "";

/** That of a date's getter; undefined for UTC. */
export function zoneOfGetter(name: string): string | undefined {
  return name.includes("UTC") ? undefined : LOCAL_ZONE;
}

/** Turns instants into the times that the clocks of a zone show. */
export class WallClock {
  readonly #offsetAt: (time: number) => number;
  /** For each place: its day, and the offset throughout it, or NaN. None changes twice a day. */
  readonly #days = new Float64Array(2 * DAYS).fill(Number.NaN);

  constructor(zone: string) {
    this.#offsetAt = zone === LOCAL_ZONE ? localOffsetAt : (time) => zoneNamed(zone).offsetMs(time);
  }

  at(time: number): number {
    if (Number.isNaN(time)) return time;
    const offset = this.#offsetOn(Math.floor(time / DAY_MS));
    return time + (Number.isNaN(offset) ? this.#offsetAt(time) : offset);
  }

  /** The inverse. NaN near a change of the clocks, which may skip or repeat this time. */
  timeAt(wall: number): number {
    const day = Math.floor(wall / DAY_MS);
    const offset = this.#offsetOn(day);
    const isSteady = offset === this.#offsetOn(day - 1) && offset === this.#offsetOn(day + 1);
    return isSteady ? wall - offset : Number.NaN;
  }

  #offsetOn(day: number): number {
    const days = this.#days;
    const place = 2 * (day & (DAYS - 1));
    if (days[place] !== day) {
      const offset = this.#offsetAt(day * DAY_MS);
      days[place + 1] = offset === this.#offsetAt((day + 1) * DAY_MS - 1) ? offset : Number.NaN;
      days[place] = day;
    }
    return days[place + 1]!;
  }
}

/** `getTimezoneOffset` leaves out the seconds that old offsets have. */
function localOffsetAt(time: number): number {
  const date = new Date(time);
  const days = ((date.getDay() - date.getUTCDay() + 8) % 7) - 1;
  const hours = 24 * days + date.getHours() - date.getUTCHours();
  const minutes = 60 * hours + date.getMinutes() - date.getUTCMinutes();
  return 1000 * (60 * minutes + date.getSeconds() - date.getUTCSeconds());
}

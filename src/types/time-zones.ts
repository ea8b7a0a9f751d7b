/**
 * Converts between instants and the wall-clock times of named zones. `Intl` knows the rules but is
 * slow, so it is asked once for each day. No zone changes its offset twice within a day.
 */

import { FineDate, microsOf, nanosOf, timeWith } from "../base/fine-date.ts";
import { show } from "../base/wording/show.ts";
import { DATE_MS_MAX, DAY_MS } from "./times.ts";

/** Each cache is emptied when it has this many entries. */
const CACHED_MAX = 50_000;

/** The offsets from UTC within one day of UTC, and the instant at which the second begins. */
type DayOffsets = readonly [beforeMs: number, afterMs: number, changeMs: number];

export class TimeZone {
  /** UTC has none, since the first one takes a thread 15 ms to make. */
  readonly #format: Intl.DateTimeFormat | undefined;
  readonly #days = new Map<number, DayOffsets>();

  constructor(timeZone: string) {
    if (timeZone === "UTC") return;
    try {
      const options = { timeZone: String(timeZone), timeZoneName: "longOffset" } as const;
      this.#format = new Intl.DateTimeFormat("en-US", options);
    } catch {
      throw new RangeError(`${show(timeZone)} is not a time zone such as "Europe/Berlin".`);
    }
  }

  /** How far the zone's clocks are ahead of UTC at an instant. */
  offsetMs(ms: number): number {
    if (this.#format === undefined) return 0;
    const day = Math.floor(ms / DAY_MS);
    const offsets = this.#days.get(day) ?? keep(this.#days, day, this.#offsetsOf(day));
    return ms < offsets[2] ? offsets[0] : offsets[1];
  }

  /**
   * The instant at which the clocks show a time. As in JavaScript's Date, a repeated time is the
   * earlier one, and a skipped time has the offset from before the change.
   */
  instantOf(clockMs: number): number {
    const before = this.offsetMs(clockMs - DAY_MS);
    const after = this.offsetMs(clockMs + DAY_MS);
    const isAfter =
      before !== after &&
      this.offsetMs(clockMs - before) !== before &&
      this.offsetMs(clockMs - after) === after;
    const ms = clockMs - (isAfter ? after : before);
    if (Math.abs(ms) > DATE_MS_MAX)
      throw new RangeError("Its time zone moves a time beyond the range of a Date.");
    return ms;
  }

  /** As `instantOf`, for a wall-clock time that was read as UTC. */
  place(clock: Date): Date {
    const [ms, nanos] = [this.instantOf(clock.getTime()), nanosOf(clock)];
    return nanos === 0 ? new Date(ms) : new FineDate(ms, nanos);
  }

  /** As `place`, for a `timeValue`. NaN if such a number cannot hold the result. */
  placeValue(clock: number): number {
    return timeWith(this.instantOf(Math.floor(clock)), microsOf(clock));
  }

  #offsetsOf(day: number): DayOffsets {
    let [low, high] = [day * DAY_MS, (day + 1) * DAY_MS];
    const [before, after] = [this.#ask(low), this.#ask(high)];
    while (before !== after && high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.#ask(middle) === before) low = middle;
      else high = middle;
    }
    return [before, after, high];
  }

  #ask(given: number): number {
    const ms = Math.max(-DATE_MS_MAX, Math.min(given, DATE_MS_MAX));
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT(.)(\d+):(\d+)(?::(\d+))?/.exec(this.#format!.format(ms)) ?? [];
    const size = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
    return sign === "+" ? size : 0 - size;
  }
}

const zones = new Map<string, TimeZone>();

/** Adds an entry to a bounded cache, and returns its value. */
export function keep<K, V>(cache: Map<K, V>, key: K, value: V): V {
  if (cache.size === CACHED_MAX) cache.clear();
  cache.set(key, value);
  return value;
}

/** @throws RangeError for an unknown name. */
export function zoneNamed(name: string): TimeZone {
  return zones.get(name) ?? keep(zones, name, new TimeZone(name));
}

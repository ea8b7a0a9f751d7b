/** What the setters of a `Date` make of a time, without a call into V8's runtime. */

import { civilOf, DAY_MS, epochDay } from "../../../../../types/times.ts";
import { WallClock, zoneOfGetter } from "./time-functions.ts";

const PARTS = ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"];
const DATE = PARTS.indexOf("Date");
/** Times beyond the years 200 to 9000, and unusual arguments, are left to a real date. */
const [FIRST, LAST] = [Date.UTC(200, 0), Date.UTC(9000, 0)];

export class DateSetter {
  readonly #name: "setTime";
  /** The places in `PARTS` of the first argument, and after the last one that counts. */
  readonly #from: number;
  readonly #to: number;
  readonly #count: number;
  readonly #clock: WallClock | undefined;
  readonly #parts = new Int32Array(PARTS.length);
  readonly #date = new Date(0);

  /** `name` is such as "setUTCMonth", and is called with `count` arguments. */
  constructor(name: string, count: number) {
    const zone = zoneOfGetter(name);
    this.#name = name as "setTime";
    this.#count = count;
    this.#from = PARTS.indexOf(name.replace(/^set(UTC)?/, ""));
    this.#to = Math.min(this.#from + count, this.#from < 3 ? 3 : PARTS.length);
    this.#clock = zone === undefined ? undefined : new WallClock(zone);
  }

  after(time: number, a?: unknown, b?: unknown, c?: unknown, d?: unknown): number {
    let quick = Number.NaN;
    if (time > FIRST && time < LAST)
      quick = this.#from === DATE ? this.#onDay(time, a) : this.#quickly(time, a, b, c, d);
    if (quick > FIRST && quick < LAST) return quick;
    this.#date.setTime(time);
    return this.#date[this.#name](...([a, b, c, d].slice(0, this.#count) as [number]));
  }

  /** For `setDate`, with which loops step through days. */
  #onDay(time: number, date: unknown): number {
    if (typeof date !== "number" || !(Math.abs(date) < 1e6)) return Number.NaN;
    const clock = this.#clock;
    const wall = clock ? clock.at(time) : time;
    civilOf(Math.floor(wall / DAY_MS), this.#parts);
    const set = wall + ((date | 0) - this.#parts[2]!) * DAY_MS;
    return clock && set > FIRST && set < LAST ? clock.timeAt(set) : set;
  }

  #quickly(time: number, a: unknown, b: unknown, c: unknown, d: unknown): number {
    const parts = this.#parts;
    const from = this.#from;
    const clock = this.#clock;
    if (from < 0 || this.#count === 0) return Number.NaN;
    const wall = clock ? clock.at(time) : time;
    let day = Math.floor(wall / DAY_MS);
    let ms = (wall - day * DAY_MS) | 0;
    if (from < 3) civilOf(day, parts);
    else {
      parts[3] = ms / 3_600_000;
      parts[4] = ((ms / 60_000) | 0) % 60;
      parts[5] = ((ms / 1000) | 0) % 60;
      parts[6] = ms % 1000;
    }
    for (let at = from; at < this.#to; at++) {
      const value = at === from ? a : at === from + 1 ? b : at === from + 2 ? c : d;
      if (typeof value !== "number" || !(Math.abs(value) < 1e6)) return Number.NaN;
      parts[at] = value;
    }
    if (from < 3) {
      const years = Math.floor(parts[1]! / 12);
      if (parts[0]! + years < 1) return Number.NaN;
      day = epochDay(parts[0]! + years, parts[1]! - 12 * years + 1, parts[2]!);
    } else ms = ((parts[3]! * 60 + parts[4]!) * 60 + parts[5]!) * 1000 + parts[6]!;
    const set = day * DAY_MS + ms;
    return clock && set > FIRST && set < LAST ? clock.timeAt(set) : set;
  }
}

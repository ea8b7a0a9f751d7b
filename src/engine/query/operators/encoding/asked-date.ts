/**
 * Stands in for a valid date that a function only reads (`READS_DATE` in `field-uses.ts`, and
 * `isOnlyAsked` in `node-roles.ts`). V8 makes it and computes its parts in place, where a `Date`
 * calls into the runtime: 90 ns to make one, 40 for its month, and 600 for its ISO text.
 */

import { DAY_MS } from "../../../../types/times.ts";
import { DAYS, isoText } from "../../expressions/quick/iso-string.ts";
import type { Path } from "../../expressions/uses.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** Added to the number of a day, so that none is 0. */
const DAY_BIAS = 2 ** 27;
/** For each place: the number of its day, and its year, month and date as the bits 23 + 4 + 5. */
const days = new Int32Array(2 * DAYS);

/** It is never changed, so it keeps its text. */
class Midnight extends Date {
  #text: string | undefined;

  override toISOString(): string {
    this.#text ??= super.toISOString();
    return this.#text;
  }
}
Midnight.prototype.constructor = Date;

let midnights: (Date | undefined)[] | undefined;

/** An object for each day would cost several cache misses. */
function placeOf(time: number): number {
  const day = Math.floor(time / DAY_MS) | 0;
  const place = day & (DAYS - 1);
  if (days[2 * place] !== day + DAY_BIAS) remember(day, place);
  return place;
}

function remember(day: number, place: number): void {
  const date = new Date(day * DAY_MS);
  days[2 * place] = day + DAY_BIAS;
  days[2 * place + 1] =
    (date.getUTCFullYear() << 9) | (date.getUTCMonth() << 5) | date.getUTCDate();
  if (midnights) midnights[place] = undefined;
}

function sinceMidnight(time: number): number {
  return time - Math.floor(time / DAY_MS) * DAY_MS;
}

/** A date for a function that only looks at it. Those of one midnight are one object. */
export function sharedDate(time: number): Date {
  if (sinceMidnight(time) !== 0) return new Date(time);
  const place = placeOf(time);
  midnights ??= new Array(DAYS).fill(undefined);
  midnights[place] ??= new Midnight(time);
  return midnights[place];
}

export class AskedDate {
  readonly #time: number = Number.NaN;

  constructor(time: number) {
    this.#time = time;
  }

  getTime(): number {
    return this.#time;
  }
  valueOf(): number {
    return this.#time;
  }
  getUTCFullYear(): number {
    return days[2 * placeOf(this.#time) + 1]! >> 9;
  }
  getUTCMonth(): number {
    return (days[2 * placeOf(this.#time) + 1]! >> 5) & 15;
  }
  getUTCDate(): number {
    return days[2 * placeOf(this.#time) + 1]! & 31;
  }
  getUTCDay(): number {
    return ((Math.floor(this.#time / DAY_MS) % 7) + 11) % 7;
  }
  getUTCHours(): number {
    return Math.floor(sinceMidnight(this.#time) / HOUR_MS);
  }
  getUTCMinutes(): number {
    return Math.floor(sinceMidnight(this.#time) / MINUTE_MS) % 60;
  }
  getUTCSeconds(): number {
    return Math.floor(sinceMidnight(this.#time) / 1000) % 60;
  }
  toISOString(): string {
    const time = this.#time;
    return sinceMidnight(time) === 0 ? sharedDate(time).toISOString() : isoText(time);
  }
}

/** The places within a value at which an `AskedDate` may stand. */
export interface AskedPlaces {
  /** Its index among all the places of one record. */
  readonly id: number;
  /** The fields or indices that lead to such places. None if the value itself is one. */
  readonly names: readonly string[];
  readonly inner: readonly AskedPlaces[];
  /** Those of `inner` for the two sides of a pair. */
  readonly sides: readonly (AskedPlaces | undefined)[];
}

/** No path may begin another. */
export function askedPlacesOf(paths: readonly Path[], ids = { next: 0 }): AskedPlaces {
  const byName = Map.groupBy(
    paths.filter((it) => it.length > 0),
    ([name]) => name!,
  );
  const names = [...byName.keys()];
  const inner = names.map((name) =>
    askedPlacesOf(
      byName.get(name)!.map((it) => it.slice(1)),
      ids,
    ),
  );
  return { id: ids.next++, names, inner, sides: ["0", "1"].map((it) => inner[names.indexOf(it)]) };
}

const LOCAL_PARTS = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds"] as const;
for (const part of LOCAL_PARTS) {
  Object.assign(AskedDate.prototype, {
    [`get${part}`](this: AskedDate): number {
      return sharedDate(this.getTime())[`get${part}`]();
    },
  });
}

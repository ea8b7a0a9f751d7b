/** Converts between instants and wall times as `Temporal` does. For NaN, see `arithmetic.ts`. */

import { keep } from "../../../../../types/time-zones.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import { NANOS_PER_MS, wholeTime } from "./arithmetic.ts";

const ZONES_MAX = 1024;
/** The changes of a zone's clocks are asked for so long a stretch at once: about a year. */
const STRETCH_MS = 2 ** 35;

const numbers = new Map<string, number>();
const names: string[] = [];
/** For each stretch, with a day on each side: the offsets, each with the time at which it ends. */
const stretches = new Map<number, Float64Array>();

/** What stands for a zone in this thread. */
export function zoneNumber(name: unknown): number {
  if (typeof name !== "string") return Number.NaN;
  return numbers.get(name) ?? (names.length < ZONES_MAX ? addZone(name) : Number.NaN);
}

function addZone(name: string): number {
  try {
    zonedAt(0, name);
  } catch {
    return Number.NaN;
  }
  numbers.set(name, names.length);
  return names.push(name) - 1;
}

/** Only a name that the constructor takes gets a number, since `valueAt` needs that. */
function zonedAt(time: number, zone: string): Temporal.ZonedDateTime {
  return new Temporal.ZonedDateTime(BigInt(time) * BigInt(NANOS_PER_MS), zone);
}

function offsetsAround(time: number, zone: number): Float64Array {
  const stretch = Math.floor(time / STRETCH_MS);
  const key = (stretch * ZONES_MAX + zone) | 0;
  return stretches.get(key) ?? keep(stretches, key, offsetsOf(stretch, names[zone]!));
}

function offsetsOf(stretch: number, zone: string): Float64Array {
  const [all, end] = [[] as number[], (stretch + 1) * STRETCH_MS + DAY_MS];
  let since: Temporal.ZonedDateTime | null = zonedAt(stretch * STRETCH_MS - DAY_MS, zone);
  while (since !== null) {
    const next: Temporal.ZonedDateTime | null = since.getTimeZoneTransition("next");
    const until: number = next?.epochMilliseconds ?? Infinity;
    all.push(since.offsetNanoseconds / NANOS_PER_MS, until);
    since = until <= end ? next : null;
  }
  return Float64Array.from(all);
}

/** The time that the clocks of a zone show. */
export function wallTimeIn(time: number, zone: number): number {
  if (Number.isNaN(time + zone)) return Number.NaN;
  const offsets = offsetsAround(time, zone);
  let at = 0;
  while (offsets[at + 1]! <= time) at += 2;
  return wholeTime(time + offsets[at]!);
}

/** The inverse, unless the clocks change within a day, which may skip or repeat this time. */
export function instantIn(wall: number, zone: number): number {
  if (Number.isNaN(wholeTime(wall) + zone)) return Number.NaN;
  const offsets = offsetsAround(wall, zone);
  let at = 0;
  while (offsets[at + 1]! <= wall - DAY_MS) at += 2;
  return offsets[at + 1]! > wall + DAY_MS ? wholeTime(wall - offsets[at]!) : Number.NaN;
}

/**
 * Sorts that spare V8's runtime and the calls of a comparator: short lists by insertion, and longer
 * ones by merging such runs.
 */

import { quickDate } from "./parsers.ts";

const FEW_ITEMS = 16;

/** A sorted copy. Unlike `toSorted`, it keeps the holes of an array. */
export function quickSorted(list: readonly unknown[]): unknown[] {
  // The `slice` of a Buffer is no copy.
  if (!Array.isArray(list)) return list.toSorted();
  const all = list.slice();
  if (all.length > FEW_ITEMS) return all.sort();
  for (let i = 0; i < all.length; i++) {
    const text = all[i];
    // Both sorts are stable, so the standard one can go on from here.
    if (typeof text !== "string") return all.sort();
    let to = i;
    for (; to > 0 && (all[to - 1] as string) > text; to--) all[to] = all[to - 1];
    all[to] = text;
  }
  return all;
}

type Item = Readonly<Record<string, unknown>>;

/** What is subtracted of a field: itself, its `getTime()`, or that of a `new Date` of it. */
export type SortKey = "value" | "getTime" | "new Date";

const ITEMS_MAX = 2 ** 16;
/** Sorted runs of keys, and the index of each one's item. A merge fills the other half. */
const keys = new Float64Array(2 * ITEMS_MAX);
const order = new Int32Array(2 * ITEMS_MAX);

/** `list.toSorted((a, b) => a.name - b.name)`, or with the sign -1, `b.name - a.name`. */
export function quickSortedBy(
  list: readonly Item[],
  sign: number,
  how: SortKey,
  ...names: string[]
): Item[] {
  if (!Array.isArray(list) || list.length > ITEMS_MAX) return sortedPlainly(list, sign, how, names);
  const { length } = list;
  for (let i = 0; i < length; i++) {
    let value: unknown = list[i];
    for (let at = 0; at < names.length; at++) value = (value as Item | undefined)?.[names[at]!];
    const key = sign * numberOf(value, how);
    if (Number.isNaN(key)) return sortedPlainly(list, sign, how, names);
    let place = i;
    for (; place % FEW_ITEMS > 0 && keys[place - 1]! > key; place--) {
      keys[place] = keys[place - 1]!;
      order[place] = order[place - 1]!;
    }
    keys[place] = key;
    order[place] = i;
  }
  let half = 0;
  for (let size = FEW_ITEMS; size < length; size *= 2, half ^= ITEMS_MAX)
    for (let start = half, end = half + length; start < end; start += 2 * size)
      merge(start, Math.min(end, start + size), Math.min(end, start + 2 * size));
  const all: Item[] = [];
  for (let i = 0; i < length; i++) all.push(list[order[half + i]!]!);
  return all;
}

/** Of equal keys, those of the first run come first. */
function merge(start: number, middle: number, end: number): void {
  for (let at = start, a = start, b = middle; at < end; at++) {
    // A branch on the comparison would be mispredicted half of the time.
    const takesB = a === middle ? 1 : b === end ? 0 : Number(keys[b]! < keys[a]!);
    const taken = a + takesB * (b - a);
    keys[at ^ ITEMS_MAX] = keys[taken]!;
    order[at ^ ITEMS_MAX] = order[taken]!;
    a += 1 - takesB;
    b += takesB;
  }
}

/** NaN for what is left to the comparator, which may fail. */
function numberOf(value: unknown, how: SortKey): number {
  if (how === "value") return typeof value === "number" ? value : Number.NaN;
  if (value instanceof Date) return value.getTime();
  const isGiven = how === "new Date" && (typeof value === "string" || typeof value === "number");
  return isGiven ? quickDate(value).getTime() : Number.NaN;
}

function sortedPlainly(
  list: readonly Item[],
  sign: number,
  how: SortKey,
  names: readonly string[],
): Item[] {
  const keyOf = (item: Item): number => {
    let value: unknown = item;
    for (let at = 0; at < names.length; at++) value = (value as Item)[names[at]!];
    if (how === "value") return value as number;
    return (how === "getTime" ? (value as Date) : quickDate(value as string)).getTime();
  };
  return list.toSorted((a, b) => (sign > 0 ? keyOf(a) - keyOf(b) : keyOf(b) - keyOf(a)));
}

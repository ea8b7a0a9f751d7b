/** Sorts short lists by insertion, which spares V8's runtime and the calls of a comparator. */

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

const keys = new Float64Array(FEW_ITEMS);

/** `list.toSorted((a, b) => a.name - b.name)`, or with the sign -1, `b.name - a.name`. */
export function quickSortedBy(
  list: readonly Item[],
  sign: number,
  how: SortKey,
  ...names: string[]
): Item[] {
  if (!Array.isArray(list) || list.length > FEW_ITEMS) return sortedPlainly(list, sign, how, names);
  const all: Item[] = [];
  for (let i = 0; i < list.length; i++) {
    let value: unknown = list[i];
    for (let at = 0; at < names.length; at++) value = (value as Item | undefined)?.[names[at]!];
    const key = numberOf(value, how);
    if (Number.isNaN(key)) return sortedPlainly(list, sign, how, names);
    let to = i;
    for (; to > 0 && keys[to - 1]! > sign * key; to--) {
      keys[to] = keys[to - 1]!;
      all[to] = all[to - 1]!;
    }
    keys[to] = sign * key;
    all[to] = list[i]!;
  }
  return all;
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
    const value = names.reduce<unknown>((of, name) => (of as Item)[name], item);
    if (how === "value") return value as number;
    return (how === "getTime" ? (value as Date) : quickDate(value as string)).getTime();
  };
  return list.toSorted((a, b) => (sign > 0 ? keyOf(a) - keyOf(b) : keyOf(b) - keyOf(a)));
}

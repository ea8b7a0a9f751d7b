/** Sorts short lists by insertion, which spares V8's runtime and the calls of a comparator. */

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

const keys = new Float64Array(FEW_ITEMS);

/** `list.toSorted((a, b) => a.name - b.name)`, or with the sign -1, `b.name - a.name`. */
export function quickSortedBy(list: readonly Item[], sign: number, ...names: string[]): Item[] {
  if (!Array.isArray(list) || list.length > FEW_ITEMS) return sortedPlainly(list, sign, names);
  const all: Item[] = [];
  for (let i = 0; i < list.length; i++) {
    let key: unknown = list[i];
    for (let at = 0; at < names.length; at++) key = (key as Item | undefined)?.[names[at]!];
    if (typeof key !== "number" || Number.isNaN(key)) return sortedPlainly(list, sign, names);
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

function sortedPlainly(list: readonly Item[], sign: number, names: readonly string[]): Item[] {
  const keyOf = (item: Item) =>
    names.reduce<unknown>((of, name) => (of as Item)[name], item) as number;
  return list.toSorted((a, b) => (sign > 0 ? keyOf(a) - keyOf(b) : keyOf(b) - keyOf(a)));
}

/**
 * Split and search strings, and sort, join and name their parts. For few parts, V8's runtime takes
 * over twice as long.
 */

const FEW_PARTS = 16;

export function quickSplit(text: string, separator: string): string[] {
  if (typeof text !== "string" || typeof separator !== "string" || separator === "")
    return text.split(separator);
  const parts: string[] = [];
  let start = 0;
  for (let end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
    parts.push(text.slice(start, end));
    start = end + separator.length;
  }
  parts.push(text.slice(start));
  return parts;
}

/** `[...text.matchAll(pattern)]`, without its copy of the pattern. */
export function allMatches(text: string, pattern: RegExp): RegExpExecArray[] {
  const isUsual = pattern?.constructor === RegExp && pattern.global && pattern.lastIndex === 0;
  if (typeof text !== "string" || !isUsual) return [...text.matchAll(pattern)];
  const all: RegExpExecArray[] = [];
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    if (match[0] === "") {
      pattern.lastIndex = 0;
      return [...text.matchAll(pattern)];
    }
    all.push(match);
  }
  return all;
}

/** The names of the latest object. V8 finds a property sooner by a string that it has seen. */
const latestNames = new Array<unknown>(FEW_PARTS).fill("");

export function quickFromEntries(entries: readonly (readonly [string, unknown])[]): object {
  if (!Array.isArray(entries) || entries.length > FEW_PARTS) return Object.fromEntries(entries);
  const object: Record<string, unknown> = {};
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i];
    if (!Array.isArray(entry)) return Object.fromEntries(entries);
    const name: unknown = entry[0];
    if (name !== latestNames[i]) {
      if (typeof name !== "string" || name in Object.prototype) return Object.fromEntries(entries);
      latestNames[i] = name;
    }
    object[latestNames[i] as string] = entry[1];
  }
  return object;
}

export function quickJoin(parts: readonly unknown[], separator: string): string {
  const isUsual = Array.isArray(parts) && parts.join === Array.prototype.join;
  if (!isUsual || typeof separator !== "string" || parts.length > FEW_PARTS)
    return parts.join(separator);
  let text = "";
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i];
    if (typeof part !== "string") return parts.join(separator);
    text = i === 0 ? part : text + separator + part;
  }
  return text;
}

/** `list.slice().sort()` */
export function quickSorted(list: readonly unknown[]): unknown[] {
  const all = list.slice();
  if (!Array.isArray(all) || all.length > FEW_PARTS) return all.sort();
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

const keys = new Float64Array(FEW_PARTS);

/** `list.toSorted((a, b) => a.name - b.name)`, or with the sign -1, `b.name - a.name`. */
export function quickSortedBy(list: readonly Item[], sign: number, ...names: string[]): Item[] {
  if (!Array.isArray(list) || list.length > FEW_PARTS) return sortedPlainly(list, sign, names);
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

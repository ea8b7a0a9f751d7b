/**
 * Split and search strings, and join and name their parts. For few parts, V8's runtime takes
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

/** `lists.flat()`, for which V8 takes over 50 ns for each item. */
export function quickFlat(lists: readonly unknown[]): unknown[] {
  if (!isPlainArray(lists)) return lists.flat();
  const all: unknown[] = [];
  for (let i = 0; i < lists.length; i++) {
    const list = lists[i];
    if (!Array.isArray(list)) {
      if (list !== undefined || i in lists) all.push(list);
    } else
      for (let at = 0; at < list.length; at++)
        if (list[at] !== undefined || at in list) all.push(list[at]);
  }
  return all;
}

function isPlainArray(list: readonly unknown[]): boolean {
  return Array.isArray(list) && list.constructor === Array && list.flat === Array.prototype.flat;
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

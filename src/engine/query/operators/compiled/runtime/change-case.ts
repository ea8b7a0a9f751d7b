/**
 * `toLowerCase` and `toUpperCase` of UTF-8, in place. V8 is asked once for each character, so its
 * version of Unicode holds.
 */

export type CaseChange = "toLowerCase" | "toUpperCase";

const CASE_BIT = 0x20;
/** Its lower case depends on its neighbours. */
const SIGMA = 0x3a3;
/** The characters from here on have no case. */
const CASED_END = 0x20000;
const [UNKNOWN, NOT_IN_PLACE] = [0, -1];
/** For each code point, the one that it becomes. */
const tables: Partial<Record<CaseChange, Int32Array>> = {};

/**
 * False if a character would change its length, or is a sigma. Those before it are changed then,
 * and the method of the string still gives the right result.
 */
export function changeCase(
  bytes: Uint8Array,
  start: number,
  end: number,
  change: CaseChange,
): boolean {
  const first = change === "toLowerCase" ? 0x41 : 0x61;
  for (let at = start; at < end;) {
    const lead = bytes[at]!;
    if (lead < 0x80) {
      bytes[at++] = lead ^ (CASE_BIT * Number((lead - first) >>> 0 < 26));
      continue;
    }
    const length = Math.clz32(~(lead << 24));
    let point = lead & (0x7f >> length);
    for (let i = 1; i < length; i++) point = (point << 6) | (bytes[at + i]! & 0x3f);
    let changed = point < CASED_END ? changedPoint(point, change) : point;
    if (changed === NOT_IN_PLACE) return false;
    if (changed !== point) {
      for (let i = length - 1; i > 0; i--, changed >>= 6) bytes[at + i] = 0x80 | (changed & 0x3f);
      bytes[at] = (lead & ~(0x7f >> length)) | changed;
    }
    at += length;
  }
  return true;
}

function changedPoint(point: number, change: CaseChange): number {
  tables[change] ??= new Int32Array(CASED_END);
  const table = tables[change];
  if (table[point] === UNKNOWN) {
    const own = String.fromCodePoint(point);
    const other = own[change]();
    const fits = other.length === own.length && Buffer.byteLength(other) === Buffer.byteLength(own);
    table[point] = fits && point !== SIGMA ? other.codePointAt(0)! : NOT_IN_PLACE;
  }
  return table[point]!;
}

/** Finds the name of a property among the `names` of `json.ts`, also in other spellings. */

import { MINUS, POINT, SPACE } from "./json-values";

const NAME_BYTES: usize = 32;
const NAME_BYTES_MAX: i32 = 31;
const IS_LOOSE: i32 = 0x80;
/** Added to the index of a name in a gap that spells the name in another way. */
export const OTHER_SPELLING: i32 = 0x100;

/** The index of a property name in `names`; -1 if it is not there. */
export function indexOfName(from: usize, length: i32, names: usize, count: i32): i32 {
  if (length > NAME_BYTES_MAX) return -1;
  const lanes = i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
  const low = v128.and(v128.load(from), i8x16.lt_s(lanes, i8x16.splat(length as i8)));
  let name = names;
  for (let index = 0; index < count; index++) {
    if (
      ((load<u8>(name, 31) as i32) & ~IS_LOOSE) === length &&
      !v128.any_true(v128.xor(low, v128.load(name))) &&
      (length <= 16 || memory.compare(from + 16, name + 16, (length - 16) as usize) === 0)
    ) {
      return index;
    }
    name += NAME_BYTES;
  }
  return -1;
}

/** The bits of the names that may have other spellings, so that one test excludes most names. */
let looseBits: u64 = 0;

/** Must come before `looseIndexOfName` is asked about these names. */
export function beginNames(names: usize, count: i32): void {
  looseBits = 0;
  for (let name = names; name < names + (count as usize) * NAME_BYTES; name += NAME_BYTES) {
    const length = looseLength(name);
    if (length > 0) looseBits |= bitOfName(name, name + (length as usize));
  }
}

/** A bit that is the same for all spellings of a name: it depends on its first and last letter. */
function bitOfName(from: usize, to: usize): u64 {
  let last = to - 1;
  while (last > from && isSeparator(load<u8>(last))) last--;
  return (1 as u64) << (((load<u8>(from) & 31) as u64) * 7 + ((load<u8>(last) & 31) as u64));
}

/** The length of a name in `names` that may have other spellings; else at most 0. */
function looseLength(name: usize): i32 {
  return (load<u8>(name, 31) as i32) - IS_LOOSE;
}

/** The index of the name that [from, to) spells in another way, and `OTHER_SPELLING`; else -1. */
export function looseIndexOfName(from: usize, to: usize, names: usize, count: i32): i32 {
  if (from === to || (inline.always(bitOfName(from, to)) & looseBits) === 0) return -1;
  const first = lowerCase(load<u8>(from));
  for (let index = 0; index < count; index++) {
    const name = names + (index as usize) * NAME_BYTES;
    const length = looseLength(name);
    if (length <= 0 || lowerCase(load<u8>(name)) !== first) continue;
    const end = name + (length as usize);
    if (isSameFolded(from + 1, to, name + 1, end)) return index + OTHER_SPELLING;
  }
  return -1;
}

/** Whether two names are equal without capitals and separators, as in `json-columns.ts`. */
function isSameFolded(aFrom: usize, aTo: usize, bFrom: usize, bTo: usize): bool {
  let a = aFrom;
  let b = bFrom;
  while (true) {
    while (a < aTo && isSeparator(load<u8>(a))) a++;
    while (b < bTo && isSeparator(load<u8>(b))) b++;
    if (a === aTo || b === bTo) return a === aTo && b === bTo;
    if (lowerCase(load<u8>(a++)) !== lowerCase(load<u8>(b++))) return false;
  }
}

function isSeparator(byte: u8): bool {
  return byte === SPACE || byte === 0x5f || byte === POINT || byte === MINUS;
}

function lowerCase(byte: u8): u8 {
  return byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte;
}

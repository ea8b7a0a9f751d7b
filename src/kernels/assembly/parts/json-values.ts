/**
 * Finds the ends of JSON values within a line, and checks them as `JSON.parse` does. The line must
 * end in "\n", at which every search stops.
 */

const TAB: u8 = 0x09;
export const NEWLINE: u8 = 0x0a;
export const RETURN: u8 = 0x0d;
export const SPACE: u8 = 0x20;
export const QUOTE: u8 = 0x22;
const PLUS: u8 = 0x2b;
export const COMMA: u8 = 0x2c;
export const MINUS: u8 = 0x2d;
export const POINT: u8 = 0x2e;
const ZERO: u8 = 0x30;
export const COLON: u8 = 0x3a;
export const OPEN_ARRAY: u8 = 0x5b;
export const BACKSLASH: u8 = 0x5c;
export const CLOSE_ARRAY: u8 = 0x5d;
const LETTER_E: u8 = 0x65;
export const LETTER_U: u8 = 0x75;
export const OPEN_OBJECT: u8 = 0x7b;
export const CLOSE_OBJECT: u8 = 0x7d;

/** The bytes of "null", "true" and "fals", as little-endian integers. */
export const LETTERS_NULL: u32 = 0x6c6c756e;
export const LETTERS_TRUE: u32 = 0x65757274;
export const LETTERS_FALS: u32 = 0x736c6166;
const LETTERS_NAN: u32 = 0x4e614e;
const LETTERS_INFI: u32 = 0x69666e49;
const LETTERS_NITY: u32 = 0x7974696e;

/** Deeper values are left to `JSON.parse`. */
const DEPTH_MAX = 60;

/** Returns the first byte from `from` on that is not a space or tab. "\r" may only end the line. */
export function skipSpace(from: usize): usize {
  let at = from;
  while (load<u8>(at) === SPACE || load<u8>(at) === TAB) at++;
  return at;
}

/** The first quote, backslash or control character from `from` on. */
export function plainEnd(from: usize): usize {
  let at = from;
  while (true) {
    const bytes = v128.load(at);
    const quotes = i8x16.eq(bytes, i8x16.splat(QUOTE));
    const escapes = i8x16.eq(bytes, i8x16.splat(BACKSLASH));
    const controls = i8x16.le_u(bytes, i8x16.splat(SPACE - 1));
    const stops = i8x16.bitmask(v128.or(v128.or(quotes, escapes), controls));
    if (stops !== 0) return at + (ctz(stops) as usize);
    at += 16;
  }
}

/** Returns the end of the string that continues at `from`; 0 if the string is invalid. */
export function stringEnd(from: usize): usize {
  let at = from;
  while (true) {
    at = inline.always(plainEnd(at));
    if (load<u8>(at) === QUOTE) return at + 1;
    const length = load<u8>(at) === BACKSLASH ? escapeLength(at) : 0;
    if (length === 0) return 0;
    at += length;
  }
}

/** The length of the escape at a backslash; 0 if JSON has no such escape. */
function escapeLength(at: usize): usize {
  const byte = load<u8>(at, 1);
  if (byte !== LETTER_U) {
    const isKnown =
      byte === QUOTE ||
      byte === BACKSLASH ||
      byte === 0x2f || // /
      byte === 0x62 || // b
      byte === 0x66 || // f
      byte === 0x6e || // n
      byte === 0x72 || // r
      byte === 0x74; // t
    return isKnown ? 2 : 0;
  }
  for (let digit: usize = 2; digit < 6; digit++) {
    const letter = (load<u8>(at + digit) | 0x20) - 0x61;
    if (!isDigit(load<u8>(at + digit)) && letter > 5) return 0;
  }
  return 6;
}

export function isDigit(byte: u8): bool {
  return byte - ZERO < 10;
}

export function digitsEnd(from: usize): usize {
  let at = from;
  while (true) {
    const others = i8x16.ge_u(i8x16.sub(v128.load(at), i8x16.splat(ZERO)), i8x16.splat(10));
    const stops = i8x16.bitmask(others);
    if (stops !== 0) return at + (ctz(stops) as usize);
    at += 16;
  }
}

/** Returns the end of a number, `true`, `false` or `null`; 0 if the value is invalid. */
export function scalarEnd(from: usize): usize {
  let first = from;
  if (!isDigit(load<u8>(from))) {
    const letters = load<u32>(from);
    if (letters === LETTERS_NULL || letters === LETTERS_TRUE) return from + 4;
    if (letters === LETTERS_FALS) return load<u8>(from, 4) === LETTER_E ? from + 5 : 0;
    if (load<u8>(from) !== MINUS) return 0;
    first++;
  }
  let at = digitsEnd(first);
  if (at === first || (load<u8>(first) === ZERO && at > first + 1)) return 0;
  if (load<u8>(at) === POINT) {
    if (!isDigit(load<u8>(at, 1))) return 0;
    at = digitsEnd(at + 1);
  }
  if ((load<u8>(at) | 0x20) !== LETTER_E) return at;
  at += load<u8>(at, 1) === PLUS || load<u8>(at, 1) === MINUS ? 2 : 1;
  return isDigit(load<u8>(at)) ? digitsEnd(at) : 0;
}

/** Returns the end of `NaN`, `Infinity` or `-Infinity`; 0 for anything else. */
export function wordEnd(from: usize): usize {
  if ((load<u32>(from) & 0xffffff) === LETTERS_NAN) return from + 3;
  const first = from + u32(load<u8>(from) === MINUS);
  const isInfinite = load<u32>(first) === LETTERS_INFI && load<u32>(first, 4) === LETTERS_NITY;
  return isInfinite ? first + 8 : 0;
}

/** Returns the end of the array or object that begins at `from`; 0 if it is invalid. */
export function nestedEnd(from: usize): usize {
  // A stack of bits: 1 for an open object, 0 for an open array. The lowest bit is the innermost.
  let open: u64 = 0;
  let depth = 0;
  let at = from;
  while (true) {
    // A value is expected here.
    const byte = load<u8>(at);
    if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      if (++depth > DEPTH_MAX) return 0;
      const isObject = byte === OPEN_OBJECT;
      open = (open << 1) | (isObject ? 1 : 0);
      at = inline.always(skipSpace(at + 1));
      if (load<u8>(at) !== (isObject ? CLOSE_OBJECT : CLOSE_ARRAY)) {
        if (isObject) at = nameEnd(at);
        if (at === 0) return 0;
        continue;
      }
    } else {
      at = byte === QUOTE ? inline.always(stringEnd(at + 1)) : scalarEnd(at);
      if (at === 0) return 0;
      at = inline.always(skipSpace(at));
    }
    // Arrays and objects may end here, or another value follows.
    while (load<u8>(at) === ((open & 1) !== 0 ? CLOSE_OBJECT : CLOSE_ARRAY)) {
      open >>= 1;
      if (--depth === 0) return at + 1;
      at = inline.always(skipSpace(at + 1));
    }
    if (load<u8>(at) !== COMMA) return 0;
    at = inline.always(skipSpace(at + 1));
    if ((open & 1) !== 0) at = nameEnd(at);
    if (at === 0) return 0;
  }
}

/** Skips a name and its colon; returns where the value begins, or 0 for invalid JSON. */
function nameEnd(from: usize): usize {
  if (load<u8>(from) !== QUOTE) return 0;
  const end = stringEnd(from + 1);
  if (end === 0) return 0;
  const colon = skipSpace(end);
  return load<u8>(colon) === COLON ? skipSpace(colon + 1) : 0;
}

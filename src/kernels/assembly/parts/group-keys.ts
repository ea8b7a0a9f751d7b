/**
 * Turns the key of a table's entry, which has its values as a record does, into that of the
 * shuffle. Each function returns the key's end, or 0 for a value that it leaves to JavaScript.
 */

import { copyBytes } from "./copy-bytes";
import {
  KEY_DATE,
  KEY_FALSE,
  KEY_MISSING,
  writeBigintKey,
  writeIntegerKey,
  writeNumberKey,
  writeTextKey,
} from "./keys";
import {
  DATE,
  DECIMAL,
  DOUBLE,
  FALSE,
  INT64,
  integerAt,
  isShortDecimal,
  NULL,
  numberAt,
  numberBytes,
  powerOfTen,
  SHORT_TEXT,
  SMALL_NUMBERS,
  TEXT,
  TRUE,
  UINT16,
} from "./values";

/** From the description of an object to the room for the addresses of its fields. */
const FIELDS = 384;

function isInteger(tag: i32): bool {
  return (i32((tag & 0xc0) === SMALL_NUMBERS) | i32((tag & -2) === UINT16)) !== 0;
}

/** 0 for a value that it leaves. */
function sizeOf(at: usize): usize {
  const tag = load<u8>(at) as i32;
  if (inline.always(isInteger(tag))) return inline.always(numberBytes(at));
  if (tag === SHORT_TEXT) return 2 + (load<u8>(at, 1) as usize);
  if (tag === DATE) return 1 + inline.always(numberBytes(at + 1));
  if (tag === DOUBLE || tag === INT64) return 9;
  if (tag === TEXT) return 5 + load<u32>(at, 1);
  if (tag === DECIMAL) return inline.always(isShortDecimal(at)) ? 11 : 0;
  return usize(tag <= TRUE);
}

function writePart(from: usize, to: usize): usize {
  const tag = load<u8>(from) as i32;
  if (!inline.always(isInteger(tag))) return writeOtherPart(from, to, tag);
  return inline.always(writeIntegerKey(to, integerAt(from, tag)));
}

export function writeOtherPart(from: usize, to: usize, tag: i32): usize {
  if (tag === SHORT_TEXT) return inline.always(writeTextKey(to, from + 2, load<u8>(from, 1)));
  if (tag === TEXT) return writeTextKey(to, from + 5, load<u32>(from, 1));
  if (tag === DOUBLE) return writeNumberKey(to, load<f64>(from, 1));
  if (tag === INT64) return writeBigintKey(to, load<i64>(from, 1));
  if (tag === DATE) {
    store<u8>(to, KEY_DATE);
    return writeNumberKey(to + 1, inline.always(numberAt(from + 1)));
  }
  if (tag === DECIMAL) {
    // A short decimal has the key of its nearest number.
    const power = powerOfTen((load<u8>(from, 10) as i32) - SMALL_NUMBERS);
    return writeNumberKey(to, (load<i64>(from, 2) as f64) / power);
  }
  store<u8>(to, tag <= NULL ? KEY_MISSING : KEY_FALSE + tag - FALSE);
  return to + 1;
}

/** For the values in [from, last). */
export function writeKey(from: usize, last: usize, to: usize): usize {
  while (from < last) {
    const size = inline.always(sizeOf(from));
    if (size === 0) return 0;
    to = inline.always(writePart(from, to));
    from += size;
  }
  return to;
}

/**
 * For one object. `object` says how its shape is written. Without a first byte, the key has no
 * names, and may therefore have missing fields.
 *
 *     [2 bytes of the shape][fields][first byte, or 0][length of the last bytes]
 *     [for each field of the key, its index in the object][the last bytes]
 */
export function writeObjectKey(from: usize, object: usize, to: usize): usize {
  if (load<u16>(from) !== load<u16>(object)) return 0;
  const count = load<u8>(object, 2) as usize;
  const first = load<u8>(object, 3);
  for (let i: usize = 0, at = from + 2; i < count; i++) {
    const size = inline.always(sizeOf(at));
    if (size === 0 || (first !== 0 && (load<u8>(at) as i32) <= NULL)) return 0;
    store<u32>(object + (i << 2), at, FIELDS);
    at += size;
  }
  store<u8>(to, first);
  to += usize(first !== 0);
  for (let i: usize = 0; i < count; i++)
    to = inline.always(
      writePart(load<u32>(object + 4 * (load<u8>(object + i, 5) as usize), FIELDS), to),
    );
  return first === 0 ? to : copyBytes(object + 5 + count, load<u8>(object, 4), to);
}

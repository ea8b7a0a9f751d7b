/**
 * Copies a valid JSON value as `JSON.stringify(JSON.parse(text))` would write it: without white
 * space, and with the shortest numbers. Where more than that would change, it gives up.
 *
 *     room   for each open object: [where the names of the one around it begin][its names' hashes]
 */

import { copyBytes } from "./copy-bytes";
import { decimalIn, longDecimalIn, safeIntegerIn } from "./decimal";
import { writeDecimal } from "./digits";
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  isDigit,
  LETTER_U,
  MINUS,
  OPEN_ARRAY,
  OPEN_OBJECT,
  POINT,
  plainEnd,
  QUOTE,
  scalarEnd,
  skipSpace,
} from "./json-values";

export const ROOM_BYTES: usize = 2048;
const SLASH: u8 = 0x2f;
const SPARE_BYTES: usize = 96;

/** Returns the end of the copy; 0 if it gives up, or if the copy may pass `limit`. */
export function copyJson(from: usize, to: usize, limit: usize, room: usize): usize {
  let depth = 0;
  let names = room;
  let namesEnd = room;
  do {
    from = inline.always(skipSpace(from));
    if (to + SPARE_BYTES > limit || namesEnd === room + ROOM_BYTES) return 0;
    const byte = load<u8>(from);
    if (byte === QUOTE) {
      let end = inline.always(plainEnd(from + 1));
      for (; load<u8>(end) === BACKSLASH; end = plainEnd(end + 2))
        if (load<u8>(end, 1) === LETTER_U || load<u8>(end, 1) === SLASH) return 0;
      const length = end + 1 - from;
      if (to + length + SPARE_BYTES > limit) return 0;
      to = inline.always(copyBytes(from, length, to));
      if (depth > 0 && load<u8>(inline.always(skipSpace(end + 1))) === COLON) {
        // An object has each name once, and the names that are integers first.
        const gap = (8 - min<usize>(8, length)) << 3;
        const hash =
          (load<u64>(from) << gap) * 0x1d8e4e27c47d13 + (load<u64>(end - 7) >> gap) + length;
        if (isDigit(load<u8>(from, 1))) return 0;
        for (let at = names; at < namesEnd; at += 8) if (load<u64>(at) === hash) return 0;
        store<u64>(namesEnd, hash);
        namesEnd += 8;
      }
      from = end + 1;
    } else if (byte === COMMA || byte === COLON) {
      store<u8>(to++, load<u8>(from++));
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      store<u8>(to++, load<u8>(from++));
      store<u32>(namesEnd, names);
      namesEnd += 8;
      names = namesEnd;
      depth++;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      store<u8>(to++, load<u8>(from++));
      namesEnd = names - 8;
      names = load<u32>(namesEnd);
      depth--;
    } else {
      const end = scalarEnd(from);
      if (end === 0) return 0;
      to =
        byte === MINUS || isDigit(byte)
          ? copyNumber(from, end, to)
          : copyBytes(from, end - from, to);
      if (to === 0) return 0;
      from = end;
    }
  } while (depth > 0);
  return to;
}

function copyNumber(from: usize, end: usize, to: usize): usize {
  const sign = u32(load<u8>(from) === MINUS);
  let size = decimalIn(from + sign, end - from - sign, POINT);
  if (Number.isNaN(size)) size = longDecimalIn(from + sign, end - from - sign, POINT, false);
  if (Number.isNaN(size)) size = safeIntegerIn(from + sign, end);
  return writeDecimal(to, sign === 1 ? -size : size);
}

/**
 * Encodes strings as WTF-8: this is UTF-8, except that a lone surrogate is encoded in three bytes
 * like any other code point. So every JavaScript string is decoded unchanged. The bytes sort in the
 * order of the code points.
 */

import type { ByteWriter } from "../../base/bytes/bytes.ts";
import { compiled } from "../../base/compiled.ts";
import { noteFastPath } from "../../base/fast-paths.ts";

/**
 * From this length on, the native encoder is faster. A call costs about 45 ns for any length; the
 * loop below costs 1.2 ns per character of a flat string, and 2 ns of a slice.
 */
const NATIVE_WRITE_CHARS_MIN = 24;

/**
 * From this length on, the bytes are counted first, because reserving three bytes per character
 * would waste much memory.
 */
const EXACT_ROOM_CHARS_MIN = 16 * 1024;

/**
 * Up to this length a string is made by `fromCharCode`, in 10 to 25 ns; a native call costs 60 ns.
 * V8 joins two strings into a flat one if the result has at most 12 characters, and into a rope
 * otherwise.
 */
const SHORT_READ_BYTES_MAX = 12;
/** Up to this length, one call with all characters is faster than a native one. */
const MEDIUM_READ_BYTES_MAX = 40;
/** A length gets its own function after this many texts, which pay for compiling it. */
const NATIVE_READS_MAX = 20_000;

/** The character that a decoder writes for invalid bytes. */
const REPLACEMENT = "\u{fffd}";
const REPLACEMENT_BYTES = Buffer.from(REPLACEMENT);
/** The first of the three bytes of a surrogate, and also of the characters U+D000 to U+D7FF. */
const SURROGATE_LEAD = 0xed;

/** Appends `text`. */
export function writeWtf8(writer: ByteWriter, text: string): void {
  const length = text.length;
  writer.reserve(length < EXACT_ROOM_CHARS_MIN ? length * 3 : Buffer.byteLength(text));
  const target = writer.bytes;
  let position = writer.position;
  if (length >= NATIVE_WRITE_CHARS_MIN && text.isWellFormed()) {
    writer.position = position + target.write(text, position, "utf8");
    return;
  }
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) {
      writer.position = position;
      writeFrom(writer, text, i);
      return;
    }
    target[position++] = unit;
  }
  writer.position = position;
}

/** Appends text[from...], for which space is already reserved. */
function writeFrom(writer: ByteWriter, text: string, from: number): void {
  const length = text.length;
  const target = writer.bytes;
  let position = writer.position;
  for (let i = from; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      target[position++] = unit;
    } else if (unit < 0x800) {
      target[position++] = 0xc0 | (unit >> 6);
      target[position++] = 0x80 | (unit & 0x3f);
    } else {
      // At the end of the text, charCodeAt returns NaN, which is not a low surrogate.
      const low = (unit & 0xfc00) === 0xd800 ? text.charCodeAt(i + 1) : 0;
      if ((low & 0xfc00) === 0xdc00) {
        const point = 0x10000 + ((unit & 0x3ff) << 10) + (low & 0x3ff);
        target[position++] = 0xf0 | (point >> 18);
        target[position++] = 0x80 | ((point >> 12) & 0x3f);
        target[position++] = 0x80 | ((point >> 6) & 0x3f);
        target[position++] = 0x80 | (point & 0x3f);
        i++;
      } else {
        target[position++] = 0xe0 | (unit >> 12);
        target[position++] = 0x80 | ((unit >> 6) & 0x3f);
        target[position++] = 0x80 | (unit & 0x3f);
      }
    }
  }
  writer.position = position;
}

/**
 * The text of bytes[start, end). Invalid bytes, which only a `ByteView` can have, become U+FFFD.
 */
export function readWtf8(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length <= SHORT_READ_BYTES_MAX) {
    let bits = 0;
    for (let i = start; i < end; i++) bits |= bytes[i]!;
    if (bits < 0x80) return readAscii(bytes, start, end);
  }
  const ascii = length > SHORT_READ_BYTES_MAX ? mediumAscii(bytes, start, length) : undefined;
  if (ascii !== undefined) return ascii;
  const isUsual =
    length <= SHORT_READ_BYTES_MAX || (length <= MEDIUM_READ_BYTES_MAX && mediumReaders[length]);
  return (isUsual && shortText(bytes, start, end)) || readNatively(bytes, start, end);
}

function readNatively(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString("utf8", start, end);
  return text.includes(REPLACEMENT) ? readSurrogates(bytes, start, end) : text;
}

/** The text of bytes[start, end), which are ASCII. */
export function readAscii(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length <= 8) return shortAscii(bytes, start, length);
  if (length > SHORT_READ_BYTES_MAX)
    return mediumAscii(bytes, start, length) ?? bytes.toString("latin1", start, end);
  return shortAscii(bytes, start, 8) + shortAscii(bytes, start + 8, length - 8);
}

/**
 * Below, at or above 0, as the text with these bytes sorts against a string. NaN if ASCII does not
 * decide that, or if the length is negative.
 */
export function compareAscii(
  bytes: Uint8Array,
  start: number,
  length: number,
  text: string,
): number {
  for (let i = 0; i < length && i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) return Number.NaN;
    if (bytes[start + i] !== unit) return bytes[start + i]! - unit;
  }
  return length < 0 ? Number.NaN : length - text.length;
}

const fromUnits = String.fromCharCode;

/** The text of up to 8 ASCII bytes. Each length has its own call, which V8 turns into one store. */
function shortAscii(b: Buffer, i: number, length: number): string {
  switch (length) {
    case 0:
      return "";
    case 1:
      return fromUnits(b[i]!);
    case 2:
      return fromUnits(b[i]!, b[i + 1]!);
    case 3:
      return fromUnits(b[i]!, b[i + 1]!, b[i + 2]!);
    case 4:
      return fromUnits(b[i]!, b[i + 1]!, b[i + 2]!, b[i + 3]!);
    case 5:
      return fromUnits(b[i]!, b[i + 1]!, b[i + 2]!, b[i + 3]!, b[i + 4]!);
    case 6:
      return fromUnits(b[i]!, b[i + 1]!, b[i + 2]!, b[i + 3]!, b[i + 4]!, b[i + 5]!);
    case 7:
      return fromUnits(b[i]!, b[i + 1]!, b[i + 2]!, b[i + 3]!, b[i + 4]!, b[i + 5]!, b[i + 6]!);
    default:
      return fromUnits(
        b[i]!,
        b[i + 1]!,
        b[i + 2]!,
        b[i + 3]!,
        b[i + 4]!,
        b[i + 5]!,
        b[i + 6]!,
        b[i + 7]!,
      );
  }
}

type ReadAscii = (bytes: Buffer, start: number) => string | undefined;

/** By the length of the text. */
const mediumReads = new Int32Array(MEDIUM_READ_BYTES_MAX + 1);
const mediumReaders = new Array<ReadAscii | undefined>(MEDIUM_READ_BYTES_MAX + 1).fill(undefined);

/** As `shortAscii`, with generated calls. Undefined for a rare length, or beyond ASCII. */
function mediumAscii(bytes: Buffer, start: number, length: number): string | undefined {
  if (length > MEDIUM_READ_BYTES_MAX) return undefined;
  const read = mediumReaders[length];
  if (read !== undefined) return read(bytes, start);
  if (++mediumReads[length]! === NATIVE_READS_MAX) mediumReaders[length] = asciiReader(length);
  return undefined;
}

function asciiReader(length: number): ReadAscii | undefined {
  noteFastPath("medium texts", length);
  const units = Array.from({ length }, (_, at) => `u${at}`);
  const code = `return (bytes, at) => {
    const ${units.map((unit, at) => `${unit} = bytes[at + ${at}]`)};
    return (${units.join(" | ")}) < 0x80 ? fromUnits(${units}) : undefined;
  };`;
  return compiled<(make: typeof fromUnits) => ReadAscii>(["fromUnits"], code)?.(fromUnits);
}

const decodedUnits = new Uint16Array(MEDIUM_READ_BYTES_MAX);
/** By their length. */
const unitLists: number[][] = [];

/** In a third of a native call's time. Undefined if a character is invalid, or has four bytes. */
function shortText(bytes: Buffer, start: number, end: number): string | undefined {
  let count = 0;
  for (let at = start; at < end;) {
    let unit = bytes[at++]!;
    if (unit >= 0x80) {
      const isLong = unit >= 0xe0;
      if (unit < 0xc2 || unit >= 0xf0) return undefined;
      unit &= isLong ? 0x0f : 0x1f;
      for (let left = isLong ? 2 : 1; left > 0; left--) {
        if (at === end || bytes[at]! >> 6 !== 2) return undefined;
        unit = (unit << 6) | (bytes[at++]! & 0x3f);
      }
      if (isLong && unit < 0x800) return undefined;
    }
    decodedUnits[count++] = unit;
  }
  while (unitLists.length <= count) unitLists.push(Array.from(unitLists, () => 0));
  const units = unitLists[count]!;
  for (let i = 0; i < count; i++) units[i] = decodedUnits[i]!;
  return fromUnits(...units);
}

/** Decodes text with lone surrogates: the bytes between them are plain UTF-8. */
function readSurrogates(bytes: Buffer, start: number, end: number): string {
  let text = "";
  let from = start;
  let at = nextSurrogate(bytes, start, end);
  while (at < end) {
    text += bytes.toString("utf8", from, at);
    text += fromUnits(0xd000 | ((bytes[at + 1]! & 0x3f) << 6) | (bytes[at + 2]! & 0x3f));
    from = at + 3;
    at = nextSurrogate(bytes, from, end);
  }
  return text + bytes.toString("utf8", from, end);
}

/** Appends bytes[start, end) to a text output, with U+FFFD for each lone surrogate. */
export function writeWtf8AsUtf8(
  writer: ByteWriter,
  bytes: Buffer,
  start: number,
  end: number,
): void {
  const copied = writer.position;
  writer.writeBytes(bytes, start, end);
  const copiedEnd = writer.position;
  // `indexOf` searches the whole buffer, so the byte is written after the text to end the search
  // there. For a line of 100 bytes this takes 15 ns; a loop takes 100 ns, and a search in a new
  // view of the line 40 ns.
  writer.writeByte(SURROGATE_LEAD);
  const found = writer.bytes.indexOf(SURROGATE_LEAD, copied);
  writer.position = copiedEnd;
  if (found < copiedEnd) replaceSurrogates(writer.bytes, found, copiedEnd);
}

/** Replaces surrogates by U+FFFD in place, because both have three bytes. */
function replaceSurrogates(bytes: Buffer, start: number, end: number): void {
  let at = nextSurrogate(bytes, start, end);
  while (at < end) {
    REPLACEMENT_BYTES.copy(bytes, at);
    at = nextSurrogate(bytes, at + 3, end);
  }
}

/** The start of the next surrogate's three bytes; `end` if there is none. */
function nextSurrogate(bytes: Buffer, start: number, end: number): number {
  for (let i = start; i < end - 2; i++) {
    // This byte is always the first of a character, so the bytes before it are complete.
    if (bytes[i] !== SURROGATE_LEAD) continue;
    if ((bytes[i + 1]! & 0xe0) === 0xa0 && (bytes[i + 2]! & 0xc0) === 0x80) return i;
  }
  return end;
}

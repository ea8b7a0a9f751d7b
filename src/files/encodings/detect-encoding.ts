/**
 * Detects a file's text encoding from its first bytes.
 *
 * What always holds: an encoding is named only if the bytes show it. If several encodings give
 * different texts that all look right, only `likely` is set, for use in messages.
 *
 * To decode the text, take `TextDecoder` from `web-encodings.ts`. Node's own differs from the
 * standard in most single-byte and double-byte encodings, windows-1252 among them.
 */

import { isAscii, isUtf8 } from "node:buffer";
import { certain, type DetectedEncoding } from "./detected-encoding.ts";

/**
 * Byte order marks in hexadecimal. The mark of UTF-32LE begins with that of UTF-16LE, so it comes
 * first.
 */
const MARKS: readonly (readonly [mark: string, encoding: string])[] = [
  ["efbbbf", "utf-8"],
  ["fffe0000", "utf-32le"],
  ["0000feff", "utf-32be"],
  ["fffe", "utf-16le"],
  ["feff", "utf-16be"],
];

/** Characters that appear in UTF-16 only if the byte order is wrong, or the data is not text. */
const NO_TEXT = /(?![\s\x85])\p{Cc}|(?![\u{10000}-\u{10FFFF}])[\p{Cn}\p{Cs}]/gu;
/** A text may have one such character for each of this many characters. */
const CHARS_PER_NO_TEXT = 1000;
/** A shorter text may have no such character at all. */
const CHARS_MIN = 8;
/** Many programs write this character before colours in their logs, so it may be in a text. */
const ESCAPE = "\x1B";
const ASCII = /[\t\n\r -~]/g;
/**
 * Those of Hive and of ASCII. They are also halves of letters in UTF-16, so they count only between
 * line ends of one byte.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the separators
const SEPARATORS = /[\x00-\x03\x1C-\x1F]/g;

/**
 * Detects the encoding from the head of a file, which may end within a character. It returns a
 * promise for text that is neither UTF-8 nor UTF-16, because only that needs a language model.
 *
 * UTF-32 is named although no `TextDecoder` knows it.
 */
export function detectEncoding(head: Buffer): DetectedEncoding | Promise<DetectedEncoding> {
  const unicode = detectUnicode(head);
  if (unicode !== undefined) return unicode;
  return import("./guess-encoding.ts").then(({ guessEncoding }) => guessEncoding(head));
}

/** Like `detectEncoding`, but undefined for text that is neither UTF-8 nor UTF-16. */
export function detectUnicode(head: Buffer): DetectedEncoding | undefined {
  const start = head.toString("hex", 0, 4);
  const marked = MARKS.find(([mark]) => start.startsWith(mark));
  if (marked !== undefined) return certain(marked[1], marked[0].length / 2);
  const utf16 = utf16WithoutMark(head);
  if (utf16 !== undefined) return certain(utf16);
  if (isAscii(head)) return { ...certain("utf-8"), isAscii: true };
  return isUtf8(withoutCutCharacter(head)) ? certain("utf-8") : undefined;
}

/** The encoding of a file whose head shows that it is UTF-16, with a byte order mark or without. */
export function detectUtf16(head: Buffer): "utf-16le" | "utf-16be" | undefined {
  const start = head.toString("hex", 0, 4);
  const mark = MARKS.find(([bytes]) => start.startsWith(bytes))?.[1];
  if (mark === "utf-16le" || mark === "utf-16be") return mark;
  return mark === undefined ? utf16WithoutMark(head) : undefined;
}

/**
 * The encoding of UTF-16 without a byte order mark: `"utf-16le"`, `"utf-16be"`, or undefined for
 * other text. In UTF-16, line ends, spaces and digits have a zero byte.
 */
function utf16WithoutMark(head: Buffer): "utf-16le" | "utf-16be" | undefined {
  // If a log is emptied while a program writes to it, the file then begins with zeros.
  if (!head.includes(0) || (head[0] === 0 && head[1] === 0)) return undefined;
  const little = head.subarray(0, head.length - (head.length % 2));
  const texts = {
    "utf-16le": utf16Text(little),
    "utf-16be": utf16Text(Buffer.from(little).swap16()),
  };
  const counts = {
    "utf-16le": asciiCount(texts["utf-16le"]),
    "utf-16be": asciiCount(texts["utf-16be"]),
  };
  const encoding = counts["utf-16le"] >= counts["utf-16be"] ? "utf-16le" : "utf-16be";
  if (counts[encoding] === 0) return undefined;
  // Zeros may also separate texts in UTF-8. If a file can be read in both ways, it is UTF-16 only
  // if all its characters are ASCII in UTF-16.
  const utf8 = withoutCutCharacter(head);
  const hasShortEnds = lineEnds(head.toString("latin1")) > 2 * lineEnds(texts[encoding]!);
  const separators = hasShortEnds ? SEPARATORS : "\0";
  const isSeparated = isUtf8(utf8) && looksLikeText(utf8.toString().replaceAll(separators, ""));
  return isSeparated && counts[encoding] < texts[encoding]!.length ? undefined : encoding;
}

/** The text of bytes in UTF-16LE, if it looks like text. */
function utf16Text(bytes: Buffer): string | undefined {
  const text = bytes.toString("utf16le").replace(/[\uD800-\uDBFF]$/, "");
  return text !== "" && looksLikeText(text) ? text : undefined;
}

function looksLikeText(text: string): boolean {
  const found = text.replaceAll(ESCAPE, "").match(NO_TEXT)?.length ?? 0;
  return found <= (text.length < CHARS_MIN ? 0 : Math.ceil(text.length / CHARS_PER_NO_TEXT));
}

function lineEnds(text: string): number {
  return text.split("\n").length - 1;
}

function asciiCount(text: string | undefined): number {
  return text?.match(ASCII)?.length ?? 0;
}

/** The bytes without the last character, if the head ends within it. */
function withoutCutCharacter(head: Buffer): Buffer {
  for (let length = 1; length <= 3 && length <= head.length; length++) {
    const byte = head[head.length - length]!;
    if (byte >= 0xc0) {
      const size = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
      return size > length ? head.subarray(0, head.length - length) : head;
    }
    if (byte < 0x80) return head;
  }
  return head;
}

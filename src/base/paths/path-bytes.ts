/**
 * Paths that are not UTF-8, such as those of files from old archives. A string cannot represent
 * their bytes directly, so such a path is written in one of two forms. A path in UTF-8 is an
 * ordinary string in both forms:
 *
 * - during the search for files, each byte that is not UTF-8 is a lone surrogate (U+DCE9 for 0xE9,
 *   as in Python), so that such a name can be matched, joined and sorted like any other;
 * - the path of an input file is a `file:` URL, `file:///logs/caf%E9.txt`: it can be sent in any
 *   message, users can read it and name it as an input, and it is never equal to an absolute path.
 */

import { isUtf8 } from "node:buffer";
import { fileURLToPath } from "node:url";

const FILE_URL = "file:///";
const BYTE_FIRST = 0xdc00;
/**
 * Lone surrogates, which represent bytes that are not UTF-8. With the flag "u", pairs do not match.
 */
const BYTES = /[\udc80-\udcff]/gu;
const REPLACEMENT = "\ufffd";

/** Whether a path is written as a `file:` URL. */
export function isFileUrl(path: string): boolean {
  return path.startsWith(FILE_URL);
}

/** Converts a `file:` URL to the form with lone surrogates, which can be joined and matched. */
export function pathText(path: string): string {
  if (!isFileUrl(path)) return path;
  return process.platform === "win32" ? fileURLToPath(path) : textOfBytes(bytesOfUrl(path));
}

/** The path for system calls: the string itself, or its bytes if it is not UTF-8. */
export function systemPath(path: string): string | Buffer {
  if (isFileUrl(path)) return bytesOfUrl(path);
  return path.search(BYTES) === -1 ? path : bytesOfText(path);
}

/** Converts an absolute path that is not UTF-8 to a `file:` URL, which can be sent and shown. */
export function portablePath(path: string): string {
  return path.search(BYTES) === -1 ? path : `file://${portableName(path)}`;
}

/** Percent-encodes a relative path that is not UTF-8: `caf%E9.txt`. */
export function portableName(name: string): string {
  if (name.search(BYTES) === -1) return name;
  return name.replace(/%|[\udc80-\udcff]/gu, (unit) => {
    const byte = unit === "%" ? 0x25 : unit.charCodeAt(0) - BYTE_FIRST;
    return `%${byte.toString(16).toUpperCase()}`;
  });
}

/** The path itself if it is UTF-8; otherwise its nearest parent folder whose path is UTF-8. */
export function pathInText(path: string): string {
  const text = pathText(path);
  const at = text.search(BYTES);
  return at === -1 ? text : text.slice(0, text.lastIndexOf("/", at)) || "/";
}

/** Whether Node may have replaced bytes by U+FFFD, so that the path must be read again as bytes. */
export function mayHaveLostBytes(path: string): boolean {
  return path.includes(REPLACEMENT);
}

/** Converts the bytes of a path to a string, with lone surrogates for bytes that are not UTF-8. */
export function textOfBytes(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const length = sequenceLength(bytes[at]!);
    const sequence = bytes.subarray(at, at + length);
    const isWhole = sequence.length === length && isUtf8(sequence);
    text += isWhole ? sequence.toString() : String.fromCharCode(BYTE_FIRST + bytes[at]!);
    at += isWhole ? length : 1;
  }
  return text;
}

/** The number of bytes of a character, according to its first byte. */
function sequenceLength(first: number): number {
  if (first < 0xc0) return 1;
  if (first < 0xe0) return 2;
  return first < 0xf0 ? 3 : 4;
}

function bytesOfText(text: string): Buffer {
  const pieces: Buffer[] = [];
  let end = 0;
  for (const { index, 0: unit } of text.matchAll(BYTES)) {
    pieces.push(Buffer.from(text.slice(end, index)));
    pieces.push(Buffer.of(unit.charCodeAt(0) - BYTE_FIRST));
    end = index + 1;
  }
  return Buffer.concat([...pieces, Buffer.from(text.slice(end))]);
}

function bytesOfUrl(url: string): Buffer {
  const pieces = url.slice(FILE_URL.length - 1).split(/%([0-9A-Fa-f]{2})/);
  return Buffer.concat(
    pieces.map((piece, index) => Buffer.from(piece, index % 2 === 0 ? "utf8" : "hex")),
  );
}

/**
 * Writes the usual cells of a CSV straight into bytes, which is several times as fast as joining
 * texts. The bytes are those of `csv-cell.ts`.
 */

import type { ByteWriter } from "../../../base/bytes/bytes.ts";

const [BLANK, QUOTE] = [0x20, 0x22];
/** For a longer text, a regular expression and a native copy are faster than a loop. */
const TEXT_CHARS_MAX = 40;

/** Appends a short text of ASCII that needs no quotes. False, and nothing written, for others. */
export function writePlainText(line: ByteWriter, text: string, separator: number): boolean {
  const { length } = text;
  if (length === 0 || length > TEXT_CHARS_MAX) return false;
  line.reserve(length);
  const { bytes, position } = line;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < BLANK || unit > 0x7e || unit === QUOTE || unit === separator) return false;
    bytes[position + i] = unit;
  }
  if (bytes[position] === BLANK || bytes[position + length - 1] === BLANK) return false;
  line.position = position + length;
  return true;
}

/** Appends one line of JSON, which is never empty and has no white space at its ends. */
export function writeJsonCell(line: ByteWriter, json: ByteWriter, separator: number): void {
  const [{ bytes: from }, length] = [json, json.position];
  line.reserve(2 * length + 2);
  const { bytes } = line;
  let at = line.position;
  let isQuoted = false;
  bytes[at++] = QUOTE;
  for (let i = 0; i < length; i++) {
    const byte = from[i]!;
    bytes[at++] = byte;
    if (byte === QUOTE) bytes[at++] = QUOTE;
    isQuoted ||= byte === QUOTE || byte === separator;
  }
  bytes[at] = QUOTE;
  if (isQuoted) line.position = at + 1;
  else line.writeBytes(from, 0, length);
}

/**
 * The code units of a JSON document: bytes in UTF-8, pairs of bytes in UTF-16. JSON begins with an
 * ASCII character, so a zero among the first two bytes shows that the document is in UTF-16 (RFC
 * 4627, section 3).
 */

import type { RecordLines } from "./record-lines.ts";

/** Stands for every unit that is not ASCII. Such a unit is never part of the JSON structure. */
const OTHER = 0x80;

export interface Units {
  /** The bytes of a unit. */
  readonly bytes: 1 | 2;
  /** The text of these bytes. */
  decode(bytes: Buffer): string;
  /**
   * Rewrites bytes[0, end) as NDJSON in place, as `RecordLines` describes. `offset` is the position
   * of `bytes[0]` in the file.
   */
  rewrite(records: RecordLines, bytes: Buffer, end: number, offset: number): void;
}

/** Detects the code units from a file's first bytes. */
export function unitsOf(head: Buffer): Units {
  if (head[0] === 0xff && head[1] === 0xfe) return new Utf16("little");
  if (head[0] === 0xfe && head[1] === 0xff) return new Utf16("big");
  if (head[0] !== 0 && head[1] === 0) return new Utf16("little");
  return head[0] === 0 && head[1] !== 0 ? new Utf16("big") : UTF_8;
}

const UTF_8: Units = {
  bytes: 1,
  decode: (bytes) => bytes.toString("utf8"),
  rewrite(records, bytes, end, offset) {
    const isMark = offset === 0 && bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
    const start = isMark ? 3 : 0;
    records.rewrite(bytes, start, end, offset + start);
  },
};

class Utf16 implements Units {
  readonly bytes = 2;
  /** Which byte of a pair is the low one. An ASCII character is in the low byte; the other is 0. */
  readonly #low: 0 | 1;
  #ascii = Buffer.alloc(0);

  constructor(order: "little" | "big") {
    this.#low = order === "little" ? 0 : 1;
  }

  decode(bytes: Buffer): string {
    const whole = Buffer.from(bytes.subarray(0, bytes.length & ~1));
    return (this.#low === 0 ? whole : whole.swap16()).toString("utf16le");
  }

  rewrite(records: RecordLines, bytes: Buffer, end: number, offset: number): void {
    const low = this.#low;
    const hasMark = offset === 0 && bytes[low] === 0xff && bytes[1 - low] === 0xfe;
    const first = hasMark ? 1 : 0;
    const count = end >> 1;
    if (this.#ascii.length < count) this.#ascii = Buffer.alloc(count);
    const ascii = this.#ascii;
    for (let unit = first; unit < count; unit++) {
      const byte = bytes[2 * unit + low]!;
      ascii[unit] = bytes[2 * unit + 1 - low] === 0 && byte < OTHER ? byte : OTHER;
    }
    records.rewrite(ascii, first, count, offset + 2 * first);
    for (let unit = first; unit < count; unit++) {
      const byte = ascii[unit]!;
      if (byte === OTHER) continue;
      bytes[2 * unit + low] = byte;
      bytes[2 * unit + 1 - low] = 0;
    }
  }
}

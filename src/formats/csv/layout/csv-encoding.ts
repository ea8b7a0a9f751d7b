/**
 * The encoding of a CSV file, and how its cells become text.
 */

import { isUtf8 } from "node:buffer";
import type { InputFile } from "../../../api/input.ts";
import { detectEncoding } from "../../../files/encodings/detect-encoding.ts";
import { otherEncoding } from "../../../files/encodings/encoding-mismatch.ts";
import { utf16Advice } from "../../../files/encodings/utf16-advice.ts";
import { notText } from "../../../files/input-error.ts";
import type { DecodeCell } from "../cells/cell-text.ts";
import { unreadableCsv } from "../unreadable-csv.ts";

/** A byte order mark in UTF-8. */
const MARK = Buffer.from("\uFEFF");

export interface CsvEncoding {
  /** Its name in the WHATWG standard. */
  readonly name: string;
  /** Whether the file is converted from this encoding to UTF-8 while it is read. */
  readonly isConverted: boolean;
  /** The detected encoding, if the job has named a different one. */
  readonly other?: string | undefined;
  /** Whether UTF-8 is only assumed, because the head is ASCII: see `rows/late-encoding.ts`. */
  readonly isAssumed?: boolean;
  /** The length of the byte order mark. */
  readonly markBytes: number;
  readonly decode: DecodeCell;
  /** Like `decode`, but gives U+FFFD for bytes that are invalid in this encoding. */
  readonly decodeAny: DecodeCell;
}

/**
 * Returns the encoding that the job names, or else detects it from the file's first bytes. If
 * `head` was converted to UTF-8, `converted` is the original encoding.
 */
export async function csvEncoding(
  file: InputFile,
  head: Buffer,
  named: string | undefined,
  converted: string | undefined,
): Promise<CsvEncoding> {
  if (converted !== undefined) {
    const markBytes = head.subarray(0, MARK.length).equals(MARK) ? MARK.length : 0;
    return { ...(await encodingNamed("utf-8", markBytes)), name: converted, isConverted: true };
  }
  const detected = await detectEncoding(head);
  const { encoding, likely, markBytes } = detected;
  const format = utf16Advice(head);
  if (format !== undefined) throw notText(file, format);
  if (named !== undefined) {
    const other = await otherEncoding(head, named, detected);
    return { ...(await encodingNamed(named, named === encoding ? markBytes : 0)), other };
  }
  if (detected.isAscii) return { ...(await encodingNamed("utf-8", 0)), isAssumed: true };
  if (encoding !== undefined) return orUtf8(await encodingNamed(encoding, markBytes));
  const example = likely ?? "windows-1252";
  throw unreadableCsv(
    file,
    `it is not UTF-8, and its first ${head.length} bytes do not show what it is`,
    `Name its encoding, ${likely === undefined ? "such as" : "perhaps"} csv({ encoding: "${example}" }).`,
  );
}

/** The encoding that text after an ASCII head shows; undefined if it is UTF-8, or unclear. */
export async function encodingAfterAscii(sample: Buffer): Promise<CsvEncoding | undefined> {
  const { encoding } = await detectEncoding(sample);
  if (encoding === undefined || encoding.startsWith("utf-")) return undefined;
  // The sample may be one stray row of a UTF-8 file, so a cell that is valid in both is refused.
  return orUtf8(await encodingNamed(encoding, 0), () => {
    throw new TypeError(`The bytes may be UTF-8 or ${encoding}.`);
  });
}

/**
 * Lets a guessed encoding of single bytes give way for a cell that is clearly UTF-8, as in files
 * that were joined. A few letters may be valid UTF-8 by chance, but hardly three characters, or a
 * character that begins with Â, Ã or â in windows-1252.
 */
function orUtf8(encoding: CsvEncoding, decodeAmbiguous = encoding.decode): CsvEncoding {
  const { name, decode } = encoding;
  if (!/^(?:windows-125|iso-8859|koi8)/.test(name)) return encoding;
  const isWestern = name === "windows-1252";
  const isClear = (bytes: Buffer): boolean => {
    const leads = bytes.filter((byte) => byte >= 0xc0);
    return leads.length >= 3 || (isWestern && leads.some((byte) => byte <= 0xc3 || byte === 0xe2));
  };
  return {
    ...encoding,
    decode: (bytes) => {
      if (!isUtf8(bytes)) return decode(bytes);
      return isClear(bytes) ? bytes.toString() : decodeAmbiguous(bytes);
    },
  };
}

async function encodingNamed(name: string, markBytes: number): Promise<CsvEncoding> {
  if (name === "utf-8") {
    return { name, isConverted: false, markBytes, decode: decodeUtf8, decodeAny };
  }
  const { TextDecoder } = await import("../../../files/encodings/web-encodings.ts");
  const strict = new TextDecoder(name, { fatal: true });
  const lenient = new TextDecoder(name);
  return {
    name,
    isConverted: false,
    markBytes,
    decode: (bytes) => strict.decode(bytes),
    decodeAny: (bytes) => lenient.decode(bytes),
  };
}

function decodeUtf8(bytes: Buffer): string {
  if (!isUtf8(bytes)) throw new TypeError("The bytes are not UTF-8.");
  return bytes.toString("utf8");
}

function decodeAny(bytes: Buffer): string {
  return bytes.toString("utf8");
}

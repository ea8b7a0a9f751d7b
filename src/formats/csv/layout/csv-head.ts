/**
 * The head of a CSV file: its first 64 KiB, or more if these do not hold a few rows, as with
 * thousands of columns or pages of comments. Its length depends only on the file.
 */

import { headAsUtf8, streamedEncoding } from "../../../files/encodings/utf8-source.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";

const ROWS_MIN = 3;

interface HeadSettings {
  readonly encoding: string | undefined;
  readonly grammar: { readonly rowBytesMax: number };
}

export interface CsvHead {
  readonly bytes: Buffer;
  /** Whether the file has no more bytes. */
  readonly isWhole: boolean;
  /** The encoding of the file, if the bytes were converted to UTF-8. */
  readonly converted: string | undefined;
}

/** Gives at least so many of the first bytes of a file, or all of them. */
export type ReadStart = (bytes: number) => Buffer | Promise<Buffer>;

/** `read` gives the bytes after their conversion. */
export async function csvHead(
  read: ReadStart,
  { grammar }: HeadSettings,
  converted?: string,
): Promise<CsvHead> {
  for (let length = HEAD_BYTES; ; length = Math.min(4 * length, grammar.rowBytesMax)) {
    const bytes = (await read(length)).subarray(0, length);
    const isWhole = bytes.length < length;
    if (isWhole || length >= grammar.rowBytesMax || hasRows(bytes)) {
      return { bytes, isWhole, converted };
    }
  }
}

/** The head of a file that is not open. `read` gives its bytes before any conversion. */
export async function unconvertedHead(read: ReadStart, settings: HeadSettings): Promise<CsvHead> {
  const converted = streamedEncoding(settings.encoding, await read(HEAD_BYTES));
  if (converted === undefined) return await csvHead(read, settings);
  // A character of UTF-16 has at most twice as many bytes as in UTF-8.
  const readConverted = async (bytes: number) => headAsUtf8(await read(2 * bytes), converted);
  return await csvHead(readConverted, settings, converted);
}

function hasRows(bytes: Buffer): boolean {
  const starts = bytes.toString("latin1").matchAll(/[\r\n][^\r\n#]/g);
  let rows = 0;
  while (rows < ROWS_MIN && starts.next().done !== true) rows++;
  return rows === ROWS_MIN;
}

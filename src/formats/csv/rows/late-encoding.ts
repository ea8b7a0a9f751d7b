/**
 * Detects the encoding of a file whose head is all ASCII, from the text at its first other byte.
 * A reader at the start of the file meets that byte on its way. Any other reader searches the file
 * for it, but only when its own rows are not ASCII.
 *
 * What always holds: all readers judge the same sample, so the result does not depend on splits.
 */

import { isAscii } from "node:buffer";
import { contentKey, type InputFile, isRemote } from "../../../api/input.ts";
import { BlockReader } from "../../../files/read/block-reader.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";
import { CR, LF } from "../csv-grammar.ts";
import { type CsvEncoding, encodingAfterAscii } from "../layout/csv-encoding.ts";

/** The sample includes up to this much of the line before the first non-ASCII byte. */
const CONTEXT_BYTES = 256;
const SEARCH_BLOCK_BYTES = 4 * HEAD_BYTES;

/** A file that is ASCII for so long counts as UTF-8, because each slot may repeat the search. */
function searchBytesMax(file: InputFile): number {
  if (file.compression !== "none") return Number.POSITIVE_INFINITY;
  return (isRemote(file) ? 64 : 1024) * 1024 ** 2;
}

/** Watches an open segment for its first non-ASCII byte. */
export class LateEncoding {
  readonly #bytes: BlockReader;
  /** The file offset up to which the segment is known to be ASCII. */
  #asciiUntil: number;

  constructor(bytes: BlockReader) {
    this.#bytes = bytes;
    this.#asciiUntil = bytes.offset;
  }

  /** The index of the first non-ASCII byte in the block, if there is one. */
  find(): number | undefined {
    const { buffer, start, end, offset } = this.#bytes;
    let at = start + this.#asciiUntil - offset;
    if (isAscii(buffer.subarray(at, end))) at = end;
    while (at < end && buffer[at]! < 0x80) at++;
    this.#asciiUntil = offset + at - start;
    return at < end ? at : undefined;
  }

  /** Call it when `find` has found a byte. Undefined if the file is to be read as UTF-8. */
  async detect(reading: Reading): Promise<CsvEncoding | undefined> {
    const bytes = this.#bytes;
    const { file, start } = bytes.segment!;
    if (start > 0) return await searchEncoding(file, reading);
    if (this.#asciiUntil >= searchBytesMax(file)) return undefined;
    const at = this.#asciiUntil - bytes.offset;
    const unread = await bytes.peek(at + HEAD_BYTES);
    const lineStart = 1 + Math.max(unread.lastIndexOf(LF, at), unread.lastIndexOf(CR, at));
    const sample = unread.subarray(Math.max(lineStart, at - CONTEXT_BYTES));
    return await encodingAfterAscii(Buffer.from(sample));
  }
}

/** Caches the last search, because a thread reads several splits of the same file. */
let last: { key: string; reading: Reading; encoding: CsvEncoding | undefined } | undefined;

/** Reads an uncompressed file from its start until it shows its encoding. */
export async function searchEncoding(
  file: InputFile,
  reading: Reading,
): Promise<CsvEncoding | undefined> {
  const key = contentKey(file);
  if (last?.key === key && last.reading === reading) return last.encoding;
  const end = Math.min(file.sizeBytes, searchBytesMax(file));
  const split = { index: 0, segments: [{ file, start: 0, end }], sizeBytes: end };
  const bytes = new BlockReader(split, reading, SEARCH_BLOCK_BYTES, 2 * SEARCH_BLOCK_BYTES);
  try {
    bytes.openNext(0);
    const late = new LateEncoding(bytes);
    while (late.find() === undefined && !bytes.atFileEnd && bytes.offset < end) {
      bytes.start = Math.max(bytes.start, bytes.end - CONTEXT_BYTES);
      await bytes.more();
    }
    const encoding = late.find() === undefined ? undefined : await late.detect(reading);
    last = { key, reading, encoding };
    return encoding;
  } finally {
    bytes.close();
  }
}

/**
 * Opens the next segment of a split (a byte range of one file). It detects the file's layout, and
 * finds the rows that belong to the segment.
 */

import type { InputFile, Segment } from "../../../api/input.ts";
import { streamedEncoding, Utf8Source } from "../../../files/encodings/utf8-source.ts";
import type { BlockReader } from "../../../files/read/block-reader.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { HEAD_BYTES, readHead, readHeadOf } from "../../../files/read/file-head.ts";
import { type CsvHead, csvHead } from "../layout/csv-head.ts";
import { type CsvLayout, type CsvSettings, detectLayout } from "../layout/csv-layout.ts";
import { firstLayout, layoutKey } from "../layout/first-file.ts";
import { findRowStart } from "./find-row-start.ts";

/** A segment that is open at its first row. */
export interface OpenedSegment {
  readonly layout: CsvLayout;
  /** The offset of its first row. */
  readonly first: number;
  /** The offset of the first row after the segment. */
  readonly limit: number;
}

/** Undefined if the segment has no rows, or if the reader was closed meanwhile. */
export async function openSegment(
  segment: Segment,
  bytes: BlockReader,
  settings: CsvSettings,
  reading: Reading,
  firstFile: InputFile | undefined,
): Promise<OpenedSegment | undefined> {
  const { file, start, end } = segment;
  if (start === 0) {
    const converted = await openFile(bytes, settings.encoding);
    const head = await csvHead((length) => bytes.peek(length), settings, converted);
    if (bytes.segment !== segment) return undefined;
    const layout = await layoutOf(file, () => head, settings, firstFile);
    const isWhole =
      converted !== undefined || end === file.sizeBytes || file.compression !== "none";
    const limit = isWhole ? Number.POSITIVE_INFINITY : await rowAt(end, layout);
    if (bytes.segment !== segment) return undefined;
    bytes.start += layout.start;
    return { layout, first: layout.start, limit };
  }
  const head = await readHead(file, reading);
  // If a file has to be converted, its first segment reads all of it.
  const isEmpty = streamedEncoding(settings.encoding, head) !== undefined;
  const read = (length: number) => (length > HEAD_BYTES ? readStart(file, length, reading) : head);
  const layout = isEmpty
    ? undefined
    : await layoutOf(file, () => csvHead(read, settings), settings, firstFile);
  const [first, limit] = await Promise.all([
    layout === undefined ? 0 : rowAt(start, layout),
    layout === undefined || end === file.sizeBytes ? file.sizeBytes : rowAt(end, layout),
  ]);
  if (bytes.nextSegment() !== segment) return undefined;
  if (layout === undefined || first >= limit) {
    bytes.skipNext();
    return undefined;
  }
  bytes.openNext(first);
  return { layout, first, limit };

  async function rowAt(cut: number, { start: firstRow, grammar }: CsvLayout): Promise<number> {
    return Math.max(firstRow, await findRowStart(file, cut, grammar, reading));
  }
}

/** Caches the last layout, because a thread reads several splits of the same file. */
let last: { settings: CsvSettings; key: string; layout: CsvLayout } | undefined;

async function layoutOf(
  file: InputFile,
  head: () => CsvHead | Promise<CsvHead>,
  settings: CsvSettings,
  first: InputFile | undefined,
): Promise<CsvLayout> {
  const key = [layoutKey(file), first && layoutKey(first)].join();
  if (last?.settings === settings && last.key === key) return last.layout;
  const { bytes, ...about } = await head();
  // The layout outlives the block that the head lies in.
  const copy = { ...about, bytes: Buffer.from(bytes) };
  const layout = await detectLayout(file, copy, settings, () => firstLayout(file, first, settings));
  last = { settings, key, layout };
  return layout;
}

/**
 * Opens a file and reads its head. If the encoding cannot be parsed byte by byte, as with UTF-16,
 * the file is converted to UTF-8, and the original encoding is returned.
 */
async function openFile(
  bytes: BlockReader,
  named: string | undefined,
): Promise<string | undefined> {
  bytes.openNext(0);
  const head = await bytes.peek(HEAD_BYTES);
  if (bytes.segment === undefined) return undefined;
  const encoding = streamedEncoding(named, head);
  if (encoding === undefined) return undefined;
  bytes.convert((unread, rest) => new Utf8Source(unread, rest, encoding));
  return encoding;
}

/** The first bytes of a file that is read as it is stored. */
async function readStart(file: InputFile, length: number, { open }: Reading): Promise<Buffer> {
  const source = open(file, 0, Math.min(length, file.sizeBytes));
  try {
    const pieces: Buffer[] = [];
    while (pieces.length * HEAD_BYTES < length) pieces.push(await readHeadOf(source));
    return Buffer.concat(pieces);
  } finally {
    source.close();
  }
}

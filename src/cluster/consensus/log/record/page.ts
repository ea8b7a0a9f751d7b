/**
 * A page holds one record, with JSON as its payload: for example a copy of the vote, or the header
 * of a snapshot. A page is always written completely. So longer content does not make the file
 * grow, which a crash could undo. And one lost page never damages two records.
 */

import { assert } from "../../../../base/assert.ts";
import type { DiskFile } from "../disk/disk.ts";
import { readThrough } from "../disk/lost-bytes.ts";
import { PAGE_BYTES } from "../limits.ts";
import { decodeHeader, decodePayload, encodeRecord, recordBytes } from "./record.ts";

/** Writes the page with this number, without a sync. */
export function writePage(
  file: DiskFile,
  fileSeed: number,
  page: number,
  content: object,
): Promise<void> {
  const offset = page * PAGE_BYTES;
  const payload = Buffer.from(JSON.stringify(content));
  assert(recordBytes(payload.length) <= PAGE_BYTES, "what a page says fits it");
  const bytes = Buffer.alloc(PAGE_BYTES);
  const record = { kind: "page", index: 0, term: 0, payload } as const;
  encodeRecord(bytes, 0, record, { fileSeed, offset, durableTo: 0 });
  return file.write(bytes, offset);
}

/** The content of the page with this number; `undefined` if it is damaged or missing. */
export async function readPage<Content extends object>(
  file: DiskFile,
  fileSeed: number,
  page: number,
): Promise<Content | undefined> {
  const bytes = Buffer.alloc(PAGE_BYTES);
  await readThrough(file, bytes, page * PAGE_BYTES);
  const header = decodeHeader(bytes, 0, fileSeed, page * PAGE_BYTES);
  const payload = header?.kind === "page" ? decodePayload(bytes, 0, header) : undefined;
  // A record with a valid checksum was written by `writePage`.
  return payload === undefined ? undefined : (JSON.parse(payload.toString()) as Content);
}

/**
 * Reads a whole segment, and finds its records, its damaged parts, and the zeros at its end.
 * log-replay.ts decides whether damage is a torn tail or lost data.
 */

import type { Disk } from "../disk/disk.ts";
import { readThrough } from "../disk/lost-bytes.ts";
import { segmentName } from "../file-names.ts";
import { READ_BYTES } from "../limits.ts";
import {
  decodeHeader,
  decodePayload,
  fileSeedOf,
  RECORD_ALIGNMENT_BYTES,
  RECORD_HEADER_BYTES,
  type RecordHeader,
  recordBytes,
} from "../record/record.ts";
import type { SegmentHeader } from "./segment-header.ts";

/** A record, or a range of bytes without a valid record. */
export interface Found {
  readonly offset: number;
  readonly end: number;
  readonly record: { readonly header: RecordHeader; readonly payload: Buffer } | undefined;
}

/** The result of reading a segment. */
export interface SegmentScan {
  readonly sequence: number;
  readonly sizeBytes: number;
  readonly header: SegmentHeader | undefined;
  /** In the order of the file, without the zeros at its end. */
  readonly found: readonly Found[];
  /** The highest `durableTo` of all valid headers. */
  readonly durableTo: number;
}

/** Reads a segment into memory. Its entries refer to that memory. */
export async function scanSegment(disk: Disk, sequence: number, tag: number): Promise<SegmentScan> {
  const name = segmentName(sequence);
  const file = await disk.open(name, "read");
  try {
    const bytes = Buffer.allocUnsafeSlow(await file.size());
    for (let at = 0; at < bytes.length; at += READ_BYTES) {
      await readThrough(file, bytes.subarray(at, at + READ_BYTES), at);
    }
    const scan = scanRecords(bytes, fileSeedOf(name, tag));
    const first = scan.found[0]?.record;
    const isHeaderValid = first?.header.kind === "segment";
    const header = isHeaderValid
      ? (JSON.parse(first!.payload.toString()) as SegmentHeader)
      : undefined;
    return { sequence, sizeBytes: bytes.length, header, ...scan };
  } finally {
    await file.close();
  }
}

function scanRecords(bytes: Buffer, fileSeed: number): Pick<SegmentScan, "found" | "durableTo"> {
  const found: Found[] = [];
  const end = endOfContent(bytes);
  let durableTo = 0;
  let lostAt: number | undefined;
  for (let offset = 0; offset < end;) {
    const hasRoom = offset + RECORD_HEADER_BYTES <= bytes.length;
    const header = hasRoom ? decodeHeader(bytes, offset, fileSeed, offset) : undefined;
    const payload = header && decodePayload(bytes, offset, header);
    durableTo = Math.max(durableTo, header?.durableTo ?? 0);
    const next = offset + (header ? recordBytes(header.payloadBytes) : RECORD_ALIGNMENT_BYTES);
    if (header === undefined || payload === undefined) {
      lostAt ??= offset;
    } else {
      if (lostAt !== undefined) found.push({ offset: lostAt, end: offset, record: undefined });
      lostAt = undefined;
      found.push({ offset, end: next, record: { header, payload } });
    }
    offset = next;
  }
  if (lostAt !== undefined) found.push({ offset: lostAt, end, record: undefined });
  return { found, durableTo };
}

/** The offset after the last byte that is not zero. */
function endOfContent(bytes: Buffer): number {
  let end = bytes.length;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end;
}

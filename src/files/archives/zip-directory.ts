/**
 * Reads the central directory of a zip archive, entry by entry (APPNOTE.TXT, section 4.3):
 *
 *     files | directory | end record and locator of zip64 | end record | comment
 *
 * The directory is read up to its end, whatever count the end record gives. Programs without zip64,
 * such as that of macOS, let the count wrap around at 2^16, and offsets at 2^32. The package yauzl
 * trusts both, and refuses bytes after the comment, so it only decodes the names here.
 */

import { isUtf8 } from "node:buffer";
import { getFileNameLowLevel } from "yauzl";
import type { InputFile } from "../../api/input.ts";
import { corrupt, memberRefused, unreadableFormat } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { readUpTo } from "../read/memory-source.ts";
import { StoredBytes } from "../unpack/stored-bytes.ts";

/** Opens the bytes of the archive from `start` on, to read them up to `end`. */
export type OpenRange = (start: number, end: number) => ByteSource;

export interface ZipEntry {
  readonly path: string;
  /** The system that made the entry. It says what `attributes` mean. */
  readonly system: number;
  readonly attributes: number;
  readonly isEncrypted: boolean;
  readonly method: number;
  readonly crc32: number;
  readonly storedBytes: number;
  readonly sizeBytes: number;
  /** The offset of the header before its content. */
  readonly start: number;
}

/** Where the directory is. */
export interface ZipDirectory {
  readonly start: number;
  readonly end: number;
  /** The number of entries, or its lowest 16 bits. */
  readonly count: number;
  /** Whether the offsets are only the lowest 32 bits of the true ones. */
  readonly isWrapped: boolean;
  /** The size of a program before the archive, if the offsets do not count it. */
  readonly shift: number;
}

const END = Buffer.from("504b0506", "hex");
const END_BYTES = 22;
const LOCATOR = 0x07064b50;
const LOCATOR_BYTES = 20;
const WIDE_END = 0x06064b50;
const WIDE_END_BYTES = 56;
const ENTRY = 0x02014b50;
const ENTRY_BYTES = 46;
/** A signature may follow the last entry. */
const SIGNATURE = 0x05054b50;
/** The first bytes of an archive that has several parts. */
const FIRST_PART = "504b0708";
/** The longest comment, and as much padding after it. */
const TAIL_BYTES = 128 * 1024;
/** In a field of 32 bits, it stands for the next number in the extra field of zip64. */
const IN_ZIP64 = 0xffffffff;
const ZIP64_FIELD = 1;
/** The bit that says that a name is UTF-8. Some programs do not set it. */
const IS_UTF8 = 0x800;
const WRAP = 2 ** 32;

export async function findDirectory(archive: InputFile, open: OpenRange): Promise<ZipDirectory> {
  const tailStart = Math.max(0, archive.sizeBytes - TAIL_BYTES);
  const tail = await readRange(open, tailStart, archive.sizeBytes);
  const at = endRecordIn(tail);
  if (at === -1) {
    if ((await firstBytes(open)) === FIRST_PART) throw inParts(archive);
    throw corrupt(archive, "the list of files at its end is missing");
  }
  if (at >= LOCATOR_BYTES && tail.readUInt32LE(at - LOCATOR_BYTES) === LOCATOR) {
    if (tail.readUInt32LE(at - 4) > 1) throw inParts(archive);
    const end = Math.min(wideAt(tail, at - 12), archive.sizeBytes);
    const wide = await readRange(open, end, Math.min(end + WIDE_END_BYTES, archive.sizeBytes));
    if (wide.length < WIDE_END_BYTES || wide.readUInt32LE() !== WIDE_END) throw damaged(archive);
    return {
      start: Math.min(wideAt(wide, 48), end),
      end,
      count: wideAt(wide, 32),
      isWrapped: false,
      shift: 0,
    };
  }
  if (tail.readUInt16LE(at + 4) !== 0) throw inParts(archive);
  const end = tailStart + at;
  const stated = tail.readUInt32LE(at + 16);
  const start = end - tail.readUInt32LE(at + 12);
  const isWrapped = start > stated && (start - stated) % WRAP === 0;
  const count = tail.readUInt16LE(at + 10);
  // After the beginning of another archive, this would be only one of the files in that archive.
  const isShifted = !isWrapped && start > stated && !(await firstBytes(open)).startsWith("504b");
  const shift = isShifted ? start - stated : 0;
  return { start: isWrapped ? start : Math.min(stated + shift, end), end, count, isWrapped, shift };
}

/** The index of the end record; -1 if there is none, or if another archive begins after it. */
function endRecordIn(tail: Buffer): number {
  for (let at = tail.length - END_BYTES; at >= 0; at--) {
    at = tail.lastIndexOf(END, at);
    if (at === -1) break;
    const after = at + END_BYTES + tail.readUInt16LE(at + 20);
    if (after <= tail.length) return tail.toString("latin1", after, after + 2) === "PK" ? -1 : at;
  }
  return -1;
}

/** Yields the entries in order. */
export async function* entriesOf(
  archive: InputFile,
  open: OpenRange,
  { start, end, count, isWrapped, shift }: ZipDirectory,
): AsyncGenerator<ZipEntry, void> {
  const source = open(start, end);
  try {
    const bytes = new StoredBytes(source);
    let found = 0;
    let last = 0;
    for (let at = start; at < end; found++) {
      const hasHeader = await bytes.have(ENTRY_BYTES);
      const magic = bytes.end - bytes.start < 4 ? 0 : bytes.buffer.readUInt32LE(bytes.start);
      if (magic === SIGNATURE) break;
      if (magic === END.readUInt32LE()) throw joined(archive);
      if (!hasHeader || magic !== ENTRY) throw damaged(archive);
      const lengthAt = (field: number) => bytes.buffer.readUInt16LE(bytes.start + field);
      const length = ENTRY_BYTES + lengthAt(28) + lengthAt(30) + lengthAt(32);
      at += length;
      if (at > end || !(await bytes.have(length))) throw damaged(archive);
      const entry = parseEntry(await bytes.take(length));
      // The files are in the order of the directory, so each offset is the next possible one.
      last = entry.start + (isWrapped ? Math.ceil((last - entry.start) / WRAP) * WRAP : shift);
      if (!(last + entry.storedBytes <= start)) throw damaged(archive);
      yield { ...entry, start: last };
    }
    if (found < count && count !== 0xffff) throw damaged(archive);
  } finally {
    source.close();
  }
}

function parseEntry(bytes: Buffer): ZipEntry {
  const nameEnd = ENTRY_BYTES + bytes.readUInt16LE(28);
  const name = bytes.subarray(ENTRY_BYTES, nameEnd);
  const extras = extraFields(bytes.subarray(nameEnd, nameEnd + bytes.readUInt16LE(30)));
  const wide = extras.find(({ id }) => id === ZIP64_FIELD)?.data;
  let wideEnd = 0;
  const numberAt = (at: number): number => {
    const number = bytes.readUInt32LE(at);
    if (number !== IN_ZIP64 || wide === undefined || wide.length < wideEnd + 8) return number;
    wideEnd += 8;
    return wideAt(wide, wideEnd - 8);
  };
  const flags = bytes.readUInt16LE(8);
  return {
    path: getFileNameLowLevel(isUtf8(name) ? flags | IS_UTF8 : flags, name, extras, false),
    system: bytes[5]!,
    attributes: bytes.readUInt32LE(38),
    isEncrypted: (flags & 1) !== 0,
    method: bytes.readUInt16LE(10),
    crc32: bytes.readUInt32LE(16),
    // This is the order of the numbers in the extra field.
    sizeBytes: numberAt(24),
    storedBytes: numberAt(20),
    start: numberAt(42),
  };
}

/** Some programs pad the extra fields, so the last one may be incomplete. */
function extraFields(bytes: Buffer): { id: number; data: Buffer }[] {
  const fields: { id: number; data: Buffer }[] = [];
  for (let at = 0; at + 4 <= bytes.length;) {
    const end = at + 4 + bytes.readUInt16LE(at + 2);
    fields.push({ id: bytes.readUInt16LE(at), data: bytes.subarray(at + 4, end) });
    at = end;
  }
  return fields;
}

function wideAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

async function firstBytes(open: OpenRange): Promise<string> {
  return (await readRange(open, 0, 4)).toString("hex");
}

async function readRange(open: OpenRange, start: number, end: number): Promise<Buffer> {
  const source = open(start, end);
  try {
    return await readUpTo(source, end - start);
  } finally {
    source.close();
  }
}

function damaged(archive: InputFile): Error {
  return corrupt(archive, "its list of files is damaged, or it is joined from several archives");
}

function joined(archive: InputFile): Error {
  return memberRefused(archive, "it is joined from several zip archives");
}

function inParts(archive: InputFile): Error {
  const advice = "Join the parts first, with zip -s 0 NAME.zip --out whole.zip";
  return unreadableFormat(archive, { format: "a part of a zip archive", advice });
}

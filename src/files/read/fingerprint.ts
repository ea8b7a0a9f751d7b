/**
 * Looks at the files of a job when it is planned. The first bytes show whether a file is plain, or
 * is compressed or an archive and must not be split (`content-kind.ts`).
 *
 * The fingerprint of a file is a checksum of its first and last bytes, up to the size that it had
 * when the job was planned. It stays the same if a log only grows, and changes if the log was
 * emptied and written again, even if it is longer now.
 */

import { closeSync, readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { type InputFile, isRemote } from "../../api/input.ts";
import { systemCodeOf } from "../../base/error.ts";
import { Pacer } from "../../base/pacer.ts";
import { contentKindOf, isNamedPacked, KIND_BYTES } from "./content-kind.ts";
import { isUnsized, openWithoutWaiting } from "./unsized-file.ts";

/** How many bytes are read at each end of the file: at least `KIND_BYTES`. */
const END_BYTES = 4096;
/**
 * If there are more files, only the most recently written ones get a fingerprint. It costs 15 µs on
 * a local disk, and several messages on a network file system.
 */
const FINGERPRINTS_MAX = 10_000;

/**
 * The fingerprint of the first `sizeBytes` of an open file. Throws the errors of the system calls.
 */
export function fingerprintOf(descriptor: number, sizeBytes: number): number {
  return crc32(endsOf(descriptor, sizeBytes).ends);
}

/** Reads the first and the last bytes of a file into one buffer. */
function endsOf(descriptor: number, sizeBytes: number): { ends: Buffer; hasEndedEarly: boolean } {
  const bytes = Buffer.allocUnsafe(Math.min(2 * END_BYTES, sizeBytes));
  const headEnd = sizeBytes <= bytes.length ? sizeBytes : END_BYTES;
  const isFull = fill(descriptor, bytes.subarray(0, headEnd), 0);
  fill(descriptor, bytes.subarray(headEnd), sizeBytes - (bytes.length - headEnd));
  return { ends: bytes, hasEndedEarly: !isFull };
}

/** Reads bytes at `position`. Bytes that a shortened file lacks become zeros; then it is false. */
function fill(descriptor: number, target: Buffer, position: number): boolean {
  for (let at = 0; at < target.length;) {
    const count = readSync(descriptor, target, at, target.length - at, position + at);
    if (count === 0) {
      target.fill(0, at);
      return false;
    }
    at += count;
  }
  return true;
}

/** Returns the files with `fingerprint` and `isPlain` set. */
export async function withFingerprints(files: readonly InputFile[]): Promise<InputFile[]> {
  const isAmongNewest = newest(files.filter((file) => !isRemote(file)));
  const fingerprinted: InputFile[] = [];
  const pacer = new Pacer();
  for (const file of files) {
    const isLookedAt = isAmongNewest(file) || (file.sizeBytes === 0 && !isRemote(file));
    fingerprinted.push(isLookedAt ? withFingerprint(file) : judgedByName(file));
    if (pacer.isDue()) await pacer.pause();
  }
  return fingerprinted;
}

/**
 * Returns a function that says which files are among the most recently written. It must be called
 * for all files in order.
 */
function newest(files: readonly InputFile[]): (file: InputFile) => boolean {
  if (files.length <= FINGERPRINTS_MAX) return (file) => !isRemote(file);
  const times = Float64Array.from(files, ({ modifiedMs }) => modifiedMs).sort();
  const oldestMs = times[times.length - FINGERPRINTS_MAX]!;
  // Thousands of files may have the same time, for example after unpacking an archive.
  let oldestLeft = times.lastIndexOf(oldestMs) - (times.length - FINGERPRINTS_MAX) + 1;
  return (file) => {
    if (isRemote(file) || file.modifiedMs < oldestMs) return false;
    return file.modifiedMs > oldestMs || oldestLeft-- > 0;
  };
}

/** Marks a file as packed if its name says so. Only its readers look at the content. */
function judgedByName(file: InputFile): InputFile {
  return isNamedPacked(file.name) ? { ...file, isPlain: false } : file;
}

/**
 * Adds the fingerprint of one file. Errors are ignored here, because the reader of the file reports
 * them.
 */
function withFingerprint(file: InputFile): InputFile {
  let descriptor: number | undefined;
  try {
    descriptor = openWithoutWaiting(file);
    const { ends, hasEndedEarly } = endsOf(descriptor, file.sizeBytes);
    if (isUnsized(file, descriptor, hasEndedEarly))
      return { ...file, isPlain: false, isUnsized: true };
    const isPlain = contentKindOf(ends.subarray(0, KIND_BYTES), file.name).kind === "plain";
    // If a file looks plain but its name says that it is packed, its readers find out what it is.
    const known =
      isPlain && (file.compression !== "none" || file.members !== undefined) ? {} : { isPlain };
    return { ...file, fingerprint: crc32(ends), ...known };
  } catch (error) {
    // An empty file has no reader, unless it is marked.
    return file.sizeBytes === 0 && systemCodeOf(error) !== "ENOENT"
      ? { ...file, isPlain: false, isUnsized: true }
      : file;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

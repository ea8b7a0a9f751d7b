/**
 * Files whose size says nothing about their content. Those below `/proc` say that they have no
 * bytes, and those below `/sys` that they have 4,096; the system makes their text when it is read.
 * Such a file is read whole, by one task, as it is at that moment.
 */

import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import type { InputFile } from "../../api/input.ts";
import { FILE_BYTES_MAX } from "../../base/limits.ts";
import { systemPath } from "../../base/paths/path-bytes.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { notAFile, unreadable } from "../input-error.ts";

const PIECE_BYTES = 64 * 1024;

/** Opens a file so that a read never waits, as it would for the next message of `/proc/kmsg`. */
export function openWithoutWaiting(file: InputFile): number {
  return openSync(systemPath(file.path), constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
}

/**
 * Whether an open file is one of these: it has bytes although its size is 0, or it has ended before
 * its size. A file that was only written to since it was listed shows another size by now.
 */
export function isUnsized(file: InputFile, descriptor: number, hasEndedEarly: boolean): boolean {
  const hasMore = file.sizeBytes === 0 && readSync(descriptor, Buffer.alloc(1), 0, 1, 0) > 0;
  return (hasMore || hasEndedEarly) && fstatSync(descriptor).size === file.sizeBytes;
}

/** The content of such a file. */
export function readUnsized(file: InputFile): Buffer {
  const pieces: Buffer[] = [];
  let descriptor: number | undefined;
  try {
    descriptor = openWithoutWaiting(file);
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    for (let bytes = 0; bytes <= FILE_BYTES_MAX;) {
      const count = readSync(descriptor, piece, 0, PIECE_BYTES, null);
      if (count === 0) return Buffer.concat(pieces);
      pieces.push(Buffer.from(piece.subarray(0, count)));
      bytes += count;
    }
  } catch (error) {
    throw unreadable(file.path, error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  throw notAFile(file.path, `a stream without a size, of more than ${sizeInWords(FILE_BYTES_MAX)}`);
}

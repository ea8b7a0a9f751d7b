/**
 * The fields in the header of a file in a tar archive.
 */

import { portableName, textOfBytes } from "../../base/paths/path-bytes.ts";

/** The size of a header. The content of each file is padded to a multiple of it. */
export const TAR_BLOCK_BYTES = 512;

/** Attributes that do not fit a file's header. They are in separate entries before the file. */
export interface TarExtension {
  path?: string | undefined;
  target?: string | undefined;
  size?: number | undefined;
  isSparse?: boolean;
}

/** Whether 512 bytes are the header of a file in a tar archive. */
export function hasTarChecksum(header: Buffer): boolean {
  let sum = 0;
  // Old programs add the bytes as signed numbers.
  let signedSum = 0;
  for (let at = 0; at < TAR_BLOCK_BYTES; at++) {
    const byte = at >= 148 && at < 156 ? 0x20 : header[at]!;
    sum += byte;
    signedSum += (byte << 24) >> 24;
  }
  const stated = numberAt(header, 148, 8);
  return header.length >= TAR_BLOCK_BYTES && (stated === sum || stated === signedSum);
}

/** The path in the header of a file. A `TarExtension` may replace it. */
export function pathOf(header: Buffer): string {
  const name = textAt(header, 0, 100);
  // GNU's tar has other fields in this place.
  const isPosix = header.toString("latin1", 257, 263) === "ustar\0";
  const folder = isPosix ? textAt(header, 345, 155) : "";
  return folder === "" ? name : `${folder}/${name}`;
}

/** Reads a string that ends at a NUL, or at the end of its field. */
export function textAt(bytes: Buffer, start: number, length: number): string {
  const field = bytes.subarray(start, start + length);
  const end = field.indexOf(0);
  return portableName(textOfBytes(end === -1 ? field : field.subarray(0, end)));
}

/** An octal number, or a large one in binary after a byte of 0x80. */
export function numberAt(bytes: Buffer, start: number, length: number): number {
  if (bytes[start] === 0x80) {
    return bytes.subarray(start + 1, start + length).reduce((sum, byte) => sum * 256 + byte, 0);
  }
  const text = bytes
    .toString("latin1", start, start + length)
    .replace(/[\0 ]+/g, " ")
    .trim();
  return text === "" ? 0 : /^[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number.NaN;
}

/** Parses the "LENGTH NAME=VALUE\n" lines of a pax extended header. */
export function readAttributes(bytes: Buffer): TarExtension {
  const found: TarExtension = {};
  for (let at = 0; at < bytes.length;) {
    const length = Number.parseInt(bytes.toString("latin1", at, at + 20), 10);
    if (!(length > 0)) break;
    const line = bytes.subarray(bytes.indexOf(0x20, at) + 1, at + length - 1);
    const equals = line.indexOf(0x3d);
    const name = line.toString("latin1", 0, equals);
    const value = portableName(textOfBytes(line.subarray(equals + 1)));
    if (name === "path") found.path = value || undefined;
    else if (name === "linkpath") found.target = value;
    else if (name === "size") found.size = value === "" ? undefined : Number(value);
    else if (name.startsWith("GNU.sparse.")) found.isSparse = true;
    at += length;
  }
  return found;
}

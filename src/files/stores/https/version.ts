/**
 * What planning has learned about a file on a web server, and the check of later answers against
 * it. It travels in `InputFile.etag`, which other code treats as an opaque text.
 */

import type { IncomingMessage } from "node:http";
import type { InputFile } from "../../../api/input.ts";
import { SheafError } from "../../../base/error.ts";
import { changed } from "../../input-error.ts";
import type { Answer } from "./https-request.ts";

export interface Version {
  readonly hasRanges: boolean;
  readonly etag?: string | undefined;
  /** `Last-Modified`, which counts only without an ETag. */
  readonly modified?: string | undefined;
  /** The checksum of the content, if planning had to read all of it to learn its size. */
  readonly crc32?: number;
}

const VALIDATOR_CHARS_MAX = 200;

export function versionOf({ etag }: Pick<InputFile, "etag">): Version {
  return JSON.parse(etag!) as Version;
}

/** The headers that tell one version of a file from another. */
export function validatorsOf({ headers }: IncomingMessage): Pick<Version, "etag" | "modified"> {
  return {
    // A proxy may mark an ETag as weak in some answers only.
    etag: headers.etag?.replace(/^W\/|"/g, "").slice(0, VALIDATOR_CHARS_MAX),
    modified: headers["last-modified"]?.slice(0, VALIDATOR_CHARS_MAX),
  };
}

/** The `Content-Encoding`; undefined if the answer has the bytes of the file. */
export function encodingOf({ headers }: IncomingMessage): string | undefined {
  // Some servers name a character set here, and S3 may keep the encoding of an upload.
  const ignored = /^(identity|none|utf-?8|aws-chunked|)$/;
  const names = headers["content-encoding"]?.toLowerCase().split(/\s*,\s*/) ?? [];
  return names.filter((name) => !ignored.test(name)).join() || undefined;
}

/** Where the body of an answer begins in the file, and the size of the file if it says so. */
export function extentOf(answer: IncomingMessage): { start: number; sizeBytes?: number } {
  const { "content-range": range = "", "content-length": length } = answer.headers;
  const isPart = answer.statusCode === 206;
  const [, start, total] = /^bytes (\d+)-\d+\/(\d+|\*)$/i.exec(range) ?? [];
  const sizeBytes = Number(isPart ? total : length);
  const isKnown = Number.isSafeInteger(sizeBytes) && encodingOf(answer) === undefined;
  return { start: isPart ? Number(start) : 0, ...(isKnown && { sizeBytes }) };
}

/**
 * Throws `INPUT_CHANGED` if an answer has another version than the planned one. Answers are
 * compared, because many servers ignore `If-Match`, and none accepts a weak ETag in it.
 */
export function requirePlanned(file: InputFile, answer: Answer): void {
  const planned = versionOf(file);
  const now = validatorsOf(answer);
  const { sizeBytes = file.sizeBytes } = extentOf(answer);
  const by = planned.etag !== undefined && now.etag !== undefined ? "etag" : "modified";
  const isOther = planned[by] !== undefined && now[by] !== undefined && planned[by] !== now[by];
  // Each mirror has its own ETag, but mirrors keep the time of a file.
  const isMirror = answer.mirror !== undefined && answer.mirror !== (file.mirror ?? answer.mirror);
  const isCopy = isMirror && now.modified !== undefined && now.modified === planned.modified;
  if ((isOther && !isCopy) || sizeBytes !== file.sizeBytes) throw otherVersion(file, sizeBytes);
}

/** False if nothing tells it from an error page that a server sends with the status 200. */
export function isIdentified(answer: IncomingMessage): boolean {
  const { etag, modified } = validatorsOf(answer);
  return (
    answer.statusCode === 206 || (etag ?? modified ?? extentOf(answer).sizeBytes) !== undefined
  );
}

/** The error for an answer that is not the planned one. */
export function otherVersion(file: InputFile, sizeBytes: number): SheafError {
  const { code, message, data } = changed(file, sizeBytes);
  const advice = "If the server generates it for each request, download it first.";
  return new SheafError(code, `${message} ${advice}`, { data });
}

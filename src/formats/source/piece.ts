/**
 * A *piece* is the part of a `source()` that one map task reads. A plan stores it as an input file
 * of size 0, with the piece's JSON in the path. So all code that stores, sends or hashes a plan
 * treats a piece like any other file.
 */

import type { InputFile } from "../../api/input.ts";
import { jobInvalid } from "../../base/error.ts";
import { PIECE_CHARS_MAX } from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";

const SCHEME = "piece:";
/** How many characters of a piece are shown in messages and positions. */
const NAME_CHARS_MAX = 200;

/** Whether an input file is a piece of a `source()`. */
export function isPiece({ path }: Pick<InputFile, "path">): boolean {
  return path.startsWith(SCHEME);
}

/**
 * The file that stands for a piece.
 *
 * @throws SheafError `JOB_INVALID` if the piece is not plain data, or too large.
 */
export function fileOfPiece(piece: unknown, index: number): InputFile {
  const nonJson = findNonJson(piece, "the piece");
  if (nonJson !== undefined) {
    throw jobInvalid(
      `source() cannot use piece ${index} of its list: ${nonJson}. A piece is sent to the ` +
        "machine that reads it, so it must be plain data: strings, numbers, booleans, null, and " +
        "arrays and objects of them.",
    );
  }
  const text = JSON.stringify(piece);
  if (text.length > PIECE_CHARS_MAX) {
    throw jobInvalid(
      `source() cannot use piece ${index} of its list: as JSON it has ` +
        `${withCommas(text.length)} characters, and ${withCommas(PIECE_CHARS_MAX)} is the limit. ` +
        "Let the piece say where the data is, and let `read` fetch it.",
    );
  }
  const name = text.length > NAME_CHARS_MAX ? `${text.slice(0, NAME_CHARS_MAX)}...` : text;
  return {
    path: SCHEME + text,
    name,
    index,
    sizeBytes: 0,
    modifiedMs: 0,
    compression: "none",
    isPlain: true,
  };
}

/** The piece that a file stands for. */
export function pieceOf({ path }: Pick<InputFile, "path">): unknown {
  return JSON.parse(path.slice(SCHEME.length));
}

/** Describes the part of a value that JSON would lose or change; undefined if there is none. */
function findNonJson(value: unknown, name: string): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean") return undefined;
  if (typeof value === "number" && Number.isFinite(value)) return undefined;
  if (typeof value !== "object") return `${name} is ${show(value)}`;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = prototype === Object.prototype || prototype === null || Array.isArray(value);
  if (!isPlain) return `${name} is ${show(value)}`;
  for (const [key, inner] of Object.entries(value)) {
    if (inner === undefined && !Array.isArray(value)) continue;
    const nonJson = findNonJson(inner, Array.isArray(value) ? `${name}[${key}]` : `${name}.${key}`);
    if (nonJson !== undefined) return nonJson;
  }
  return undefined;
}

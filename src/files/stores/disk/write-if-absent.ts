/**
 * Writes a file that several processes may try to write. The first one wins, and the file is
 * complete as soon as it exists.
 */

import { randomBytes } from "node:crypto";
import { existsSync, linkSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { systemCodeOf } from "../../../base/error.ts";
import { outputError } from "../../commit/output-error.ts";

/**
 * Writes the file. Returns false if it exists already.
 *
 * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`.
 */
export function writeIfAbsent(path: string, content: Buffer): boolean {
  const privatePath = `${path}-${randomBytes(8).toString("hex")}`;
  try {
    writeFileSync(privatePath, content);
    return linkIfAbsent(privatePath, path);
  } catch (error) {
    throw outputError("write", path, error);
  } finally {
    rmSync(privatePath, { force: true });
  }
}

/**
 * Links or renames `privatePath` to `path`. Returns false if `path` exists. The caller removes
 * `privatePath`, which may still exist afterwards.
 */
export function linkIfAbsent(privatePath: string, path: string): boolean {
  try {
    linkSync(privatePath, path);
    return true;
  } catch (error) {
    if (systemCodeOf(error) === "EEXIST") return false;
    // Many network and FUSE file systems do not support hard links.
    if (existsSync(path)) return false;
    renameSync(privatePath, path);
    return true;
  }
}

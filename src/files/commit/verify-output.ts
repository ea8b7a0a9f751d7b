/** Reads the manifest of an output folder, and compares the files in the folder with it. */

import { closeSync, openSync, readdirSync, readFileSync, readSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import {
  type JoinedFile,
  type Manifest,
  PART_NAME,
  parseManifest,
  SUCCESS_FILE,
} from "../../api/results/manifest.ts";
import { crc32Text } from "../../base/bytes/checksum.ts";
import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";
import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { exactSizeInWords } from "../../base/wording/size.ts";
import { manifestFolderOf } from "../stores/disk/manifest-beside.ts";
import { unpublishedFolders } from "../stores/disk/output-staging.ts";
import { folderBeside } from "./one-file/folder-beside.ts";
import type { SizeAndChecksum } from "./part/part-writer.ts";

/**
 * Reads the manifest of an output folder.
 *
 * @throws SheafError `INPUT_MISSING` if the folder has no manifest, and so no complete output;
 *   `INPUT_UNREADABLE`; `INPUT_CORRUPT` if the file is not a manifest of Sheaf.
 */
export function readManifest(folder: string): Manifest {
  const path = join(manifestFolderOf(folder), SUCCESS_FILE);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (systemCodeOf(error) !== "ENOENT") {
      throw new SheafError("INPUT_UNREADABLE", `Cannot read ${path}: ${messageOf(error)}.`, {
        cause: error,
      });
    }
    throw new SheafError(
      "INPUT_MISSING",
      `There is no complete output in ${folder}: it holds no ${SUCCESS_FILE}. Run the job again.`,
    );
  }
  const manifest = parseManifest(text);
  if (manifest !== undefined) return manifest;
  if (text === "") {
    throw new SheafError(
      "INPUT_CORRUPT",
      `Cannot read ${path}: it is empty, and no manifest is in ${folderBeside(folder)}. Another tool ` +
        "wrote the output, or it was moved without that folder, or a power failure damaged it.",
    );
  }
  throw new SheafError(
    "INPUT_CORRUPT",
    `Cannot read ${path}: it is not a Sheaf manifest, or a power failure damaged it.`,
  );
}

/** The result of checking an output. */
export interface CheckedOutput {
  /** `undefined` if there is none, or if it is incomplete. */
  readonly manifest: Manifest | undefined;
  /** A sentence for each problem; empty if there is none. */
  readonly problems: readonly string[];
}

/**
 * Compares the parts of an output with its manifest: names, sizes and checksums. It reads them all.
 *
 * @throws SheafError `INPUT_UNREADABLE`.
 */
export function verifyOutput(folder: string): CheckedOutput {
  const { manifest, problems: missing } = tryManifest(folder);
  if (manifest === undefined) return { manifest, problems: missing };
  const problems: string[] = [];
  for (const part of manifest.parts) {
    const problem = verifyPart(folder, part);
    if (problem !== undefined) problems.push(`${part.name} ${problem}.`);
  }
  const known = new Set(manifest.parts.map((part) => part.name));
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" }).sort()) {
    const name = withSlashes(path);
    if (PART_NAME.test(name) && !known.has(name)) problems.push(`${name} is not in the manifest.`);
  }
  return { manifest, problems };
}

/**
 * Like `verifyOutput`, for an output that is one file. Its manifest is in the folder beside it. That
 * folder is published after the file, so if a run has died in between, the manifest is still in its
 * staging folder.
 */
export function verifyOutputFile(path: string): CheckedOutput {
  const [published, ...staged] = manifestFolders(path);
  const checked = verifyFileBy(published!, path);
  if (checked.problems.length === 0) return checked;
  const others = staged.map((folder) => verifyFileBy(folder, path));
  return others.find(({ problems }) => problems.length === 0) ?? checked;
}

/** The folders that may hold the manifest of an output that is one file. */
export function manifestFolders(path: string): string[] {
  const folder = folderBeside(path);
  return [folder, ...unpublishedFolders(folder)];
}

function verifyFileBy(folder: string, path: string): CheckedOutput {
  const { manifest, problems } = tryManifest(folder);
  if (manifest === undefined) return { manifest, problems };
  const { file } = manifest;
  const problem = file && verifyPart(dirname(path), { ...file, name: basename(path) });
  return { manifest, problems: problem === undefined ? [] : [`${basename(path)} ${problem}.`] };
}

function tryManifest(folder: string): CheckedOutput {
  try {
    return { manifest: readManifest(folder), problems: [] };
  } catch (error) {
    const code = error instanceof SheafError ? error.code : undefined;
    if (code !== "INPUT_MISSING" && code !== "INPUT_CORRUPT") throw error;
    return { manifest: undefined, problems: [messageOf(error)] };
  }
}

function verifyPart(folder: string, part: JoinedFile): string | undefined {
  try {
    const { bytes, crc32: found } = checksumOf(join(folder, part.name));
    if (bytes !== part.bytes) {
      const expected = exactSizeInWords(part.bytes);
      return `has ${exactSizeInWords(bytes)}, and the manifest says ${expected}`;
    }
    if (found !== part.crc32) return `has checksum ${found}, and the manifest says ${part.crc32}`;
    return undefined;
  } catch (error) {
    if (systemCodeOf(error) === "ENOENT") return "is missing";
    return `cannot be read: ${messageOf(error)}`;
  }
}

/** The size and the checksum of a file. */
export function checksumOf(path: string): SizeAndChecksum {
  const block = Buffer.allocUnsafe(INPUT_BLOCK_BYTES);
  const file = openSync(path, "r");
  try {
    let bytes = 0;
    let crc = 0;
    for (;;) {
      const count = readSync(file, block, 0, block.length, null);
      if (count === 0) return { bytes, crc32: crc32Text(crc) };
      crc = crc32(block.subarray(0, count), crc);
      bytes += count;
    }
  } finally {
    closeSync(file);
  }
}

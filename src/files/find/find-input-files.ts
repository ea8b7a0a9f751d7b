/**
 * Finds the files of a job's input, in the order in which the job reads them: pattern by pattern,
 * and within a pattern sorted by the bytes of their names. Within a pattern, a file is read once,
 * no matter how many links lead to it. A file that several patterns name is read once for each, as
 * in Hadoop.
 */

import { basename } from "node:path";
import type { InputFile } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import type { Listing } from "../stores/store.ts";
import { storeOf } from "../stores/store-of.ts";
import { type FoundInput, nameFiles } from "./file-names.ts";
import { LeftOutNames } from "./left-out-names.ts";
import { memberMatcher, splitAtArchive } from "./member-pattern.ts";
import { RepeatedFiles } from "./repeated-files.ts";

/**
 * Finds the files that the patterns name. A pattern is a file, a folder (which is read with all its
 * subfolders, but without hidden names) or a glob, in any store. Relative
 * patterns are below `cwd`. `leftOut` records the names that are not read.
 *
 * @throws SheafError `INPUT_MISSING` for a pattern that names no file, `INPUT_UNREADABLE` for a
 *   file that cannot be read, `USAGE` for more than 10 million files.
 */
export async function findInputFiles(
  patterns: readonly string[],
  cwd: string,
  leftOut = new LeftOutNames(),
): Promise<InputFile[]> {
  const inputs: FoundInput[] = [];
  const repeated = new RepeatedFiles();
  let count = 0;
  for (const pattern of patterns) {
    const listing = { cwd, first: count, leftOut, repeated };
    const found = await findFiles(pattern, listing).catch((error: unknown) =>
      findInArchives(pattern, listing, error),
    );
    inputs.push(found);
    count += found.files.length;
  }
  repeated.recordRepeated(inputs, leftOut);
  return nameFiles(inputs);
}

async function findFiles(pattern: string, listing: Listing): Promise<FoundInput> {
  return await (await storeOf(pattern)).find(pattern, listing);
}

/**
 * Finds the archives of an input such as `export.zip/*.csv`, which names nothing on the disk. Their
 * readers apply the rest of the pattern. Throws `missing` if the input is of another kind.
 */
async function findInArchives(
  pattern: string,
  listing: Listing,
  missing: unknown,
): Promise<FoundInput> {
  const isMissing = missing instanceof SheafError && missing.code === "INPUT_MISSING";
  const split = isMissing ? splitAtArchive(pattern) : undefined;
  if (split === undefined) throw missing;
  const { folder, files } = await findFiles(split.archive, listing);
  // A folder may have the name of an archive.
  const match = memberMatcher(basename(split.archive));
  if (files.some(({ name }) => match(basename(name)) === -1)) throw missing;
  const { members } = split;
  return { folder, files: files.map((file) => ({ ...file, members, isPlain: false })) };
}

/**
 * Asks a format where its files are best cut. A split that begins inside a Parquet row group has to
 * read its dictionaries, and to download the pages before its rows. So splits should end where
 * groups do.
 */

import {
  type InputFile,
  type InputFormat,
  isRemote,
  mayBeCut,
  sizeOf,
} from "../../../api/input.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { MIB } from "../../../base/limits.ts";
import { isBroken } from "../../../files/read/checked-file.ts";

/** Each file costs its footer, so only the largest ones are asked. */
const FILES_MAX = { remote: 1000, local: 16 };
const FILES_AT_ONCE = 16;
/** The points travel with each split of their file. */
const POINTS_MAX = 1024;

/** Adds `cutPoints` to the files that are large enough to be cut. */
export async function withCutPoints(
  { cutPoints }: InputFormat<unknown, unknown>,
  files: readonly InputFile[],
  where: keyof typeof FILES_MAX = "remote",
): Promise<readonly InputFile[]> {
  if (cutPoints === undefined) return files;
  const bytesMin = Math.max(MIB, Math.min(16 * MIB, sizeOf(files) / 64));
  const large = files
    .filter((file) => isRemote(file) === (where === "remote"))
    .filter((file) => mayBeCut(file) && file.sizeBytes > bytesMin)
    .sort((a, b) => b.sizeBytes - a.sizeBytes);
  const asked = new Map<InputFile, InputFile>();
  await inParallel(large.slice(0, FILES_MAX[where]), FILES_AT_ONCE, async (file) => {
    try {
      const points = await cutPoints(file);
      const stride = Math.ceil(points.length / POINTS_MAX);
      asked.set(file, { ...file, cutPoints: points.filter((_, index) => index % stride === 0) });
    } catch (error) {
      // The task that reads the file reports this, or skips the file.
      if (!isBroken(error)) throw error;
    }
  });
  return files.map((file) => asked.get(file) ?? file);
}

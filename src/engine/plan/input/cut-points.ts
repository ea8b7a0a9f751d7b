/**
 * Asks a format where its remote files are best cut. A split that begins inside a Parquet row group
 * has to download the pages before its rows, so splits should end where groups do.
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

/** Each file costs requests, so only the largest ones are asked. */
const FILES_MAX = 1000;
const FILES_AT_ONCE = 16;
/** The points travel with each split of their file. */
const POINTS_MAX = 1024;

/** Adds `cutPoints` to the files that are large enough to be cut. */
export async function withCutPoints(
  { cutPoints }: InputFormat<unknown, unknown>,
  files: readonly InputFile[],
): Promise<readonly InputFile[]> {
  if (cutPoints === undefined) return files;
  const bytesMin = Math.max(MIB, Math.min(16 * MIB, sizeOf(files) / 64));
  const large = files
    .filter((file) => isRemote(file) && mayBeCut(file) && file.sizeBytes > bytesMin)
    .sort((a, b) => b.sizeBytes - a.sizeBytes);
  const asked = new Map<InputFile, InputFile>();
  await inParallel(large.slice(0, FILES_MAX), FILES_AT_ONCE, async (file) => {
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

/**
 * The hash of a step's plan. A leader compares it to find out whether its driver has planned the
 * step exactly as an earlier driver did.
 *
 * It covers the build, so that no master of another version continues the step. It also covers
 * inodes, which a driver takes from the time when the job was first planned (planned-input.ts).
 */

import { createHash } from "node:crypto";
import type { InputFile, Split } from "../../../api/input.ts";
import { buildVersion } from "../../../base/package-facts.ts";
import type { StepPlan } from "../../../engine/plan/executor.ts";

/** What the hash covers. */
export type HashedPlan = Pick<
  StepPlan,
  "label" | "splits" | "windows" | "partitions" | "runs" | "work"
>;

export function planHash({ label, splits, windows, partitions, runs, work }: HashedPlan): string {
  const facts = {
    build: buildVersion(),
    label,
    splits: splits.map(hashedSplit),
    windows: windows.map(({ split, stride }) => ({ split: hashedSplit(split), stride })),
    partitions,
    runs,
    work,
  };
  return createHash("sha256").update(JSON.stringify(facts)).digest("hex");
}

function hashedSplit({ index, segments, sizeBytes, input }: Split): unknown {
  const hashedSegments = segments.map(({ file, start, end, run }) => {
    return { file: hashedFile(file), start, end, run };
  });
  return { index, segments: hashedSegments, sizeBytes, input };
}

/**
 * The fields of a file that the hash covers. Undefined ones do not change it, because JSON leaves
 * them out.
 */
function hashedFile(file: InputFile): unknown {
  const { path, name, index, sizeBytes, modifiedMs, compression } = file;
  const { inode, inodeChangedMs, etag } = file;
  const firstFields = { path, name, index, sizeBytes, modifiedMs, compression };
  return { ...firstFields, inode, inodeChangedMs, etag };
}

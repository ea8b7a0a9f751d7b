/**
 * Copies the sides that a dataset's step needs, because the run removes their files. A replay reads
 * the copy.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Work } from "../../engine/query/operators/work.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { copyRuns } from "./kept-regions.ts";

/** The runs of all sides, one after the other. Undefined if they exceed `bytesMax`. */
export function copySides(work: string, bytesMax: number): Uint8Array | undefined {
  const { sides } = JSON.parse(work) as Work;
  return copyRuns(
    sides.flatMap(({ runs }) => runs),
    bytesMax,
  )?.content;
}

/** Writes the copy to a file in `directory`, and returns the `work` that reads it there. */
export function placeSides(text: string, content: Uint8Array, directory: string): string {
  const work = JSON.parse(text) as Work;
  const path = join(directory, "sides");
  writeFileSync(path, content);
  let end = 0;
  const placed = (run: RunRegion): RunRegion => {
    end += run.lengthBytes;
    return { ...run, path, offset: end - run.lengthBytes };
  };
  const sides = work.sides.map(({ id, runs }) => ({ id, runs: runs.map(placed) }));
  return JSON.stringify({ ...work, sides });
}

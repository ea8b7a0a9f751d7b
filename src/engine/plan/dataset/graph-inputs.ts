/** The files that each input of a graph reads: all, but for folders that a filter rules out. */

import { asStored, type InputFile, mayBeCut, sizeOf } from "../../../api/input.ts";
import { MIB } from "../../../base/limits.ts";
import type { ReadSource, WholeGraph } from "../../query/physical/add-writers.ts";
import {
  borderingFiles,
  scanFilterOf,
  withoutRuledOut,
} from "../../query/physical/pruning/ruled-out-files.ts";
import { withCutPoints } from "../input/cut-points.ts";
import { mayBalance, type SkippedRanges, skippedRangesOf } from "../input/skipped-ranges.ts";

export interface GraphInput extends ReadSource {
  readonly files: readonly InputFile[];
  /** How many files a filter has ruled out. */
  readonly ruledOut: number;
  /** The `borderingFiles` among them. A local run never asks. */
  readonly bordering: () => readonly InputFile[];
  /** What a filter lets its readers skip of the other files, as far as that is known. */
  readonly skipped: SkippedRanges;
  /** About how many bytes its records have. The planner's choices follow from it. */
  readonly weightBytes: number;
}

/** Guesses for what has no size before it is read. */
export const RECORD_BYTES = 100;
export const PIECE_BYTES = 4 * MIB;
const COMPRESSION_FACTOR = 4;

/** `listed` has the files of each source. For `sharesInstance`, see `withoutRuledOut`. */
export async function graphInputs(
  graph: WholeGraph,
  listed: readonly (readonly InputFile[])[],
  sharesInstance = false,
): Promise<GraphInput[]> {
  const inputs: GraphInput[] = [];
  for (const [index, source] of graph.sources.entries()) {
    const { format, records } = source;
    const all = format.takesStored ? listed[index]!.map(asStored) : listed[index]!;
    const wanted = await withoutRuledOut(graph, source, all, sharesInstance);
    const files = await withCutPoints(format, wanted, "local");
    let weightBytes = unpackedBytes(files);
    if (format.pieces !== undefined)
      weightBytes = records === undefined ? files.length * PIECE_BYTES : records * RECORD_BYTES;
    inputs.push({
      ...source,
      files,
      ruledOut: all.length - files.length,
      bordering: () => (wanted.length < all.length ? borderingFiles(all, wanted) : []),
      skipped: await skippedOf(graph, source, files),
      weightBytes,
    });
  }
  return inputs;
}

/** About how many bytes files have after decompression. */
export function unpackedBytes(files: readonly InputFile[]): number {
  return sizeOf(files) + (COMPRESSION_FACTOR - 1) * sizeOf(files.filter((it) => !mayBeCut(it)));
}

async function skippedOf(
  graph: WholeGraph,
  source: ReadSource,
  files: readonly InputFile[],
): Promise<SkippedRanges> {
  const { pruning } = source.format;
  if (pruning === undefined || !mayBalance(files)) return new Map();
  const filter = await scanFilterOf(graph, source);
  const counts = { skippedRows: 0, skippedGroups: 0, groups: 0 };
  const skippedIn = filter && pruning({ ...filter, counts }).skippedIn;
  return skippedIn ? await skippedRangesOf(files, skippedIn) : new Map();
}

/** The files that each input of a graph reads: all, but for folders that a filter rules out. */

import { asStored, type InputFile, mayBeCut, sizeOf } from "../../../api/input.ts";
import { constantZone, type Zone } from "../../../api/scan.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { MIB } from "../../../base/limits.ts";
import type { ReadSource, WholeGraph } from "../../query/physical/add-writers.ts";
import type { Operator } from "../../query/physical/operators.ts";
import { areSelected } from "../../query/physical/pruning/selecting.ts";
import { withCutPoints } from "../input/cut-points.ts";
import { mayBalance, type SkippedRanges, skippedRangesOf } from "../input/skipped-ranges.ts";

export interface GraphInput extends ReadSource {
  readonly files: readonly InputFile[];
  /** How many files a filter has ruled out. */
  readonly ruledOut: number;
  /** What a filter lets its readers skip of the other files, as far as that is known. */
  readonly skipped: SkippedRanges;
  /** About how many bytes its records have. The planner's choices follow from it. */
  readonly weightBytes: number;
}

/** Guesses for what has no size before it is read. */
export const RECORD_BYTES = 100;
export const PIECE_BYTES = 4 * MIB;
const COMPRESSION_FACTOR = 4;
const FILES_AT_ONCE = 16;

/**
 * `listed` has the files of each source. With `sharesInstance`, tasks call the very functions that
 * the planner has, so it tries only pure ones.
 */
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

/** Undefined if the operator's records are also needed whole. */
function readersOf({ operators }: WholeGraph, operator: Operator): Operator[] | undefined {
  const isWhole = operators.some(
    (each) => each.needs.includes(operator) || (each.kind === "repeat" && each.after === operator),
  );
  return isWhole ? undefined : operators.filter(({ parents }) => parents.includes(operator));
}

async function scanFilterOf(graph: WholeGraph, source: ReadSource) {
  if (!areSelected(source.operator, (it) => readersOf(graph, it))) return undefined;
  const { scanFilter } = await import("../../query/physical/pruning/scan-predicate.ts");
  return scanFilter(graph, source, (it) => readersOf(graph, it));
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

async function withoutRuledOut(
  graph: WholeGraph,
  read: ReadSource,
  files: readonly InputFile[],
  sharesInstance: boolean,
): Promise<readonly InputFile[]> {
  const [{ effects, uses }, { format, withKeys, operator: source }] = [graph, read];
  const { folderValue } = format;
  if (folderValue === undefined || withKeys || !files.some(({ path }) => path.includes("=")))
    return files;

  /** Whether each branch has a `filter(field, f)` that drops the file. Here `f` may be opaque. */
  async function isRuledOut(file: InputFile, operator: Operator): Promise<boolean> {
    const readers = readersOf(graph, operator);
    if (readers === undefined) return false;
    for (const reader of readers) {
      if (reader.kind !== "filter") return false;
      const mayTry = !sharesInstance || effects.get(reader.f)?.isPure === true;
      const isByName = mayTry && reader.field !== undefined && reader.sides.length === 0;
      const known = isByName ? await folderValue!(file, reader.field!) : undefined;
      if (known !== undefined && isRefused(reader.f, known.value)) continue;
      // One that gets the whole record may assign the field that a later one tests.
      const mayChange = !reader.field && !uses.has(reader.f) && !effects.get(reader.f)?.isPure;
      if (mayChange || !(await isRuledOut(file, reader))) return false;
    }
    return true;
  }

  const filter = await scanFilterOf(graph, read);
  // To ask for a value opens its file, so only the partition columns of one file are asked for.
  const model =
    files.find(({ path, sizeBytes }) => path.includes("=") && sizeBytes > 0) ?? files[0]!;
  const zonesOf = async (file: InputFile, fields: Iterable<string>) => {
    const zones = new Map<string, Zone | undefined>();
    for (const field of fields) {
      const known = await folderValue(file, field);
      if (known !== undefined) zones.set(field, constantZone(known.value));
    }
    return zones;
  };
  const partitions = await zonesOf(model, filter?.fields ?? []);
  const areOut = await inParallel(
    files,
    FILES_AT_ONCE,
    async (file) =>
      (partitions.size > 0 && filter!.judge(await zonesOf(file, partitions.keys())) === "none") ||
      (await isRuledOut(file, source)),
  );
  return files.filter((_, index) => !areOut[index]);
}

/** A function that throws or counts gets its records, so that its task reports what it does. */
function isRefused(f: (value: unknown, scope: object) => unknown, value: unknown): boolean {
  let hasCounted = false;
  const count = (): void => {
    hasCounted = true;
  };
  try {
    return f(value, { count }) === false && !hasCounted;
  } catch {
    return false;
  }
}

/** Finds the files in partition folders that a filter rules out. */

import type { InputFile } from "../../../../api/input.ts";
import { constantZone, type Zone } from "../../../../api/scan.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import type { ReadSource, WholeGraph } from "../add-writers.ts";
import type { Operator } from "../operators.ts";
import { areSelected } from "./selecting.ts";

const FILES_AT_ONCE = 16;
const BORDER_FOLDERS_MAX = 32;

/** Undefined if the operator's records are also needed whole. */
function readersOf({ operators }: WholeGraph, operator: Operator): Operator[] | undefined {
  const isWhole = operators.some(
    (each) => each.needs.includes(operator) || (each.kind === "repeat" && each.after === operator),
  );
  return isWhole ? undefined : operators.filter(({ parents }) => parents.includes(operator));
}

export async function scanFilterOf(graph: WholeGraph, source: ReadSource) {
  if (!areSelected(source.operator, (it) => readersOf(graph, it))) return undefined;
  const { scanFilter } = await import("./scan-predicate.ts");
  return scanFilter(graph, source, (it) => readersOf(graph, it));
}

/**
 * With `sharesInstance`, tasks call the very functions that the planner has, so it tries only pure
 * ones.
 */
export async function withoutRuledOut(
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

/**
 * A file of each of the ruled-out folders that are listed nearest to one that is read. A filter
 * that differs only by its time zone would keep some of these.
 */
export function borderingFiles(all: readonly InputFile[], read: readonly InputFile[]): InputFile[] {
  const folderOf = ({ path }: InputFile) => path.replace(/[^/\\]*$/, "");
  const [isRead, folders] = [new Set(read), [...Map.groupBy(all, folderOf).values()]];
  const distances = folders.map((files) => (isRead.has(files[0]!) ? 0 : folders.length));
  for (let at = 1; at < folders.length; at++)
    distances[at] = Math.min(distances[at]!, distances[at - 1]! + 1);
  for (let at = folders.length - 2; at >= 0; at--)
    distances[at] = Math.min(distances[at]!, distances[at + 1]! + 1);
  const ruledOut = [...folders.keys()].filter((at) => distances[at]! > 0);
  ruledOut.sort((a, b) => distances[a]! - distances[b]!);
  return ruledOut.slice(0, BORDER_FOLDERS_MAX).map((at) => folders[at]![0]!);
}

/**
 * Audits a task of a dataset: it runs again with files in a folder of its own, and its regions,
 * runs and parts are compared with those of the first time. Each branch then gets its own copy of a
 * record, so a function that changes a record which another branch reads shows as a difference.
 *
 * Parts cannot be read back, and a sink leaves no file. To compare their records, the task runs
 * once without those copies and once with them, and writes runs instead. Regions that differ are
 * compared in the same way, since what a task combines depends on the sizes of its batches.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { movedWork } from "../../engine/query/operators/moved-work.ts";
import { storedReader } from "../../engine/query/operators/vectors/stored-chunks.ts";
import { Vector } from "../../engine/query/operators/vectors/vector.ts";
import type { Work } from "../../engine/query/operators/work.ts";
import type { MapOutput } from "../../engine/shuffle/map-output.ts";
import type { AnyTaskSpec, MapResult, ReduceResult } from "../../engine/task/task-spec.ts";
import type { TaskFile } from "../../files/commit/part/written.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { taskFilePath } from "../../files/commit/step-runs.ts";
import { firstDifference, type RecordDifference, SHOWN_CHARS_MAX } from "./first-difference.ts";

/** A task that has succeeded, and how to run it again. */
export interface DatasetTask {
  readonly spec: AnyTaskSpec;
  readonly files: readonly TaskFile[];
  /** Set for a map task. */
  readonly regions: MapOutput | undefined;
  /** Returns the result, or says why there is none. */
  readonly repeat: (spec: AnyTaskSpec) => Promise<MapResult | ReduceResult | string>;
}

/** What an attempt has written. */
interface Written extends Pick<DatasetTask, "files" | "regions"> {
  readonly work: Work;
}

/** Describes the difference in a clause; undefined if there is none. */
export async function datasetDifference(task: DatasetTask): Promise<string | undefined> {
  const work = JSON.parse(task.spec.work!) as Work;
  const folder = mkdtempSync(join(task.spec.directory, "audit-"));
  const repeat = async (writesRuns: boolean, copies: boolean): Promise<Written | string> => {
    const directory = mkdtempSync(join(folder, "attempt-"));
    const own = { ...movedWork(work, directory), writesRuns };
    const spec = { directory, work: JSON.stringify(own), reportsNondeterminism: copies };
    const result = await task.repeat({ ...task.spec, ...spec });
    if (typeof result === "string") return result;
    const regions = result.kind === "map" ? result.output : undefined;
    return { work: own, files: result.files ?? [], regions };
  };
  try {
    const hasSink = work.destinations.some(({ format }) => format === "sink");
    const hasParts = task.files.some(isPart);
    const again = await repeat(hasSink && hasParts, true);
    if (typeof again === "string") return again;
    const difference = await differenceInRuns({ ...task, work }, again);
    if (difference !== undefined) return difference;
    const inRegions = await differenceInRegions(task.regions, again.regions);
    const isSame = again.work.writesRuns ? !hasParts : partsOf(task.files) === partsOf(again.files);
    if (isSame && inRegions === undefined) return undefined;
    const first = await repeat(true, false);
    const second = again.work.writesRuns ? again : await repeat(true, true);
    if (typeof first === "string") return first;
    if (typeof second === "string") return second;
    const inRecords =
      (await differenceInRegions(first.regions, second.regions)) ??
      (await differenceInRuns(first, second));
    return inRecords ?? (isSame || again.work.writesRuns ? undefined : "its parts had other bytes");
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Whether a record goes to several readers within a task of this step. */
export function hasBranches({ kind, work: text }: AnyTaskSpec): boolean {
  const { inputs, reduced, outputs } = JSON.parse(text!) as Work;
  return (kind === "reduce" ? [reduced] : inputs.map(({ links }) => links)).some((links) => {
    const read = [...links.map(([from]) => from), ...outputs.map(({ id }) => id)];
    return new Set(read).size < read.length;
  });
}

function isPart({ crc32 }: TaskFile): boolean {
  return crc32 !== "";
}

function partsOf(files: readonly TaskFile[]): string {
  return JSON.stringify(
    files.filter(isPart).map((it) => [it.output, it.folder, it.bytes, it.crc32]),
  );
}

/** Only its reduce task can read the records of a shuffle, so they are not shown. */
async function differenceInRegions(
  first: MapOutput | undefined,
  second: MapOutput | undefined,
): Promise<string | undefined> {
  if (first === undefined || second === undefined) return undefined;
  const [a, b] = [first, second].map(({ regions }) =>
    withCommas(regions.reduce((sum, { records }) => sum + records, 0)),
  );
  if (a !== b) return `it sent ${a} records to the shuffle, and then ${b}`;
  for (const [partition, region] of first.regions.entries()) {
    const other = { path: second.path, ...second.regions[partition]! };
    const isOther = await firstDifference(
      { path: first.path, ...region },
      other,
      (_a, _b, isSame) => (isSame ? undefined : "other"),
    );
    if (isOther !== undefined) return "it sent other records to the shuffle";
  }
  return undefined;
}

/** A task writes one run for each stored output, also if it has no record for it. */
async function differenceInRuns(first: Written, second: Written): Promise<string | undefined> {
  for (const file of first.files) {
    const other = second.files.find(({ output }) => output === file.output);
    if (isPart(file) || other === undefined) continue;
    const difference = await firstDifference(runOf(first, file), runOf(second, other), inOrder());
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function runOf({ work }: Written, file: TaskFile): RunRegion {
  const { output, name, bytes: lengthBytes, records, blockBytesMax } = file;
  const path = taskFilePath(work.outputs[output]!.location, name);
  return { path, offset: 0, lengthBytes, records, blockBytesMax };
}

/** Compares chunks of stored records. Equal records are cut into equal chunks. */
function inOrder(): RecordDifference {
  const readers = [storedReader(), storedReader()];
  return (a, b, isSame) => {
    const chunks = [a, b].map((run, index) => (run ? readers[index]!(run) : new Vector()));
    if (isSame) return undefined;
    const [first, second] = chunks as [Vector, Vector];
    const isEqual = (row: number) => isDeepStrictEqual(first.at(row), second.at(row));
    let row = 0;
    while (row < Math.min(first.length, second.length) && isEqual(row)) row++;
    const [one, other] = chunks.map((chunk) =>
      row < chunk.length ? show(chunk.at(row), SHOWN_CHARS_MAX) : undefined,
    );
    if (one === undefined && other === undefined) return "it gave other records";
    if (one === undefined) return `it gave ${other} only the second time`;
    if (other === undefined) return `it gave ${one} only the first time`;
    return one === other
      ? `a record that begins with ${one} was another`
      : `it gave ${one}, and then ${other}`;
  };
}

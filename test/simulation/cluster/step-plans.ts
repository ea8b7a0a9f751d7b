/**
 * The plans that a simulated driver sends to its leader: for the steps of a pipeline, and for those
 * of a graph.
 */

import type { InputFile, Split } from "../../../src/api/input.ts";
import type { StepLabel } from "../../../src/api/results/report.ts";
import type { PlannedStep } from "../../../src/cluster/master/driver/driver-message.ts";
import type { RunRegion } from "../../../src/files/commit/region.ts";
import { inputOf, MAPS_ONLY_STEP, sizeOf, type Workload } from "../workload/workload.ts";

/** `path` is the folder that the step writes to. */
export function planOf(
  workload: Workload,
  label: StepLabel,
  splits: readonly Split[],
  { kind, path }: Pick<PlannedStep["output"], "kind" | "path">,
): PlannedStep {
  const { isGraph, trouble } = workload;
  const partitions = isGraph && label.step === MAPS_ONLY_STEP ? 0 : workload.partitions;
  const isSampled = trouble === "sampled" && (isGraph || label.step === 0);
  return {
    label,
    work: isGraph ? path : undefined,
    splits,
    windows: isSampled ? [{ split: splits[0]!, stride: 1 }] : [],
    partitions,
    runs: undefined,
    inputBytes: splits.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    previous: {},
    skippedMax: 0,
    skipped: 0,
    mapHosts: label.step === 0 && label.iteration === 1 ? placesOf(workload) : [],
    hash: JSON.stringify({ label, splits, partitions, path }),
    output: { kind, path: isGraph ? "" : path, uploads: undefined },
  };
}

/** Half of the jobs know the hosts of their input, which may not exist. */
function placesOf({ seed, maps }: Workload): PlannedStep["mapHosts"] {
  if (seed % 2 === 0) return [];
  return [1, 2, 3].map((worker) => ({
    label: `w${worker}`,
    tasks: Array.from({ length: maps }, (_, map) => map).filter((map) => map % 4 === worker),
  }));
}

export function inputSplits(workload: Workload): Split[] {
  return Array.from({ length: workload.maps }, (_, index) => {
    const sizeBytes = sizeOf(inputOf(workload, index));
    const file = fileOf(`/in/${index}`, index, sizeBytes);
    return { index, segments: [{ file, start: 0, end: sizeBytes }], sizeBytes };
  });
}

/** One split that reads these runs. */
export function splitOf(runs: readonly RunRegion[], index: number): Split {
  const segments = runs.map(({ path, offset, lengthBytes, records, blockBytesMax }) => {
    const file = fileOf(path, index, offset + lengthBytes);
    return { file, start: offset, end: offset + lengthBytes, run: { records, blockBytesMax } };
  });
  return { index, segments, sizeBytes: runs.reduce((sum, run) => sum + run.lengthBytes, 0) };
}

function fileOf(path: string, index: number, sizeBytes: number): InputFile {
  return { path, name: path, index, sizeBytes, modifiedMs: 0, compression: "none" };
}

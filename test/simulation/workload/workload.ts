/**
 * The jobs of the simulation. They are small, work on numbers, and show every mistake in their
 * output. The output of a map or reduce function depends only on its input. That of a reduce also
 * depends on the order of its values.
 */

import { type Counters, zeroTaskCounters } from "../../../src/api/results/counters.ts";
import type { Chance } from "../../storage/support/chance.ts";
import type { Numbers } from "../world/mounted-folder.ts";

/** What is special about a job. */
export type WorkloadKind =
  | "none"
  /** The first attempts of some tasks fail by the job's code. */
  | "flaky"
  /** All attempts of one map fail, so the job must fail too. */
  | "poisoned"
  /** Its partition boundaries come from a sample of the input. */
  | "sampled";

export interface Workload {
  readonly seed: number;
  readonly maps: number;
  readonly partitions: number;
  /** Of a graph, the rounds. */
  readonly steps: number;
  /** Whether it runs `GRAPH` as a dataset does, and not a pipeline. */
  readonly isGraph: boolean;
  readonly records: number;
  /** How long an attempt takes on a machine of normal speed. */
  readonly attemptMs: number;
  readonly trouble: WorkloadKind;
}

/**
 * The steps of a graph's round, in waves that run at the same time. Those of the first wave read
 * the result of the round before. The last one reads all their files, those of a step as one split.
 */
export const GRAPH = [[0, 1, 2], [3]] as const;
/** This step of a graph has no reduces. */
export const MAPS_ONLY_STEP = 0;
/** The maps of these steps write all their output to a file, too. */
export const MAP_FILE_STEPS: readonly number[] = [MAPS_ONLY_STEP, 1];

const MODULUS = 1_000_003;

/**
 * One in this many jobs has many very short maps, so that workers get more than they can run at
 * once.
 */
const SHORT_ONE_IN = 8;
const GRAPH_ONE_IN = 3;

export function drawWorkload(chance: Chance): Workload {
  const workload = drawUsual(chance);
  if (workload.seed % SHORT_ONE_IN !== 0) {
    if (workload.seed % GRAPH_ONE_IN !== 0) return workload;
    const attemptMs = Math.ceil(workload.attemptMs / 2);
    return { ...workload, isGraph: true, steps: Math.min(2, workload.steps), attemptMs };
  }
  return { ...workload, maps: 30 + workload.maps * 10, attemptMs: 1 + (workload.attemptMs % 20) };
}

function drawUsual(chance: Chance): Workload {
  const trouble = chance.pick(["none", "none", "none", "flaky", "flaky", "poisoned", "sampled"]);
  return {
    seed: chance.below(MODULUS),
    maps: 1 + chance.below(8),
    partitions: 1 + chance.below(4),
    steps: chance.pick([1, 1, 2, 3]),
    isGraph: false,
    records: 1 + chance.below(6),
    attemptMs: Math.floor(chance.between(100, 2500)),
    trouble: trouble as WorkloadKind,
  };
}

/** Encodes a workload as the parameters of a job. */
export function packWorkload(workload: Workload): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(workload));
}

export function unpackWorkload(params: Uint8Array): Workload {
  return JSON.parse(new TextDecoder().decode(params)) as Workload;
}

/** The input of one map of the first step. */
export function inputOf({ seed, records }: Workload, map: number): Numbers {
  return Array.from({ length: records }, (_, i) => (seed + map * 7919 + i * 104_729) % MODULUS);
}

/** The output of a map: numbers for each partition. */
export function mapOutputOf({ partitions }: Workload, step: number, input: Numbers): Numbers[] {
  const regions: number[][] = Array.from({ length: partitions }, () => []);
  for (const record of input) {
    const value = (record * 31 + step + 1) % MODULUS;
    regions[(record ^ (record >>> 5)) % partitions]!.push(value);
    // An even record is written twice.
    if (record % 2 === 0) regions[value % partitions]!.push((value * 7) % MODULUS);
  }
  return regions;
}

/** The output of a reduce, from the regions of all maps in the order of the maps. */
export function reduceOutputOf(regions: readonly Numbers[]): Numbers {
  return regions.flat().map((value, place) => (value * 17 + place) % MODULUS);
}

/** Whether an attempt fails by the job's code. */
export function mustFail(
  { trouble, maps, seed }: Workload,
  step: number,
  phase: "map" | "reduce",
  task: number,
  attempt: number,
): boolean {
  if (step > 0) return false;
  if (trouble === "poisoned") return phase === "map" && task === seed % maps;
  return trouble === "flaky" && (task + seed) % 3 === 0 && attempt < 1 + (seed % 2);
}

export function mapCounters(input: Numbers, output: readonly Numbers[]): Counters {
  const task = zeroTaskCounters();
  const records = output.reduce((sum, region) => sum + region.length, 0);
  task.MAP_INPUT_RECORDS = input.length;
  task.MAP_INPUT_BYTES = sizeOf(input);
  task.MAP_OUTPUT_RECORDS = records;
  task.MAP_OUTPUT_MATERIALIZED_BYTES = records * 8;
  return { task, user: { even: input.filter((record) => record % 2 === 0).length } };
}

export function reduceCounters(regions: readonly Numbers[], output: Numbers): Counters {
  const task = zeroTaskCounters();
  task.SHUFFLED_MAPS = regions.length;
  task.REDUCE_INPUT_RECORDS = regions.reduce((sum, region) => sum + region.length, 0);
  task.REDUCE_SHUFFLE_BYTES = task.REDUCE_INPUT_RECORDS * 8;
  task.REDUCE_OUTPUT_RECORDS = output.length;
  return { task, user: { reduced: output.length } };
}

export function sizeOf(numbers: Numbers): number {
  return numbers.length * 8;
}

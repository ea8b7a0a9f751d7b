/**
 * Measures the scheduler alone: `node --expose-gc scripts/ts.mjs bench/scheduler/scheduler-node.ts
 * RUN`. It measures how fast the scheduler decides, and the size of its state in memory and in a
 * snapshot. Like a replica, it lets the event loop run between pieces of the snapshot. It prints
 * the figures as JSON.
 */

import process from "node:process";
import {
  nextTurn,
  REAL_REPLICA_CLOCK,
  WorkSlice,
} from "../../src/cluster/consensus/replica/clock.ts";
import { REPLICA_LIMITS } from "../../src/cluster/consensus/replica/limits.ts";
import { StateDecoder } from "../../src/engine/scheduler/snapshot/decode-state.ts";
import { encodeState } from "../../src/engine/scheduler/snapshot/encode-state.ts";
import type { SchedulerState } from "../../src/engine/scheduler/state.ts";
import { LargeJob, packedResults } from "../../test/scheduler/support/large-job.ts";
import { median } from "../report/figures.ts";
import type { SchedulerFigures, SchedulerRun } from "./scheduler-run.ts";

const SLOTS = 4;

const run = JSON.parse(process.argv[2]!) as SchedulerRun;
/** The time of the longest call of the scheduler, in any of the jobs. */
let callMs = 0;
const figures: SchedulerFigures = { ...speed(), ...(await size()), callMs };
console.log(JSON.stringify(figures));

function jobOn(workers: number): LargeJob {
  const { maps, reduces, batch } = run;
  return new LargeJob({ workers, slots: SLOTS, maps, reduces, batch, isNear: true });
}

/**
 * Measures with many and with few workers in turn, so that other work of the machine affects both.
 */
function speed(): Pick<SchedulerFigures, "decisionsPerS" | "costRatio"> {
  const rounds = Array.from({ length: run.rounds }, () => ({
    few: decisionsPerS(run.fewWorkers),
    many: decisionsPerS(run.workers),
  }));
  return {
    decisionsPerS: median(rounds.map(({ many }) => many)),
    costRatio: median(rounds.map(({ few, many }) => few / many)),
  };
}

function decisionsPerS(workers: number): number {
  const job = jobOn(workers);
  const ms = job.runUntil("map", run.maps) + job.runUntil("reduce", run.reduces);
  callMs = Math.max(callMs, job.longestMs);
  return (1000 * job.decisions) / ms;
}

async function size(): Promise<Omit<SchedulerFigures, "decisionsPerS" | "costRatio" | "callMs">> {
  const beforeBytes = usedBytes();
  const job = jobOn(run.workers);
  job.runUntil("map", run.maps);
  job.runUntil("reduce", run.reduces - 1);
  const heapBytes = usedBytes() - beforeBytes;
  // The snapshot should also contain attempts that were lost with their worker.
  job.loseWorker();
  let snapshotBytes = 0;
  // The maximum over all rounds, because none of them may be long.
  let writeMs = 0;
  let readMs = 0;
  for (let round = 0; round < run.rounds; round++) {
    const { pieces, longestMs } = await write(job.state);
    writeMs = Math.max(writeMs, longestMs);
    readMs = Math.max(readMs, await read(pieces));
    snapshotBytes = pieces.reduce((sum, piece) => sum + piece.length, 0);
  }
  job.cancel();
  callMs = Math.max(callMs, job.longestMs);
  return { heapBytes, snapshotBytes, writeMs, readMs };
}

function usedBytes(): number {
  // The second collection frees the objects whose finalizers ran after the first one.
  gc!();
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

async function write(state: SchedulerState): Promise<{ pieces: Uint8Array[]; longestMs: number }> {
  const pieces: Uint8Array[] = [];
  const slice = new WorkSlice(REAL_REPLICA_CLOCK, REPLICA_LIMITS.sliceMs);
  let longestMs = 0;
  let startMs = performance.now();
  for (const piece of encodeState(state, packedResults)) {
    pieces.push(piece);
    longestMs = Math.max(longestMs, performance.now() - startMs);
    if (!slice.isOver) continue;
    await slice.pause();
    startMs = performance.now();
  }
  return { pieces, longestMs };
}

/** The pieces arrive one by one, as from a disk. */
async function read(pieces: readonly Uint8Array[]): Promise<number> {
  const decoder = new StateDecoder(packedResults);
  let longestMs = 0;
  const timed = async (act: () => void): Promise<void> => {
    const startMs = performance.now();
    act();
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await nextTurn(REAL_REPLICA_CLOCK);
  };
  for (const piece of pieces) await timed(() => decoder.push(piece));
  await timed(() => decoder.finish());
  return longestMs;
}

/**
 * Whole phases in virtual time: which attempts get a backup if all machines are healthy, and if one
 * is slow.
 */

import { describe, expect, it } from "vitest";
import {
  JOB,
  ref,
  register,
  submit,
  succeed,
} from "../../../../test/scheduler/support/commands.ts";
import { Leader } from "../../../../test/scheduler/support/leader.ts";
import type { AttemptState } from "../state.ts";

const MAPS = 8;
const WORKERS = ["a", "b", "c"];
const TICK_MS = 200;
const SEEDS = 300;
const HOUR_MS = 3_600_000;

/** Random numbers in [0, 1) from a seed. */
function chance(seed: number): () => number {
  let state = seed * 2_654_435_761;
  return () => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return state / 2 ** 32;
  };
}

/** The cost of a phase. */
interface Played {
  readonly backups: number;
  readonly endMs: number;
}

/**
 * Eight maps on three workers of one slot. Each map has `records` records of the same weight, which
 * are all that its progress shows; a worker takes `slowness` times as long for them.
 */
function play(
  workMsOf: (task: number) => number,
  records: number,
  slowness: Readonly<Record<string, number>> = {},
  sizeBytesOf: (task: number) => number = () => 0,
): Played {
  const leader = new Leader(
    ...WORKERS.map((name) => register(name, 1)),
    submit(MAPS, 0, { speculation: true }),
  );
  leader.sizeOf = ({ task }) => sizeBytesOf(task);
  const job = leader.state.jobs.get(JOB)!;
  const begunMs = new Map<AttemptState, number>();
  while (job.status === "running" && leader.nowMs < HOUR_MS) {
    leader.step();
    leader.pass(TICK_MS);
    for (const attempt of [...job.map.running]) {
      if (!begunMs.has(attempt)) begunMs.set(attempt, leader.nowMs - TICK_MS);
      const ageMs = leader.nowMs - begunMs.get(attempt)!;
      const neededMs = workMsOf(attempt.task) * (slowness[attempt.worker] ?? 1);
      const done = Math.floor((ageMs / neededMs) * records) / records;
      if (ageMs >= neededMs) leader.do(succeed(attempt));
      else leader.progress(attempt, done);
    }
  }
  return { backups: job.map.backups, endMs: leader.nowMs };
}

describe("findStragglers", () => {
  it.each([1, 2, 3, 5, 20, 1000])(
    "lets maps of 2 to 5 s alone on machines that are well: %i records each",
    (records) => {
      let backups = 0;
      for (let seed = 1; seed <= SEEDS; seed++) {
        const random = chance(seed);
        const workMs = Array.from({ length: MAPS }, () => 2000 + 3000 * random());
        backups += play((task) => workMs[task]!, records).backups;
      }
      // Of 2,400 maps.
      expect(backups).toBeLessThanOrEqual(5);
    },
  );

  it.each([1, 5, 1000])(
    "does not mistake a large input for slowness: %i records each",
    (records) => {
      const size = (task: number) => 2 ** (20 + task);
      const { backups } = play((task) => size(task) / 2000, records, {}, size);
      expect(backups).toBe(0);
    },
  );

  it.each([
    ["that hangs", Number.POSITIVE_INFINITY],
    ["at a twentieth of the speed", 20],
  ])("does not wait for a machine %s", (_, slowness) => {
    for (const records of [1, 5, 1000]) {
      for (const slow of WORKERS) {
        const { backups, endMs } = play(() => 3000, records, { [slow]: slowness });
        // An attempt that loses to its backup frees a slot on the slow machine, which then gets one
        // more map.
        expect([1, 2], `${records} records, on ${slow}`).toContain(backups);
        // Seven maps on two workers take 12 s, and one more after them 3 s.
        expect(endMs, `${records} records, on ${slow}`).toBeLessThanOrEqual(16_000);
      }
    }
  });

  it("does not wait for an attempt that stops in the middle of a map", () => {
    const leader = new Leader(
      ...WORKERS.map((name) => register(name, 1)),
      submit(3, 0, { speculation: true }),
    );
    expect(leader.step()).toHaveLength(3);
    for (let tenth = 1; tenth <= 9; tenth++) {
      leader.pass(1000);
      for (const task of [0, 1, 2]) leader.progress(ref("map", task, 0), tenth / 10);
      expect(leader.step()).toEqual([]);
    }
    leader.pass(1000);
    leader.do(succeed(ref("map", 1, 0)), succeed(ref("map", 2, 0)));
    let waitedMs = 0;
    while (leader.step().length === 0) {
      leader.pass(TICK_MS);
      waitedMs += TICK_MS;
    }
    // It was almost done after 9 s, and a new attempt takes 10 s.
    expect(waitedMs).toBeLessThanOrEqual(15_000);
  });
});

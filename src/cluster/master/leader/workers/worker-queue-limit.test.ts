import { describe, expect, test } from "vitest";
import {
  assign,
  JOB,
  ref,
  register,
  submit,
  succeed,
} from "../../../../../test/scheduler/support/commands.ts";
import { Leader } from "../../../../../test/scheduler/support/leader.ts";
import { attemptNumber, jobId, taskIndex, workerId } from "../../../../base/ids.ts";
import { WorkerQueueLimit } from "./worker-queue-limit.ts";

/**
 * Worker `a` has two slots, has completed this many maps of this duration, and runs the next two.
 */
function leaderAfter(maps: number, eachMs: number): Leader {
  const leader = new Leader(register("a", 2), submit(maps + 2, 2, { slowStart: 0 }));
  for (let task = 0; task < maps; task++) {
    leader.do(assign(ref("map", task, 0), "a"));
    leader.pass(eachMs);
    leader.do(succeed(ref("map", task, 0)));
  }
  leader.do(assign(ref("map", maps, 0), "a"), assign(ref("map", maps + 1, 0), "a"));
  return leader;
}

function roomOf({ state, clock }: Leader): number {
  const { slots, running } = state.workers.live.get(workerId("a"))!;
  return new WorkerQueueLimit(state, clock).of(slots, running);
}

test.each([
  [50, 2],
  [25, 4],
  [16, 6],
  [10, 8],
  [0, 8],
])("behind maps of %i ms there are %i places for each slot", (eachMs, places) => {
  expect(roomOf(leaderAfter(16, eachMs))).toBe(2 * places);
});

test("there is none if maps take longer", () => {
  expect(roomOf(leaderAfter(16, 51))).toBe(0);
});

test("there is none before the duration of maps is known", () => {
  expect(roomOf(leaderAfter(15, 1))).toBe(0);
});

test("there is none while a slot is free", () => {
  const leader = leaderAfter(16, 1);
  leader.do(succeed(ref("map", 16, 0)));
  expect(roomOf(leader)).toBe(0);
});

test("nothing waits behind a reduce that may wait for it", () => {
  const leader = leaderAfter(16, 1);
  leader.do(succeed(ref("map", 16, 0)), assign(ref("reduce", 0, 0), "a"));
  expect(roomOf(leader)).toBe(0);
});

test("all jobs on a worker must have short maps", () => {
  const leader = leaderAfter(16, 1);
  const other = jobId("other");
  leader.do(submit(4, 1, { job: other }), succeed(ref("map", 16, 0)));
  leader.do(assign(ref("map", 0, 0, other), "a"));
  expect(roomOf(leader)).toBe(0);
});

describe("behind short reduces", () => {
  /** Both slots of the only worker run reduces, after some of this duration. */
  function reducing(reduces: number, { ended = 16, eachMs = 100 } = {}): Leader {
    const leader = new Leader(register("a", 2), submit(1, reduces));
    leader.do(assign(ref("map", 0, 0), "a"), succeed(ref("map", 0, 0)));
    for (let task = 0; task < ended; task++) {
      leader.do(assign(ref("reduce", task, 0), "a"));
      leader.pass(eachMs);
      leader.do(succeed(ref("reduce", task, 0)));
    }
    leader.do(assign(ref("reduce", ended, 0), "a"), assign(ref("reduce", ended + 1, 0), "a"));
    return leader;
  }

  test("there is one place for each slot", () => {
    expect(roomOf(reducing(30))).toBe(2);
  });

  test.each([
    ["when few are left", 21, {}],
    ["when they take longer", 30, { eachMs: 1001 }],
    ["before it is known how long they take", 30, { ended: 15 }],
  ])("there is none %s", (_when, reduces, changes) => {
    expect(roomOf(reducing(reduces, changes))).toBe(0);
  });

  test("there is none when a map output is lost", () => {
    const leader = reducing(30);
    leader.do({ type: "lose-map-output", job: JOB, task: taskIndex(0), attempt: attemptNumber(0) });
    expect(roomOf(leader)).toBe(0);
  });
});

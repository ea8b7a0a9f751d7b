/**
 * Which task gets the next slot, and on which worker: one test for each rule. Whole jobs are tested
 * in test/scheduler.
 */

import { describe, expect, it } from "vitest";
import {
  assign,
  fail,
  failure,
  JOB,
  lose,
  loseOutput,
  ref,
  register,
  submit,
  succeed,
} from "../../../test/scheduler/support/commands.ts";
import { Leader } from "../../../test/scheduler/support/leader.ts";
import { jobId, workerId, workerName } from "../../base/ids.ts";
import { PLAN_COMMANDS_MAX } from "./plan.ts";
import type { SchedulerState } from "./state.ts";

const A = jobId("a-job");
const B = jobId("b-job");

function held(state: SchedulerState, job: typeof A): number {
  const { map, reduce } = state.jobs.get(job)!;
  return map.running.size + reduce.running.size;
}

describe("plan", () => {
  it("assigns maps in their order, first to the workers with the most free slots", () => {
    const leader = new Leader(register("a", 1), register("b", 3), submit(4, 1));
    expect(leader.step().slice(0, 2)).toEqual(["map 0 on b", "map 1 on b"]);
    expect(leader.step()).toEqual([]);
    expect(leader.state.jobs.get(JOB)!.map.inProgress).toBe(4);
  });

  it("gives the steps of one run the share of one job", () => {
    const steps = ["run.0.1", "run.1.1", "run.2.1"].map(jobId);
    const submits = [...steps, A].map((job) => submit(10, 0, { job }));
    const leader = new Leader(register("a", 12), ...submits);
    leader.step();
    expect([...steps, A].map((job) => held(leader.state, job))).toEqual([2, 2, 2, 6]);
  });

  it("does not change the state", () => {
    const leader = new Leader(register("a", 2), submit(3, 1));
    expect(leader.plan()).toEqual(leader.plan());
  });

  it("first retries failed tasks, if possible on another worker", () => {
    const leader = new Leader(register("a", 2), submit(5, 1));
    expect(leader.step()).toEqual(["map 0 on a", "map 1 on a"]);
    leader.do(register("b", 1));
    leader.do(fail(ref("map", 0, 0)), fail(ref("map", 1, 0), failure("gone", 0, "lost")));
    // Without the earlier failures, each task would go to the worker with more free slots. The
    // second task has only one worker left.
    expect(leader.step()).toEqual(["map 0 on b", "map 1 on a", "map 2 on a"]);
  });

  it("does not retry a map where it was lost: a reduce on another worker is preempted", () => {
    const leader = new Leader(register("a", 1), register("b", 1), submit(2, 1, { slowStart: 0 }));
    const [first] = leader.step();
    const [task, bad] = /^map (\d) on (\w)$/.exec(first!)!.slice(1);
    const good = bad === "a" ? "b" : "a";
    leader.do(succeed(ref("map", 1 - Number(task), 0)));
    expect(leader.step()).toEqual([`reduce 0 on ${good}`]);
    const gone = failure("no space", undefined, "lost");
    leader.do(fail(ref("map", Number(task), 0), gone));
    expect(leader.step()).toEqual([`map ${task} on ${bad}`]);
    leader.do(fail(ref("map", Number(task), 1), gone));
    leader.step();
    leader.pass(1000);
    expect(leader.step()).toEqual(["kill reduce 0"]);
    expect(leader.step()).toContain(`map ${task} on ${good}`);
  });

  it("does not retry a map where its output could not be fetched: a reduce elsewhere is preempted", () => {
    const leader = new Leader(register("a", 1), register("b", 1), submit(2, 1));
    const first = leader.step();
    leader.do(succeed(ref("map", 0, 0)), succeed(ref("map", 1, 0)));
    const [reduce] = leader.step();
    const near = /on (\w)$/.exec(reduce!)![1]!;
    const far = first.findIndex((command) => !command.endsWith(near));
    leader.do(loseOutput(ref("map", far, 0)));
    expect(leader.step()).toEqual(["kill reduce 0"]);
    expect(leader.step()).toContain(`map ${far} on ${near}`);
  });

  it("does not let a single worker fail a task until its job fails", () => {
    for (const attemptsMax of [2, 3, 4, 10]) {
      const job = submit(2, 1, { limits: { attemptsMax } });
      const leader = new Leader(register("a", 1), register("b", 1), job);
      const [first] = leader.step();
      const [task, bad] = /^map (\d) on (\w)$/.exec(first!)!.slice(1);
      const good = bad === "a" ? "b" : "a";
      const tries = attemptsMax === 2 ? 1 : 2;
      for (let attempt = 0; attempt < tries; attempt++) {
        leader.do(fail(ref("map", Number(task), attempt)));
        const isLast = attempt === tries - 1;
        expect(leader.step()).toEqual(isLast ? [] : [first]);
      }
      leader.do(succeed(ref("map", 1 - Number(task), 0)));
      expect(leader.step()).toEqual([`map ${task} on ${good}`]);
    }
  });

  it("retries a map where it was lost if there is no other worker, after increasing delays", () => {
    const leader = new Leader(register("a", 1), register("b", 1), submit(1, 1));
    leader.do(lose("b"));
    for (const [attempt, pauseMs] of [0, 0, 1000, 2000, 4000, 8000, 10_000, 10_000].entries()) {
      if (pauseMs > 0) {
        expect(leader.step()).toEqual([]);
        leader.pass(pauseMs - 1);
        expect(leader.step()).toEqual([]);
        leader.pass(1);
      }
      expect(leader.step()).toEqual(["map 0 on a"]);
      leader.do(fail(ref("map", 0, attempt), failure("no space", undefined, "lost")));
    }
  });

  it("measures a task's delay from its loss, even if no slot was free", () => {
    const leader = new Leader(register("a", 1), submit(1, 1));
    expect(leader.step()).toEqual(["map 0 on a"]);
    leader.do(lose("a"), register("b", 1));
    expect(leader.step()).toEqual(["map 0 on b"]);
    leader.do(lose("b"));
    expect(leader.step()).toEqual([]);
    leader.pass(999);
    leader.do(register("c", 1));
    expect(leader.step()).toEqual([]);
    leader.pass(1);
    expect(leader.step()).toEqual(["map 0 on c"]);
  });

  it("runs other tasks during the delay of a lost one", () => {
    const leader = new Leader(register("a", 1), submit(2, 1));
    for (const attempt of [0, 1]) {
      expect(leader.step()).toEqual(["map 0 on a"]);
      leader.do(fail(ref("map", 0, attempt), failure("no space", undefined, "lost")));
    }
    expect(leader.step()).toEqual(["map 1 on a"]);
  });

  it("preempts no reduce for a map during its delay", () => {
    const leader = new Leader(register("a", 1), submit(1, 1, { slowStart: 0 }));
    for (const attempt of [0, 1]) {
      expect(leader.step()).toEqual(["map 0 on a"]);
      leader.do(fail(ref("map", 0, attempt), failure("no space", undefined, "lost")));
    }
    leader.do(assign(ref("reduce", 0, 0), "a"));
    expect(leader.step()).toEqual([]);
    leader.pass(1000);
    expect(leader.step()).toEqual(["kill reduce 0"]);
    expect(leader.step()).toEqual(["map 0 on a"]);
  });

  it("assigns nothing to excluded and lost workers", () => {
    const leader = new Leader(register("a"), register("b"), submit(5, 1));
    leader.excluded.add(workerName("a"));
    expect(leader.step()).toEqual(["map 0 on b", "map 1 on b"]);
    leader.excluded.clear();
    leader.do(lose("b"));
    expect(leader.step()).toEqual(["map 0 on a", "map 1 on a"]);
  });

  it("makes a bounded number of commands at a time", () => {
    const leader = new Leader(register("a", 5000), submit(3000, 1));
    expect(leader.step()).toHaveLength(PLAN_COMMANDS_MAX);
    expect(leader.step()[0]).toBe(`map ${PLAN_COMMANDS_MAX} on a`);
  });
});

describe("plan, with several jobs", () => {
  it("gives each job an equal share of the slots, and unused ones to the others", () => {
    const leader = new Leader(
      register("a", 8),
      submit(100, 1, { job: A }),
      submit(100, 1, { job: B }),
      submit(1, 1, { job: JOB }),
    );
    leader.step();
    expect([A, B, JOB].map((job) => held(leader.state, job))).toEqual([4, 3, 1]);
  });

  it("gives the next slots to a later job, until it has its share", () => {
    const leader = new Leader(register("a", 4), submit(100, 1, { job: A }));
    leader.step();
    leader.do(submit(100, 1, { job: B }));
    for (const task of [0, 1]) leader.do(succeed(ref("map", task, 0, A)));
    leader.step();
    expect([A, B].map((job) => held(leader.state, job))).toEqual([2, 2]);
  });

  it("serves a higher priority first, and then the others", () => {
    const leader = new Leader(
      register("a", 4),
      submit(100, 1, { job: A }),
      submit(3, 1, { job: B, priority: 1 }),
    );
    leader.step();
    expect([A, B].map((job) => held(leader.state, job))).toEqual([1, 3]);
  });
});

describe("plan, near the input", () => {
  const labels = [
    { label: "h1", tasks: [0, 2, 4] },
    { label: "h2", tasks: [1, 3] },
    { label: "r1", tasks: [5] },
  ];
  const near = (host: string, rack = "") => ({ host, rack });

  it("assigns a map to a host that has its input", () => {
    const leader = new Leader(
      register("a", 2, near("h1")),
      register("b", 2, near("h2")),
      submit(5, 1, { mapHosts: labels }),
    );
    expect(leader.step().sort()).toEqual(["map 0 on a", "map 1 on b", "map 2 on a", "map 3 on b"]);
  });

  it("assigns maps without known hosts to any worker, without waiting", () => {
    const leader = new Leader(register("a", 9), submit(8, 1, { mapHosts: labels }));
    expect(leader.step()).toEqual(["map 6 on a", "map 7 on a"]);
  });

  it("waits half a second for a host, and then half a second for a rack", () => {
    const leader = new Leader(
      register("a", 9, near("h9", "r1")),
      submit(6, 1, { mapHosts: labels }),
    );
    expect(leader.step()).toEqual([]);
    leader.pass(499);
    expect(leader.step()).toEqual([]);
    leader.pass(1);
    expect(leader.step()).toEqual(["map 5 on a"]);
    leader.pass(500);
    expect(leader.step()).toHaveLength(5);
  });

  it("waits again after it has found a host", () => {
    const leader = new Leader(
      register("a", 1, near("h1")),
      submit(3, 1, {
        mapHosts: [
          { label: "h1", tasks: [2] },
          { label: "h2", tasks: [0, 1] },
        ],
      }),
    );
    expect(leader.step()).toEqual(["map 2 on a"]);
    leader.do(succeed(ref("map", 2, 0)), register("b", 1, near("h3")));
    leader.excluded.add(workerName("a"));
    expect(leader.step()).toEqual([]);
    leader.pass(900);
    leader.do(register("c", 1, near("h2")));
    expect(leader.step()).toEqual(["map 0 on c"]);
    leader.pass(999);
    expect(leader.step()).toEqual([]);
    leader.pass(1);
    expect(leader.step()).toEqual(["map 1 on b"]);
  });

  it("gives the slots to other jobs meanwhile", () => {
    const leader = new Leader(
      register("a", 2, near("h9")),
      submit(2, 1, { job: A, mapHosts: [{ label: "h1", tasks: [0, 1] }] }),
      submit(2, 1, { job: B }),
    );
    leader.step();
    expect([A, B].map((job) => held(leader.state, job))).toEqual([0, 2]);
  });

  it("does not wait for a retry", () => {
    const leader = new Leader(
      register("a", 1, near("h1")),
      register("b", 1, near("h9")),
      submit(1, 1, { mapHosts: [{ label: "h1", tasks: [0] }] }),
    );
    expect(leader.step()).toEqual(["map 0 on a"]);
    leader.do(fail(ref("map", 0, 0)));
    expect(leader.step()).toEqual(["map 0 on b"]);
  });
});

describe("plan, of reduces", () => {
  /** A job whose maps are completed. */
  function reducing(reduces: number, ...workers: ReturnType<typeof register>[]): Leader {
    const leader = new Leader(...workers, submit(2, reduces));
    leader.step();
    leader.do(succeed(ref("map", 0, 0)), succeed(ref("map", 1, 0)));
    return leader;
  }

  it("assigns a reduce to a worker with many of its bytes, and to any if they are spread", () => {
    const leader = reducing(3, register("a", 2), register("b", 1), register("c", 1));
    const shares = [
      [["c", 0.9]],
      [
        ["c", 0.8],
        ["b", 0.6],
      ],
      [["b", 0.3]],
    ] as const;
    leader.regionShares = (_, partition) =>
      shares[partition]!.map(([id, share]) => ({ worker: workerId(id), share }));
    expect(leader.step()).toEqual(["reduce 0 on c", "reduce 1 on b", "reduce 2 on a"]);
  });

  it("starts reduces when the job's share of maps is completed, and leaves most slots to maps", () => {
    const leader = new Leader(register("a", 8), submit(100, 50, { slowStart: 0.02 }));
    leader.step();
    for (const task of [0, 1]) leader.do(succeed(ref("map", task, 0)));
    expect(leader.step()).toEqual(["reduce 0 on a", "reduce 1 on a"]);
    leader.do(succeed(ref("map", 2, 0)));
    expect(leader.step()).toEqual(["map 8 on a"]);
  });

  it("lets no task wait behind a waiting reduce, which may need that task's output", () => {
    const workers = [..."abcd"].map((name) => register(name, 1));
    const leader = new Leader(...workers, submit(20, 2, { slowStart: 0 }));
    for (const [task, name] of [..."abcd"].entries()) leader.do(assign(ref("map", task, 0), name));
    leader.waitingPerSlot = 2;
    // A reduce takes one of the eight places, and nothing may wait behind it.
    expect(leader.step()).toEqual([
      ...["reduce 0 on d", "map 4 on c", "map 5 on b", "map 6 on a"],
      ...["map 7 on a", "map 8 on b", "map 9 on c"],
    ]);
  });

  it("leaves most slots to maps, even if many maps are queued on the workers", () => {
    const workers = [..."abcdefgh"].map((name) => register(name, 1));
    const leader = new Leader(...workers, submit(200, 50, { slowStart: 0 }));
    leader.waitingPerSlot = 8;
    for (let round = 0; round < 8; round++) leader.step();
    const { map, reduce } = leader.state.jobs.get(JOB)!;
    expect(map.running.size).toBeGreaterThan(40);
    expect(reduce.running.size).toBe(2);
  });

  it("gives all slots to reduces if no map waits", () => {
    const leader = new Leader(register("a", 4), submit(4, 50, { slowStart: 0 }));
    leader.step();
    leader.do(succeed(ref("map", 0, 0)), succeed(ref("map", 1, 0)));
    // One slot was taken by a reduce from the start.
    expect(leader.step()).toEqual(["map 3 on a", "reduce 1 on a"]);
  });
});

describe("plan, when reduces hold the slots that a lost map needs", () => {
  /** A worker full of reduces, and one whose map outputs are lost. */
  function stuck(slots: number): Leader {
    const leader = new Leader(register("a", slots), submit(3, 50));
    for (let i = 0; i < 3; i++) {
      leader.step();
      leader.do(...[0, 1, 2].map((task) => succeed(ref("map", task, 0))));
    }
    leader.step();
    expect(leader.state.jobs.get(JOB)!.reduce.running.size).toBe(slots);
    return leader;
  }

  it("preempts the latest reduces, one for each waiting map and at most half of them", () => {
    const leader = stuck(8);
    leader.do(...[0, 1, 2].map((task) => loseOutput(ref("map", task, 0))));
    expect(leader.step()).toEqual(["kill reduce 7", "kill reduce 6", "kill reduce 5"]);
    expect(leader.step()).toEqual(["map 0 on a", "map 1 on a", "map 2 on a"]);
    const one = stuck(2);
    one.do(...[0, 1, 2].map((task) => loseOutput(ref("map", task, 0))));
    expect(one.step()).toEqual(["kill reduce 1"]);
  });

  it("counts slots, not the maps that wait for the only one", () => {
    const workers = [..."abcdefgh"].map((name) => register(name, 1));
    const leader = new Leader(...workers, submit(100, 50, { slowStart: 0 }));
    for (const [task, name] of [..."abcdefg"].entries())
      leader.do(assign(ref("reduce", task, 0), name));
    for (let task = 0; task < 9; task++) leader.do(assign(ref("map", task, 0), "h"));
    expect(leader.step()).toEqual(["kill reduce 6", "kill reduce 5", "kill reduce 4"]);
  });

  it("preempts the only reduce", () => {
    const leader = stuck(1);
    leader.do(loseOutput(ref("map", 1, 0)));
    expect(leader.step()).toEqual(["kill reduce 0"]);
    expect(leader.step()).toEqual(["map 1 on a"]);
    leader.do(succeed(ref("map", 1, 1)));
    expect(leader.step()).toEqual(["reduce 0 on a"]);
  });

  it("also preempts reduces that wait for a slot", () => {
    const leader = stuck(2);
    leader.do(assign(ref("reduce", 2, 0), "a"), loseOutput(ref("map", 0, 0)));
    expect(leader.step()).toEqual(["kill reduce 2", "kill reduce 1"]);
    expect(leader.step()).toEqual(["map 0 on a"]);
  });

  it("waits a second before it preempts more", () => {
    const leader = stuck(8);
    leader.do(loseOutput(ref("map", 0, 0)));
    const commands = leader.plan();
    expect(commands).toHaveLength(1);
    // The command is applied, but the slot is not free until the worker has received the message.
    expect(leader.plan()).toEqual([]);
    leader.pass(1000);
    expect(leader.plan()).toHaveLength(1);
  });
});

/**
 * Which attempts get a backup, and where the backup gets a slot.
 */

import { describe, expect, it } from "vitest";
import {
  fail,
  loseOutput,
  ref,
  register,
  submit,
  succeed,
} from "../../../../test/scheduler/support/commands.ts";
import { Leader } from "../../../../test/scheduler/support/leader.ts";
import { jobId, workerName } from "../../../base/ids.ts";

describe("plan, of backups", () => {
  /** Ten maps on ten workers; an eleventh is free. All but the first are half done after 5 s. */
  function slow(share: number, options = {}): Leader {
    const workers = [..."abcdefghij"].map((name) => register(name, 1));
    const leader = new Leader(...workers, submit(10, 1, { speculation: true, ...options }));
    leader.step();
    leader.pass(5000);
    leader.do(register("k", 1));
    for (let task = 0; task < 10; task++) {
      leader.progress(ref("map", task, 0), task === 0 ? share : 0.5);
    }
    return leader;
  }

  it("starts one for the attempt that would end last, on another worker", () => {
    const leader = slow(0.1);
    expect(leader.step()).toEqual(["backup of map 0 on k"]);
    leader.pass(5000);
    expect(leader.step()).toEqual([]);
  });

  it("starts one for an attempt that has read all its input and does not end", () => {
    const leader = slow(1);
    for (let task = 1; task < 10; task++) leader.do(succeed(ref("map", task, 0)));
    expect(leader.step()).toEqual([]);
    leader.pass(2400);
    expect(leader.step()).toEqual([]);
    leader.pass(1000);
    expect(leader.step()).toEqual([expect.stringMatching(/^backup of map 0 on /)]);
  });

  it("starts none if all attempts are about as fast", () => {
    expect(slow(0.45).step()).toEqual([]);
  });

  it("starts none that would not end sooner", () => {
    const leader = slow(0.1);
    leader.pass(5000);
    for (let task = 0; task < 10; task++) {
      leader.progress(ref("map", task, 0), task === 0 ? 0.7 : 0.95);
    }
    expect(leader.step()).toEqual([]);
  });

  it("starts none for a job without backups", () => {
    expect(slow(0.1, { speculation: false }).step()).toEqual([]);
  });

  it("starts none for new attempts", () => {
    const leader = slow(0.1);
    leader.pass(-3000);
    expect(leader.step()).toEqual([]);
  });

  it("compares the last attempt with the completed ones", () => {
    const leader = slow(0.1);
    for (let task = 1; task < 10; task++) leader.do(succeed(ref("map", task, 0)));
    expect(leader.step()).toEqual([expect.stringMatching(/^backup of map 0 on /)]);
  });

  it("finds an attempt without any progress", () => {
    const leader = slow(0);
    for (let task = 1; task < 10; task++) leader.do(succeed(ref("map", task, 0)));
    // At one and a half times the duration of the others, it may only be late.
    leader.pass(2500);
    expect(leader.step()).toEqual([]);
    leader.pass(1000);
    expect(leader.step()).toEqual([expect.stringMatching(/^backup of map 0 on /)]);
  });

  it("starts one before waiting tasks only if the attempt is far behind", () => {
    const waiting = slow(0.2, { mapTasks: 20 });
    expect(waiting.step()).toEqual(["map 10 on k"]);
    const urgent = slow(0.01, { mapTasks: 20 });
    expect(urgent.step()).toEqual(["backup of map 0 on k"]);
  });

  it("uses at most a tenth of the slots", () => {
    const workers = [...Array(40).keys()].map((name) => register(`w${name}`, 1));
    const leader = new Leader(...workers, submit(40, 1, { speculation: true }));
    leader.step();
    leader.pass(5000);
    leader.do(register("free", 20));
    for (let task = 0; task < 40; task++) {
      leader.progress(ref("map", task, 0), task < 9 ? 0.1 : 0.5);
    }
    expect(leader.step()).toHaveLength(6);
  });

  it("does not count a reduce as slow while it waits for maps", () => {
    const workers = [..."abcdefghij"].map((name) => register(name, 1));
    const leader = new Leader(...workers, submit(1, 10, { speculation: true, slowStart: 0 }));
    leader.step();
    leader.do(succeed(ref("map", 0, 0)));
    leader.step();
    leader.pass(5000);
    leader.do(register("k", 2));
    for (let task = 0; task < 10; task++) {
      leader.progress(ref("reduce", task, 0), task === 0 ? 0.1 : 0.5);
    }
    leader.do(loseOutput(ref("map", 0, 0)));
    expect(leader.step()).toEqual(["map 0 on k"]);
    leader.pass(1000);
    expect(leader.step()).toEqual([]);
    leader.do(succeed(ref("map", 0, 1)));
    leader.pass(4000);
    for (let task = 0; task < 10; task++) {
      leader.progress(ref("reduce", task, 0), task === 0 ? 0.15 : 0.9);
    }
    expect(leader.step()).toEqual(["backup of reduce 0 on k"]);
  });
});

describe("plan, of backups of maps that reduces wait for", () => {
  /**
   * A map is very slow on `a`, while the others took a second. Reduces hold all other slots, and
   * some more reduces wait.
   */
  function crawling(options: Parameters<typeof submit>[2] & { slots?: number } = {}): Leader {
    const { slots = 1, ...rest } = options;
    const workers = [register("c", 1), register("b", 1), register("a", slots)];
    const job = submit(2 + slots, 4, { speculation: true, slowStart: 0.5, ...rest });
    const leader = new Leader(...workers, job);
    expect(leader.step()[0]).toBe("map 0 on a");
    leader.pass(1000);
    for (let task = 1; task < 2 + slots; task++) leader.do(succeed(ref("map", task, 0)));
    leader.excluded.add(workerName("a"));
    expect(leader.step()).toEqual(["reduce 0 on b", "reduce 1 on c"]);
    leader.excluded.clear();
    leader.pass(4000);
    leader.progress(ref("map", 0, 0), 0.01);
    return leader;
  }

  it("preempts the latest reduce, and gives its slot to the backup", () => {
    const leader = crawling();
    expect(leader.step()).toEqual(["kill reduce 1"]);
    expect(leader.step()).toEqual(["backup of map 0 on c"]);
    leader.pass(1000);
    expect(leader.step()).toEqual([]);
    leader.do(succeed(ref("map", 0, 1)));
    expect(leader.step().sort()).toEqual(["reduce 1 on a", "reduce 2 on c"]);
  });

  it("gets a free slot before reduces that would only wait in it", () => {
    const leader = new Leader(
      register("b", 1),
      register("a", 1),
      submit(2, 4, { speculation: true, slowStart: 0.5 }),
    );
    expect(leader.step()).toEqual(["map 0 on a", "map 1 on b"]);
    leader.pass(3000);
    leader.do(succeed(ref("map", 1, 0)));
    leader.step();
    // Slow enough for a backup, but not for one while other tasks wait.
    for (let step = 1; step <= 10; step++) {
      leader.pass(400);
      leader.progress(ref("map", 0, 0), step / 20);
    }
    leader.do(register("d", 2));
    expect(leader.step()).toEqual(["backup of map 0 on d", "reduce 1 on d"]);
  });

  it("preempts a reduce even if the worker with the map has a free slot", () => {
    const leader = crawling({ slots: 2, reduceTasks: 2 });
    expect(leader.step()).toEqual(["kill reduce 1"]);
    expect(leader.step()).toEqual(["backup of map 0 on c", "reduce 1 on a"]);
  });

  it("preempts none where a backup is impossible", () => {
    const leader = crawling();
    leader.excluded.add(workerName("b")).add(workerName("c"));
    expect(leader.step()).toEqual([]);
    leader.excluded.delete(workerName("b"));
    expect(leader.step()).toEqual(["kill reduce 0"]);
  });

  it("preempts none where a backup of the map has failed", () => {
    const leader = crawling();
    leader.step();
    leader.step();
    leader.do(fail(ref("map", 0, 1)));
    expect(leader.step()).toEqual(["reduce 1 on c"]);
    leader.pass(1000);
    expect(leader.step()).toEqual(["kill reduce 0"]);
  });

  it("waits a second before it preempts more", () => {
    const leader = crawling();
    expect(leader.plan()).toHaveLength(1);
    expect(leader.plan()).toEqual([]);
    leader.pass(1000);
    expect(leader.plan()).toHaveLength(1);
  });

  it("preempts none for a job without backups", () => {
    expect(crawling({ speculation: false }).step()).toEqual([]);
  });

  it("preempts at most as many as there may be backups", () => {
    const workers = [...Array(20).keys()].map((name) => register(`w${name}`, 1));
    const job = submit(20, 20, { speculation: true, slowStart: 0.5 });
    const leader = new Leader(...workers, job);
    leader.step();
    leader.pass(1000);
    for (let task = 4; task < 20; task++) leader.do(succeed(ref("map", task, 0)));
    leader.step();
    leader.pass(4000);
    for (let task = 0; task < 4; task++) leader.progress(ref("map", task, 0), 0.01);
    expect(leader.step()).toEqual(["kill reduce 15", "kill reduce 14"]);
    expect(leader.step()).toHaveLength(2);
    leader.pass(1000);
    expect(leader.step()).toEqual([]);
  });

  it("preempts at most that many in all jobs together", () => {
    const [a, b] = [jobId("a-job"), jobId("b-job")];
    const options = { speculation: true, slowStart: 0.5 };
    const leader = new Leader(
      ...["w4", "w3", "w2", "w1"].map((name) => register(name, 1)),
      submit(2, 2, { job: a, ...options }),
      submit(2, 2, { job: b, ...options }),
    );
    leader.step();
    leader.pass(1000);
    leader.do(succeed(ref("map", 1, 0, a)), succeed(ref("map", 1, 0, b)));
    expect(leader.step()).toHaveLength(2);
    leader.pass(4000);
    for (const job of [a, b]) leader.progress(ref("map", 0, 0, job), 0.01);
    expect(leader.step()).toEqual(["kill reduce 0"]);
  });
});

import { describe, expect, it } from "vitest";
import {
  assign,
  JOB,
  kill,
  ref,
  register,
  submit,
  succeed,
} from "../../../../test/scheduler/support/commands.ts";
import { Leader } from "../../../../test/scheduler/support/leader.ts";
import { attemptOf } from "../state.ts";
import { AttemptClock } from "./attempt-clock.ts";

describe("an AttemptClock", () => {
  it("has the start time of an attempt, and its completed part", () => {
    const leader = new Leader(register("a"), submit(2, 1));
    leader.pass(5);
    leader.step();
    leader.progress(ref("map", 0, 0), 0.25);
    const reading = leader.clock.reading(attemptOf(leader.state, ref("map", 0, 0))!);
    expect(reading).toMatchObject({ startMs: 5, startShare: 0, share: 0.25 });
  });

  it("has the time of the last progress, and the largest step", () => {
    const leader = new Leader(register("a"), submit(1, 1));
    leader.step();
    const map = ref("map", 0, 0);
    for (const share of [0.1, 0.5, 0.6, 0.6]) {
      leader.pass(100);
      leader.progress(map, share);
    }
    const reading = leader.clock.reading(attemptOf(leader.state, map)!);
    expect(reading).toMatchObject({ movedMs: 300, stepShare: 0.4 });
  });

  it("keeps the input size of completed attempts with their durations", () => {
    const leader = new Leader(register("a", 1), submit(3, 1));
    leader.sizeOf = ({ task }) => 10 * task;
    for (const task of [0, 1, 2]) {
      leader.step();
      leader.do(succeed(ref("map", task, 0)));
    }
    expect(leader.clock.sizesBytes(JOB, "map")).toEqual([0, 10, 20]);
  });

  it("keeps the durations of the last 256 completed attempts", () => {
    const leader = new Leader(register("a", 1), submit(300, 1));
    for (let task = 0; task < 300; task++) {
      leader.step();
      leader.pass(task);
      leader.do(succeed(ref("map", task, 0)));
    }
    const durations = leader.clock.durationsMs(JOB, "map");
    expect([durations.length, durations[0], durations.at(-1)]).toEqual([256, 44, 299]);
  });

  it("forgets ended jobs, and attempts without success", () => {
    const leader = new Leader(register("a", 1), submit(1, 0));
    leader.step();
    const attempt = attemptOf(leader.state, ref("map", 0, 0))!;
    leader.do(kill(attempt));
    expect(leader.clock.reading(attempt)).toBeUndefined();
    leader.step();
    leader.do(succeed(ref("map", 0, 1)));
    expect(leader.clock.durationsMs(JOB, "map")).toEqual([]);
  });

  it("measures attempts of an earlier leader from their first report", () => {
    const leader = new Leader(register("a"), submit(2, 1));
    leader.step();
    const clock = new AttemptClock(leader.state);
    const attempt = attemptOf(leader.state, ref("map", 0, 0))!;
    expect(clock.reading(attempt)).toBeUndefined();
    clock.progressed(attempt, 0.5, 100);
    clock.progressed(attempt, 0.75, 200);
    expect(clock.reading(attempt)).toMatchObject({ startMs: 100, startShare: 0.5, share: 0.75 });
    // The whole attempt would have taken 400 ms.
    for (const effect of leader.do(succeed(attempt))) clock.applied(effect, 300);
    expect(clock.durationsMs(JOB, "map")).toEqual([400]);
  });

  it("measures an attempt that waited for a slot from the time at which it got one", () => {
    const leader = new Leader(register("a", 1), submit(3, 1));
    for (const task of [0, 1, 2]) leader.do(assign(ref("map", task, 0), "a"));
    for (const task of [0, 1, 2]) {
      leader.pass(10 * (task + 1));
      leader.do(succeed(ref("map", task, 0)));
    }
    expect(leader.clock.durationsMs(JOB, "map")).toEqual([10, 20, 30]);
  });

  it("is not affected if a waiting attempt ends", () => {
    const leader = new Leader(register("a", 1), submit(3, 1));
    for (const task of [0, 1, 2]) leader.do(assign(ref("map", task, 0), "a"));
    leader.pass(5000);
    leader.do(kill(ref("map", 1, 0)));
    const running = attemptOf(leader.state, ref("map", 0, 0))!;
    expect(leader.clock.reading(running)).toMatchObject({ startMs: 0 });
  });

  it("measures reduces from the end of the last map, for which they have waited", () => {
    const leader = new Leader(register("a", 3), submit(2, 1, { slowStart: 0 }));
    leader.step();
    leader.step();
    leader.do(succeed(ref("map", 0, 0)));
    leader.step();
    leader.progress(ref("reduce", 0, 0), 0.2);
    leader.pass(1000);
    leader.do(succeed(ref("map", 1, 0)));
    const reading = leader.clock.reading(attemptOf(leader.state, ref("reduce", 0, 0))!);
    expect(reading).toMatchObject({ startMs: 1000, startShare: 0.2, share: 0.2 });
  });
});

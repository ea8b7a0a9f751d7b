import { createHook } from "node:async_hooks";
import { PerformanceObserver } from "node:perf_hooks";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { LeftRunning } from "./left-running.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("LeftRunning waits for no timer when Node tells of collected garbage", async () => {
  const observer = new PerformanceObserver(() => {});
  observer.observe({ entryTypes: ["gc"] });
  const timers: string[] = [];
  const hook = createHook({
    init(_id, type) {
      const { stack = "" } = new Error(type);
      if (type === "Timeout" && stack.includes("left-running.ts")) timers.push(stack);
    },
  }).enable();
  const leftRunning = new LeftRunning();
  collectGarbage();
  expect(await leftRunning.settle()).toEqual([]);
  hook.disable();
  observer.disconnect();
  expect(timers).toEqual([]);
});

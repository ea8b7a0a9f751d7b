import { expect, test } from "vitest";
import { type Failure, failureInWords } from "../api/results/failure.ts";
import { canReplay, replayCommandLine } from "./replay-command.ts";

const at = (file: string): Failure => ({
  ...failureInWords("failed", "USER_CODE", "no number"),
  record: { ordinal: 3, file, offset: 7, excerpt: "x" },
});

const HERE = { isLocal: true, inputs: ["in"] };
const CLUSTER = { isLocal: false, inputs: ["/in"] };

test("replayCommand names the run and the task, and the step if it is needed", () => {
  const attempt = { phase: "map", task: 1204 } as const;
  expect(replayCommandLine({ id: "r-1" }, attempt)).toBe("sheaf replay r-1 map/1204");
  const step = { step: 2, iteration: 1 };
  expect(replayCommandLine({ id: "r-1" }, attempt, step)).toBe(
    "sheaf replay r-1 map/1204 --step 2.1",
  );
});

test("canReplay: any failure of the job's code here, and records of input files of a cluster", () => {
  const [map, reduce] = [{ phase: "map" }, { phase: "reduce" }] as const;
  expect(canReplay(HERE, reduce, at(""))).toBe(true);
  expect(canReplay(HERE, map, { ...at("/in"), kind: "lost" })).toBe(false);
  expect(canReplay({ ...HERE, inputs: ["-"] }, map, at("/tmp/standard input"))).toBe(false);
  for (const file of ["/data/in.txt", "s3://logs/a", "C:\\in.txt", "file:///caf%E9"]) {
    expect(canReplay(CLUSTER, map, at(file))).toBe(true);
  }
  expect(canReplay(CLUSTER, map, at("partition 0 of the output of step 1"))).toBe(false);
  expect(canReplay(CLUSTER, reduce, at(""))).toBe(false);
});

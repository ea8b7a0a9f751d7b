import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { attemptNumber, incarnation, jobId, taskIndex } from "../../base/ids.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import { IncarnationFolder } from "./incarnation-folder.ts";

const JOB = jobId("j");

let root: string;
let folder: IncarnationFolder;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sheaf-life-"));
  folder = new IncarnationFolder(root, incarnation("life-1"));
});
afterEach(() => rmSync(root, { recursive: true }));

function ref(attempt: number): AnyAttemptRef {
  return { job: JOB, phase: "map", task: taskIndex(3), attempt: attemptNumber(attempt) };
}

test("removes the files of one attempt, and none of another with a similar name", async () => {
  folder.makeJob(JOB);
  for (const name of ["map-3-1", "map-3-1.spill-0", "map-3-10", "map-3-10.spill-0", "map-3-12"]) {
    writeFileSync(join(folder.job(JOB), name), "");
  }
  await folder.removeAttempt(ref(1));
  expect(readdirSync(folder.job(JOB)).sort()).toEqual(["map-3-10", "map-3-10.spill-0", "map-3-12"]);
});

test("has no files of an attempt whose job has no folder", async () => {
  await folder.removeAttempt(ref(1));
  expect(readdirSync(folder.path)).toEqual([]);
});

test("creates a job's folder again after the job was forgotten", async () => {
  folder.makeJob(JOB);
  await folder.removeJob(JOB);
  expect(readdirSync(folder.path)).toEqual([]);
  folder.makeJob(JOB);
  expect(readdirSync(folder.path)).toEqual([JOB]);
});

test("creates it again even while the old one is being removed", async () => {
  folder.makeJob(JOB);
  writeFileSync(join(folder.job(JOB), "map-3-0"), "");
  const removal = folder.removeJob(JOB);
  folder.makeJob(JOB);
  writeFileSync(join(folder.job(JOB), "map-3-1"), "");
  await removal;
  expect(readdirSync(folder.path)).toEqual([JOB]);
  expect(readdirSync(folder.job(JOB))).toEqual(["map-3-1"]);
});

import { join } from "node:path";
import { expect, test } from "vitest";
import { ENVIRONMENT_BYTES_MAX, INPUTS_BYTES_MAX, INPUTS_MAX } from "../rpc/limits.ts";
import { prepareJob } from "./prepare-job.ts";

const cwd = join(import.meta.dirname, "../../../examples");
const prepare = (inputs: readonly string[], environment: Readonly<Record<string, string>> = {}) =>
  prepareJob("word-count.ts", { cwd, inputs, output: "out", environment });

test("too many inputs are refused before anything is sent", async () => {
  const inputs = Array.from({ length: 2 * INPUTS_MAX }, (_, i) => `${i}.txt`);
  const error = {
    code: "USAGE",
    message:
      "Cannot send the job's inputs to a cluster: there are 200,000 of them, and 100,000 is " +
      "the limit. Name a folder or a glob instead.",
  };
  await expect(prepare(inputs)).rejects.toMatchObject(error);
});

test("too long names of inputs, and too long variables, are refused", async () => {
  const long = "x".repeat(4000);
  const tooMany = Math.ceil(INPUTS_BYTES_MAX / long.length);
  const inputs = Array.from({ length: tooMany }, (_, i) => `${long}${i}`);
  await expect(prepare(inputs)).rejects.toThrow(/^Cannot send the job's inputs to a cluster: /);
  const values = Array.from({ length: 20 }, (_, i) => [`V${i}`, "é".repeat(60_000)] as const);
  expect(20 * 120_000).toBeGreaterThan(ENVIRONMENT_BYTES_MAX);
  const refused = prepare(["in"], Object.fromEntries(values));
  await expect(refused).rejects.toThrow(/^Cannot send the job's environment to a cluster: /);
});

test("a time zone in the variables gets a warning, since no task would have it", async () => {
  const { warnings } = await prepare(["in"], { TZ: "Asia/Tokyo" });
  expect(warnings).toEqual([expect.stringContaining("TZ does not change the time zone of tasks")]);
});

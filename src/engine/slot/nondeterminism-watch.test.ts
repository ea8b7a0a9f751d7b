import crypto, { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { NondeterminismWatch } from "./nondeterminism-watch.ts";

const BUNDLE: JobBundle = {
  code: "",
  map: '{"version":3,"sources":[],"mappings":""}',
  hash: "0".repeat(64),
  entry: "/job.ts",
  entryName: "job",
  cwd: "/",
  warnings: [],
};

/** All that a watch replaces, with the descriptors of the properties. */
function functions(): unknown[] {
  const owners = [globalThis.crypto, crypto, performance, Math, Date, Date.prototype, process];
  const own = owners.map((owner) => Object.getOwnPropertyDescriptors(owner));
  return [Date, Object.getOwnPropertyDescriptor(globalThis, "Date"), randomUUID, ...own];
}

test("a watch leaves every function as it was", () => {
  const before = functions();
  const watch = new NondeterminismWatch(BUNDLE);
  expect(randomUUID).not.toBe(before[2]);
  const [day, uuid] = [new Date(5), randomUUID()];
  watch.stop();
  expect(functions()).toEqual(before);
  expect(day).toBeInstanceOf(Date);
  expect(uuid).toMatch(/^[0-9a-f-]{36}$/);
});

test("a watch does not note calls of others than the job", () => {
  const watch = new NondeterminismWatch(BUNDLE);
  Math.random();
  expect(new Date()).toBeInstanceOf(Date);
  expect(watch.stop()).toEqual([]);
});

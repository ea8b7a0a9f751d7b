/** `perSecond` holds for a whole run, however many tasks make the calls. */

import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { ClusterProcesses } from "../cluster/support/cluster-processes.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const JOBS = `import * as s from "sheaf";
  const input = s.source({ pieces: () => [0, 1, 2, 3], read: (at) => Array.from({ length: 10 }, (_, n) => 10 * at + n) });
  const calls = { perSecond: 20 };
  export const mapped = s.from(input).mapAsync(async () => Date.now(), calls);
  export const reduced = s.from(input).distinct().mapAsync(async () => Date.now(), calls);
  export const job = s.defineJob({
    input, calls, intermediate: { key: s.int(), value: s.int() },
    map: async (_, n, emit) => emit(n, Date.now()), reduce: s.identity,
  });`;

async function expectRate(folder: RunFolder, name: string, ...flags: string[]): Promise<void> {
  const words = ["run", `jobs.js#${name}`, "-o", "out", "-R", "4", ...flags];
  const { code, stderr } = await sheaf(folder.path, ...words);
  expect(code, stderr).toBe(0);
  const parts = readdirSync(folder.at("out")).filter((part) => part.startsWith("part-"));
  const times = parts
    .flatMap((part) => folder.read(`out/${part}`).match(/\d{13}/g) ?? [])
    .map(Number);
  expect(times).toHaveLength(40);
  // The calls take 1,950 ms. With a limit for each task, two slots would need 900 ms.
  expect(Math.max(...times) - Math.min(...times)).toBeGreaterThan(1700);
}

test.each(["mapped", "reduced", "job"])("the slots of a run share the rate: %s", async (name) => {
  using folder = new RunFolder({ "jobs.js": JOBS });
  await expectRate(folder, name, "--slots", "2");
});

test("the workers of a cluster share the rate", async () => {
  using folder = new RunFolder({ "jobs.js": JOBS });
  await using cluster = await ClusterProcesses.start(folder, 2);
  await expectRate(folder, "mapped", "--masters", cluster.address);
});

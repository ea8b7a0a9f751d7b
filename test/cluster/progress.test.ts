/**
 * What a cluster reports about a running job besides its events.
 */

import { expect, test } from "vitest";
import type { JobEvent } from "../../src/api/results/report.ts";
import { sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses, type ListedJob } from "./support/cluster-processes.ts";

test("a record that takes long is reported with its position, and the history keeps it", async () => {
  using folder = new ClusterFolder({
    "stuck/a.txt": "one\ntwo\nthree\n",
    "stuck.ts": jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line) {
    if (line === "two") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  },
  reduce: sum,`,
    }),
  });
  await using cluster = await ClusterProcesses.start(folder, 1);
  const { command } = cluster.beginOn(folder.at("stuck"), "stuck.ts", "--json");
  await command.shows('"excerpt":"two"');
  command.process.kill("SIGINT");
  const { stdout } = await command.ended();
  const events = stdout.trimEnd().split("\n");
  const told = events
    .map((line) => JSON.parse(line) as JobEvent)
    .flatMap((event) => {
      return event.type === "progress" ? (event.slowRecord ?? []) : [];
    });
  const { elapsedMs, ...last } = told.at(-1)!;
  const record = { ordinal: 1, file: folder.at("stuck/a.txt"), offset: 4, excerpt: "two" };
  expect(last).toEqual({ phase: "map", task: 0, record });
  expect(elapsedMs).toBeGreaterThanOrEqual(10_000);
  const [{ job }] = (await cluster.jobs()) as [ListedJob];
  const status = await sheaf(folder.path, "status", job, "--masters", cluster.address);
  expect(status.stdout.replace(/\s+/g, " ")).toMatch(
    /slow One record took \d+ s, in map 0\. It is in \S+a\.txt at offset 4: two\./,
  );
});

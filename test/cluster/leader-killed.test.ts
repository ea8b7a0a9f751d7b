/** Three real masters and their workers: a job survives the death of the leader. */

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { Command } from "../integration/support/command.ts";
import { shopParts, writeShopQuery } from "../optimizer/support/shop-query.ts";
import { partsIn } from "../spark/support/spark-run.ts";
import { kill } from "./support/cluster-processes.ts";
import { GatedGraph } from "./support/gated-graph.ts";
import { GatedJob } from "./support/gated-job.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const kept = ReusableCluster.forTests();

test.each([
  ["map", 2, 5],
  ["reduce", 0, 2],
] as const)(
  "a job goes on if the leader is killed in the %s phase",
  async (phase, from, attempts) => {
    // On a busy machine, a worker must not be declared lost for a late answer.
    const cluster = await kept.get(3, { masters: 3, pingTimeout: "10s" });
    const gated = new GatedJob(kept.folder, phase, phase, { from });
    const begun = cluster.begin(gated.file);
    await gated.reached(attempts);
    const leader = await cluster.leader();
    await kill(leader.command);
    expect((await cluster.leader()).id).not.toBe(leader.id);
    gated.open();
    const { parts, ended } = await cluster.output(begun);
    expect(parts).toEqual(await kept.folder.expected());
    expect(gated.repeatedTasks()).toEqual([]);
    expect(ended.stderr).toContain(`Lost the leader ${leader.address}`);
  },
);

test("a dataset loses no ended step if the leader and the workers are killed in a round", async () => {
  const cluster = await kept.get(3, { masters: 3, pingTimeout: "10s" });
  const graph = new GatedGraph(kept.folder);
  const begun = cluster.begin(graph.file, ...graph.flags);
  await graph.reached();
  const workers = [...cluster.workers];
  await Promise.all([(await cluster.leader()).command, ...workers].map(kill));
  const lost = graph.notes("opened") - graph.notes("closed");
  graph.open();
  await Promise.all(workers.map((worker) => cluster.restartWorker(worker)));
  const { parts, ended } = await cluster.output(begun);
  expect([1, 2, 3, 4].map((round) => graph.notes(`round ${round}`))).toEqual([1, 1, 2, 1]);
  expect(ended.stderr).not.toContain("still running");
  await expect.poll(() => graph.notes("opened") - graph.notes("closed")).toBe(lost);
  expect(parts).toEqual(await graph.expected());
});

test("a new leader makes the same optimized plan", async () => {
  const cluster = await kept.get(3, { masters: 3, pingTimeout: "10s" });
  const { folder } = kept;
  const output = folder.freshOutput();
  const command = new Command(folder.path, [
    "run",
    writeShopQuery(folder),
    "-o",
    output,
    "--masters",
    cluster.address,
  ]);
  await expect.poll(() => folder.has("shop-reached")).toBe(true);
  await kill((await cluster.leader()).command);
  const expected = await shopParts(folder);
  const { code, stderr } = await command.ended();
  expect(code, stderr).toBe(0);
  expect(stderr).not.toMatch(/restart/i);
  expect(partsIn(output)).toEqual(expected);
});

test("scripts go on if the leader and the workers are killed, and none of them stays", async () => {
  const cluster = await kept.get(3, { masters: 3, pingTimeout: "10s" });
  const { folder } = kept;
  const [begun, gate, output] = ["begun", "gate", "streamed"].map((name) => folder.at(name));
  const waits = `echo $$ >>"${begun}"; until [ -e "${gate}" ]; do sleep 0.1; done; cat`;
  folder.write("map.sh", `#!/bin/sh\n${waits}\n`);
  folder.write("letters", "b\na\nb\n");
  const scripts = ["-file", "map.sh", "-mapper", "map.sh", "-reducer", "uniq -c"];
  const words = ["stream", "letters", ...scripts, "-o", output!, "--masters", cluster.address];
  const command = new Command(folder.path, words);
  await expect.poll(() => folder.has("begun") && folder.read("begun")).toMatch(/\n/);
  const script = ["-o", "stat=", "-p", folder.read("begun").split("\n")[0]!];
  const workers = [...cluster.workers];
  await Promise.all([(await cluster.leader()).command, ...workers].map(kill));
  await expect.poll(() => String(spawnSync("ps", script).stdout)).toMatch(/^\s*(Z|$)/);
  folder.write("gate", "");
  await Promise.all(workers.map((worker) => cluster.restartWorker(worker)));
  const { code, stderr } = await command.ended();
  expect(code, stderr).toBe(0);
  expect(folder.read("streamed/part-00000")).toMatch(/^ +1 a\t\n +2 b\t\n$/);
});

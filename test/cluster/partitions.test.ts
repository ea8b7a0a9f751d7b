/**
 * Network failures that are not reported: an open connection delivers nothing, in one direction or
 * in both, or only one side knows that the connection is closed. Real nodes with a proxy between
 * them.
 */

import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Command, sheaf } from "../integration/support/command.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";
import { TcpProxy } from "./support/tcp-proxy.ts";

let folder: ClusterFolder;
let cluster: ClusterProcesses;
beforeEach(async () => {
  folder = new ClusterFolder();
  cluster = await ClusterProcesses.start(folder, 1);
});
afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/** How the cluster sees its second worker. */
async function second(): Promise<{ state: string }> {
  const words = ["cluster", "--json", "--masters", cluster.address];
  const { stdout } = await sheaf(folder.path, ...words);
  const { workers } = JSON.parse(stdout) as { workers: { worker: string; state: string }[] };
  return workers.find(({ worker }) => worker === "w2")!;
}

describe("between a worker and its master", () => {
  let proxy: TcpProxy;
  let behind: Command;
  let gated: GatedJob;
  beforeEach(async () => {
    proxy = await TcpProxy.start(cluster.address);
    behind = await cluster.addWorker({ masters: proxy.address });
    gated = new GatedJob(folder, "gated-map", "map");
  });
  afterEach(() => proxy[Symbol.asyncDispose]());

  test.each([
    ["of what the worker says nothing arrives", "up"],
    ["of what the master says nothing arrives", "down"],
  ] as const)("%s: it is declared lost, and registers again as soon as it can", async (_, way) => {
    const begun = cluster.begin(gated.file, "--quiet");
    await gated.reached(2);
    proxy.swallow(way);
    await cluster.master.shows("Worker w2 does not answer: it is lost.");
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    const held = gated
      .marks()
      .find(({ pid, attempt }) => attempt === 0 && pid === behind.process.pid)!;
    const again = gated.marks().filter(({ task, attempt }) => task === held.task && attempt > 0);
    expect(again.map(({ pid }) => pid)).toEqual([cluster.workers[0]!.process.pid]);
    proxy.heal();
    await behind.shows("registers again");
    await expect.poll(async () => (await second()).state).toBe("live");
  });

  test("no task is lost if only the master believes that a connection is open", async () => {
    const begun = cluster.begin(gated.file, "--quiet");
    await gated.reached(2);
    proxy.forgetCallers();
    await behind.shows("No leader:");
    await expect.poll(() => behind.stderr.split("Registered with").length).toBe(3);
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(gated.marks().filter(({ attempt }) => attempt > 0)).toEqual([]);
    expect(cluster.master.stderr).not.toContain("it is lost");
  });
});

test("maps run again elsewhere if their worker answers pings, but sends no regions", async () => {
  await using proxy = await TcpProxy.start();
  const hole = await cluster.addWorker({
    flags: ["--advertise", proxy.address, "--fetch-timeout", "300ms"],
  });
  // One worker that fetches from the second one, and another that can run its maps again.
  await cluster.addWorker({ flags: ["--fetch-timeout", "300ms"] });
  const [first] = cluster.workers;
  first!.process.kill("SIGKILL");
  await first!.ended();
  await cluster.master.shows("Worker w1 does not answer: it is lost.");
  const [, address] = /listens on (\S+:\d+)/.exec(hole.stderr)!;
  const [host, port] = address!.split(":");
  proxy.target = { host: host!, port: Number(port) };
  proxy.swallow("up", "down");
  const gated = new GatedJob(folder, "gated-reduce", "reduce");
  // Each map output takes four failed fetches with growing pauses, so each worker gets only one.
  const flags = ["--quiet", "--slowstart", "1", "--split-size", "10KB", "--no-backups"];
  const begun = cluster.begin(gated.file, ...flags);
  // Its own reduce has all regions and waits, so only the master can help the other reduce.
  await gated.reached(1, ({ pid }) => pid === hole.process.pid);
  await cluster.master.shows("A map output is lost");
  gated.open();
  expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
  expect(cluster.master.stderr).not.toContain("Worker w2 does not answer");
  expect(await second()).toMatchObject({ state: expect.stringMatching(/live|excluded/) });
});

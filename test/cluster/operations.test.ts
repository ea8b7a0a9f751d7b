/**
 * What administrators and users do with a running cluster: they give a job environment variables,
 * shut down workers, and ask about jobs that have ended.
 */

import { readdirSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Command, sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";

/**
 * A job that puts out three environment variables. Loading it fails on a node where it can read the
 * token.
 */
const SEEN = jobFile({
  before: `import { isMainThread } from "node:worker_threads";
if (process.env.COLOUR === undefined) throw new Error("It is not given.");
if (!isMainThread && process.env.SHEAF_TOKEN !== undefined) throw new Error("It leaks.");`,
  definition: `  input: text(),
  intermediate: { key: string(), value: nothing() },
  map(_position, _line, emit) {
    emit([process.env.COLOUR, process.env.SHEAF_TOKEN, process.env.LC_OWN].join("|"));
  },
  reduce(_key, _values, emit) { emit(); },
  output: textOutput({ only: "keys" }),`,
});

describe("a cluster with a long ping timeout", () => {
  let folder: ClusterFolder;
  let cluster: ClusterProcesses;
  beforeAll(async () => {
    folder = new ClusterFolder({ "seen.ts": SEEN });
    const own = { SHEAF_TOKEN: "the-secret-of-the-nodes-themselves", LC_OWN: "C" };
    const environment = { ...process.env, ...own };
    cluster = await ClusterProcesses.start(folder, 2, { environment, pingTimeout: "10m" });
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  test("gives a job the submitted variables, and few variables of the nodes", async () => {
    const begun = cluster.begin("seen.ts", "--quiet", "--env", "COLOUR=dark blue", "-R", "1");
    expect((await cluster.output(begun)).parts).toEqual(["dark blue||C\n"]);
  });

  test.each([
    ["has succeeded", (gated: GatedJob) => gated.open(), 0],
    ["was cancelled", (_: GatedJob, { process }: Command) => process.kill("SIGINT"), 130],
  ] as const)("keeps nothing on its workers' disks of a job that %s", async (how, end, code) => {
    const gated = new GatedJob(folder, how.replace(" ", "-"), "reduce");
    const { command } = cluster.begin(gated.file);
    await gated.reached(1);
    const id = /Submitted as (j-[0-9a-f]+)/.exec(command.stderr)![1]!;
    const files = () =>
      readdirSync(folder.path, { recursive: true, encoding: "utf8" }).filter(
        (path) => path.startsWith("disk-") && path.includes(id),
      );
    expect(files()).not.toEqual([]);
    end(gated, command);
    expect((await command.ended()).code).toBe(code);
    await expect.poll(files).toEqual([]);
  });

  test("is notified when a worker is shut down, and retries its tasks at once", async () => {
    const gated = new GatedJob(folder, "leaves", "map");
    const begun = cluster.begin(gated.file, "--quiet");
    await gated.reached(2);
    const leaving = cluster.workers[0]!;
    leaving.process.kill("SIGTERM");
    expect((await leaving.ended()).code).toBe(0);
    await cluster.master.shows("Worker w1 has left.");
    gated.open();
    // A master that waited for missing pings would need ten minutes.
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(cluster.master.stderr).not.toContain("it is lost");
  });

  test("reports the final progress of ended jobs", async () => {
    folder.write(
      "stops.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { emit(line, 1); },
  reduce() { throw new Error("no more"); },`,
      }),
    );
    await cluster.begin("stops.ts", "--max-attempts", "1").command.ended();
    const [failed, succeeded] = await cluster.jobs();
    const maps = succeeded!.map.tasks;
    expect(maps).toBeGreaterThan(2);
    const input = { records: 800, bytes: folder.read("in/a.txt").length * 2 };
    expect(succeeded!.map).toMatchObject({ completed: maps, running: 0, records: 800 });
    expect(succeeded!.reduce).toMatchObject({ tasks: 2, completed: 2, running: 0 });
    expect(failed!.map).toMatchObject({ tasks: maps, completed: maps, records: input.records });
    expect(failed!.reduce).toMatchObject({ tasks: 2, running: 0 });
    expect(failed!.reduce.completed).toBeLessThan(2);
    const table = await sheaf(folder.path, "jobs", "--masters", cluster.address);
    expect(table.stdout).toContain(`${maps}/${maps}`);
  });
});

test("shares the slots equally among jobs, and prefers one with a higher priority", async () => {
  using folder = new ClusterFolder();
  await using cluster = await ClusterProcesses.start(folder, 0);
  const begin = (name: string, ...flags: string[]) => {
    const gated = new GatedJob(folder, name, "map");
    return { gated, begun: cluster.begin(gated.file, "--quiet", "--slowstart", "1", ...flags) };
  };
  const one = begin("one");
  const other = begin("other");
  const urgent = begin("urgent", "--priority", "1");
  const planned = async () => (await cluster.jobs()).filter(({ map }) => map.tasks > 4).length;
  await expect.poll(planned).toBe(3);
  await cluster.addWorker({ flags: ["--slots", "4"] });
  await urgent.gated.reached(4);
  expect([one.gated.marks(), other.gated.marks()]).toEqual([[], []]);
  urgent.gated.open();
  await cluster.output(urgent.begun);
  await Promise.all([one.gated.reached(2), other.gated.reached(2)]);
  expect([one.gated.marks().length, other.gated.marks().length]).toEqual([2, 2]);
  for (const { gated, begun } of [one, other]) {
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
  }
});

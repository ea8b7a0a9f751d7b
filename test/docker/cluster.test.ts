/**
 * Runs jobs on 200 MB of generated text with three masters and eight workers in containers.
 * Meanwhile random workers, and each master in turn, are killed, paused or disconnected. The output
 * must have the same bytes as that of a run on one machine. Skipped without a Docker engine.
 *
 * `SHEAF_CLUSTER_BYTES` is the size of the text. `SHEAF_CLUSTER_SEED` determines the workers that
 * fail in the first job. `SHEAF_CLUSTER_JOBS` names the jobs, separated by spaces.
 */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { DataFolder } from "../../bench/data/data-folder.ts";
import { sheaf } from "../integration/support/command.ts";
import { seededRandom } from "../raft/support/seeded-random.ts";
import { ComposeCluster, type UndoFault } from "./support/compose-cluster.ts";
import { findEngine } from "./support/engine.ts";
import type { Program } from "./support/program.ts";
import { MISSED_MOMENT } from "./support/second-try.ts";

const ROOT = join(import.meta.dirname, "../..");
const TEXT_BYTES = Number(process.env.SHEAF_CLUSTER_BYTES ?? 200_000_000);
const SEED = Number(process.env.SHEAF_CLUSTER_SEED ?? 1);
const JOBS = (process.env.SHEAF_CLUSTER_JOBS ?? "word-count.ts inverted-index.ts sort.ts").split(
  " ",
);
const WORKERS = 8;
/** A member starts an election after at most two seconds without a leader. */
const CUT_OFF_MS = 3000;
/** Small enough that every worker runs several maps. */
const FLAGS = ["-R", "8", "--split-size", "4MB"];
const AGAIN = [...FLAGS, "--overwrite"];

interface PhaseLine {
  readonly type: string;
  readonly map: { readonly tasks: number; readonly completed: number };
}

/** Whether this event of a job reports at least this many completed maps. */
function hasMapped(share: (tasks: number) => number): (line: string) => boolean {
  return (line) => {
    if (!line.startsWith('{"type":"progress"')) return false;
    const { map } = JSON.parse(line) as PhaseLine;
    return map.tasks > 0 && map.completed >= share(map.tasks);
  };
}

/** The hashes of the parts of an output, by their names. */
function partsOf(output: string): readonly (readonly [string, string])[] {
  const names = readdirSync(output).filter((name) => name.startsWith("part-"));
  return names.sort().map((name) => {
    const bytes = readFileSync(join(output, name));
    return [`${name}, ${bytes.length} bytes`, createHash("sha256").update(bytes).digest("hex")];
  });
}

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const left = [...items];
  return items.map(() => left.splice(Math.floor(random() * left.length), 1)[0]!);
}

/** A fault of a machine, and whether the job still ran. */
function whatWasDone(run: Program, what: string, role: string): string {
  return `${run.hasEnded ? "too late: " : ""}${what} ${role}`;
}

const engine = findEngine();

describe.runIf(engine.runs)("a cluster of containers", () => {
  let cluster: ComposeCluster;
  let texts = "";
  beforeAll(async () => {
    if (!engine.runs) return;
    cluster = await ComposeCluster.start(engine, WORKERS);
    texts = new DataFolder(cluster.data, () => {}).manyFiles(TEXT_BYTES);
  });
  afterAll(async () => await cluster?.[Symbol.asyncDispose]());

  const inContainer = (path: string) => path.replace(cluster.data, "/data");

  async function runAlone(job: string): Promise<readonly (readonly [string, string])[]> {
    const output = join(cluster.data, `alone-${job}`);
    const words = [join(ROOT, "examples", job), texts, "-o", output, ...AGAIN, "--quiet"];
    const { code, stderr } = await sheaf(cluster.data, "run", ...words);
    expect(code, stderr).toBe(0);
    return partsOf(output);
  }

  /** Causes faults of workers in two groups, and returns them. */
  async function breakWorkers(run: Program, random: () => number, told: string[]): Promise<void> {
    const [killed, paused, cutOff, reducer] = shuffled(cluster.workers, random);
    const fail = async (
      what: string,
      worker: string,
      begun: Promise<UndoFault>,
      isNoticed = true,
    ) => {
      const from = cluster.said.length;
      const undo = await begun;
      told.push(whatWasDone(run, what, "worker"));
      if (isNoticed) await cluster.isGivenUp(worker, from);
      const mended = cluster.said.length;
      await undo();
      await cluster.isBack(worker, mended);
    };
    // The reduces need the outputs of the workers that have completed maps.
    const failLater = async () => {
      const isMapped = await run.says(hasMapped((tasks) => tasks));
      if (!isMapped || run.hasEnded) return;
      await fail("killed, when all was mapped, a", reducer!, cluster.kill(reducer!), false);
    };
    await Promise.all([
      fail("killed a", killed!, cluster.kill(killed!), false),
      fail("paused a", paused!, cluster.pause(paused!)),
      fail("cut off a", cutOff!, cluster.disconnect(cutOff!)),
      failLater(),
    ]);
  }

  /** Causes a fault of one master after the other, so that a majority always works. */
  async function breakMasters(run: Program, told: string[]): Promise<void> {
    const fail = async (what: string, master: string, begun: Promise<UndoFault>) => {
      const { term, master: leader } = cluster.leading;
      const undo = await begun;
      const role = master === leader ? "leader" : "follower";
      told.push(whatWasDone(run, what, role));
      await (master === leader ? cluster.elects(term) : wait(CUT_OFF_MS));
      const mended = cluster.said.length;
      await undo();
      await cluster.isMember(master, mended);
    };
    const first = cluster.leading.master;
    await fail("killed the", first, cluster.kill(first));
    const second = cluster.leading.master;
    await fail("paused the", second, cluster.pause(second));
    const third = cluster.masters.find((master) => master !== first && master !== second)!;
    await fail("cut off the", third, cluster.disconnect(third));
  }

  test.each(JOBS.map((job, index) => [job, SEED + index] as const))(
    "%s, seed %d, has the same output as on one machine, despite all faults",
    async (job, seed) => {
      const random = seededRandom(seed);
      const alone = await runAlone(job);
      expect(alone.length).toBe(8);
      const output = join(cluster.data, `cluster-${job}`);
      const words = [`examples/${job}`, inContainer(texts), "-o", inContainer(output), ...AGAIN];
      const told: string[] = [];
      onTestFailed(() => {
        const said = cluster.said.map(({ master, text }) => `${master}: ${text}`);
        console.log([...told, ...said.slice(-100)].join("\n"));
      });
      await using run = cluster.begin(...words);
      if (!(await run.says(hasMapped(() => 1)))) throw new Error(run.lines.slice(-20).join("\n"));
      await Promise.all([breakWorkers(run, random, told), breakMasters(run, told)]);
      await run.succeeds();
      console.log(`${job}: ${told.join(", ")}`);
      expect(partsOf(output)).toEqual(alone);
      const inTime = told.filter((what) => !what.startsWith("too late"));
      const always = [
        "killed a worker",
        "paused a worker",
        "cut off a worker",
        "killed the leader",
      ];
      expect(inTime, MISSED_MOMENT).toEqual(expect.arrayContaining(always));
      const ofMasters = inTime.filter((what) => /^(paused|cut off) the/.test(what));
      expect(ofMasters, MISSED_MOMENT).toHaveLength(2);
    },
  );

  test("new containers of masters with the old volumes know the earlier jobs", async () => {
    // Only the masters' log has the past jobs and their results.
    const before = await cluster.ask("jobs");
    expect(before.length).toBeGreaterThanOrEqual(JOBS.length);
    await cluster.renewMasters();
    expect(await cluster.ask("jobs")).toEqual(before);
    const [status] = await cluster.ask("cluster");
    expect(JSON.parse(status!)).toMatchObject({ members: [{}, {}, {}] });
  });
});

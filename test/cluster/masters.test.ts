/**
 * Masters die, restart and are replaced while a job runs. The job continues, completed tasks do not
 * run again, and the output has the same bytes as that of the sequential executor. For a cluster
 * with a single master see master-restart.test.ts.
 */

import { rmSync } from "node:fs";
import { beforeEach, describe, expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import type { ClusterFolder } from "./support/cluster-folder.ts";
import { type ClusterProcesses, kill } from "./support/cluster-processes.ts";
import { GatedJob } from "./support/gated-job.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const kept = ReusableCluster.forTests();
let folder: ClusterFolder;
let cluster: ClusterProcesses;
let gated: GatedJob;

beforeEach(() => {
  folder = kept.folder;
});

/** Starts a job whose tasks wait in a phase, and resolves when this many attempts have started. */
async function beginGated(on: ClusterProcesses, phase: "map" | "reduce", attempts: number) {
  gated = new GatedJob(folder, phase, phase, { from: phase === "map" ? 2 : 0 });
  const begun = on.begin(gated.file);
  await gated.reached(attempts);
  return begun;
}

describe("a single master", () => {
  test("that is shut down and restarted continues, and still lists ended jobs", async () => {
    cluster = await kept.get(2, { pingTimeout: "10s" });
    await cluster.output(cluster.begin("word-count.ts", "--quiet"));
    const begun = await beginGated(cluster, "map", 4);
    const [master] = cluster.masters;
    master!.command.process.kill("SIGTERM");
    expect((await master!.command.ended()).code).toBe(0);
    const doctor = await sheaf(folder.path, "doctor", folder.at("master-1"));
    expect(doctor.code).toBe(0);
    expect(doctor.stdout).toContain("term");
    await cluster.restart(master!);
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(gated.repeatedTasks()).toEqual([]);
    const states = (await cluster.jobs()).map(({ state }) => state);
    expect(states).toEqual(["succeeded", "succeeded"]);
  });

  test("does not start in the folder of a running one", async () => {
    cluster = await kept.get(0);
    const words = ["master", "--data", folder.at("master-1"), "--listen", "127.0.0.1:0"];
    const { code, stderr } = await sheaf(folder.path, ...words);
    expect(code).toBe(2);
    expect(stderr).toContain("in use");
  });
});

describe("three masters", () => {
  beforeEach(async () => {
    // On a busy machine, a worker must not be declared lost for a late answer.
    cluster = await kept.get(3, { masters: 3, pingTimeout: "10s" });
  });

  test("continue if the leader is suspended, which then becomes a follower", async () => {
    const begun = await beginGated(cluster, "map", 5);
    const leader = await cluster.leader();
    leader.command.process.kill("SIGSTOP");
    const others = cluster.masters.filter((it) => it !== leader);
    await Promise.any(others.map(({ command }) => command.shows("This master leads")));
    leader.command.process.kill("SIGCONT");
    await leader.command.shows("is no longer the leader");
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(gated.repeatedTasks()).toEqual([]);
  });

  test("continue the job after all were killed and restarted", async () => {
    const begun = await beginGated(cluster, "reduce", 2);
    await Promise.all(cluster.masters.map(({ command }) => kill(command)));
    await Promise.all(cluster.masters.map((master) => cluster.restart(master)));
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(gated.repeatedTasks()).toEqual([]);
  });

  test("restore a master that has lost its folder", async () => {
    const begun = await beginGated(cluster, "map", 5);
    const leader = await cluster.leader();
    const [unlucky, other] = cluster.masters.filter((it) => it !== leader);
    await kill(unlucky!.command);
    rmSync(folder.at(`master-${unlucky!.id}`), { recursive: true });
    await cluster.restart(unlucky!);
    await unlucky!.command.shows("This master has its vote");
    // Its vote counts again: with it, the group has a majority without the leader, or without the
    // third member.
    await kill(leader.command);
    await cluster.leader();
    await cluster.restart(leader);
    await kill(other!.command);
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    expect(gated.repeatedTasks()).toEqual([]);
  });

  test("refuse all requests if only one is left, and say why", async () => {
    const begun = await beginGated(cluster, "map", 5);
    const before = await cluster.jobs();
    const { job } = before[0]!;
    const leader = await cluster.leader();
    const others = cluster.masters.filter((it) => it !== leader);
    await Promise.all(others.map(({ command }) => kill(command)));
    await leader.command.shows("is no longer the leader");
    const calls = [
      ["jobs"],
      ["status", job],
      ["cluster"],
      ["run", "word-count.ts", "in", "-o", "refused"],
      ["cancel", job],
      ["cluster", "replace", `${others[0]!.id}=127.0.0.1:9`],
    ];
    const asked = ["--masters", leader.address, "--wait", "2s"];
    const answers = calls.map((words) => sheaf(folder.path, ...words, ...asked));
    for (const [i, { code, stderr }] of (await Promise.all(answers)).entries()) {
      expect(code, calls[i]!.join(" ")).toBe(3);
      expect(stderr).toContain("no leader answered within 2 s");
      expect(stderr).toContain("it is not the leader, and there is none at the moment");
    }
    await cluster.restart(others[0]!);
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    // The job from before the failures is still the latest one, and was not cancelled.
    const after = await cluster.jobs();
    expect(after).toHaveLength(before.length);
    expect(after[0]).toMatchObject({ job, state: "succeeded" });
  });

  test("replace a lost master while a job runs", async () => {
    const begun = await beginGated(cluster, "map", 5);
    const leader = await cluster.leader();
    const lost = cluster.masters.find((it) => it !== leader)!;
    await kill(lost.command);
    const fresh = await cluster.join(4);
    const to = ["--masters", leader.address];
    const replaced = await sheaf(
      folder.path,
      "cluster",
      "replace",
      `${lost.id}=${fresh.address}`,
      ...to,
    );
    expect(replaced.code).toBe(0);
    // The new master's vote counts: with it, the group has a majority without the leader.
    await kill(leader.command);
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
    const { stdout } = await sheaf(folder.path, "cluster", "--json", "--masters", cluster.address);
    const { members } = JSON.parse(stdout) as { members: { member: number; role: string }[] };
    expect(members.map(({ member }) => member)).toEqual(
      cluster.masters.map(({ id }) => id).filter((id) => id !== lost.id),
    );
    expect(gated.repeatedTasks()).toEqual([]);
    // The members have changed, so the next test needs a new cluster.
    await kept.end();
  });

  test("replace their leader, although that controls the replacement", async () => {
    const leader = await cluster.leader();
    const fresh = await cluster.join(4);
    const words = ["cluster", "replace", `${leader.id}=${fresh.address}`, "--json"];
    // Only the replaced master is asked. It still names the new leader.
    const replaced = await sheaf(folder.path, ...words, "--masters", leader.address);
    expect(replaced).toMatchObject({ code: 0, stderr: "" });
    const { members } = JSON.parse(replaced.stdout) as { members: { member: number }[] };
    const left = cluster.masters.filter((it) => it !== leader);
    expect(members.map(({ member }) => member)).toEqual(left.map(({ id }) => id));
  });
});

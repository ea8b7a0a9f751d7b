/** Three real masters and their workers: a job survives the death of the leader. */

import { expect, test } from "vitest";
import { kill } from "./support/cluster-processes.ts";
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

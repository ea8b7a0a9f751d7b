/**
 * How a new group bootstraps, although its members cannot be told apart from members that lost
 * their disks (src/cluster/consensus/raft/membership/recovery.ts, "Bootstrap").
 */

import { describe, expect, it } from "vitest";
import { memberId } from "../../src/base/ids.ts";
import { membershipOf } from "../../src/cluster/consensus/raft/membership/membership.ts";
import type { RaftStatus } from "../../src/cluster/consensus/raft/status.ts";
import { Cluster } from "./support/cluster.ts";

const GROUP = membershipOf([1, 2, 3]);

/** Members with empty disks, of which the given ones are running. */
function newGroup(...ids: readonly number[]): Cluster {
  const cluster = new Cluster({}, (id, life) => () => id / 4 + life / 1000);
  for (const id of GROUP.voters) cluster.add(id, GROUP).disk.lose(GROUP);
  for (const id of ids) cluster.member(id).start();
  return cluster;
}

function pass(cluster: Cluster, ticks: number): void {
  for (let i = 0; i < ticks; i++) {
    for (const { raft } of cluster.up) raft.tick();
    cluster.settle();
  }
}

/**
 * Members 1 and 2 elect member 1. Before that, member 3 answers that it has no entries. After that,
 * it receives nothing.
 */
function begin(cluster: Cluster, ticks = 3): void {
  stand(cluster);
  cluster.network.partition([[1, 2], [3]]);
  cluster.settle();
  pass(cluster, ticks);
  cluster.network.heal();
}

/**
 * Member 1 has the answers of all members and is a candidate. Its requests for votes have not
 * arrived yet.
 */
function stand(cluster: Cluster): void {
  cluster.member(1).raft.campaign();
  while (cluster.member(1).raft.status().role !== "candidate") cluster.round([1, 2, 3]);
}

const soundOf = (cluster: Cluster) =>
  cluster.up.filter(({ raft }) => !raft.status().isRecovering).map(({ id }) => id);

describe("a group of members without data", () => {
  it("elects one of them, and none needs recovery", () => {
    const cluster = newGroup(1, 2, 3);
    pass(cluster, 60);
    expect(cluster.leader?.raft.propose(new Uint8Array(1)).accepted).toBe(true);
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
  });

  it("does not start before all have answered, because a missing one may have the group's data", () => {
    const cluster = newGroup(1, 2);
    pass(cluster, 60);
    expect(cluster.leader).toBeUndefined();
    expect(soundOf(cluster)).toEqual([]);
    cluster.member(3).start();
    pass(cluster, 60);
    expect(cluster.leader).toBeDefined();
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
  });

  it("starts with a majority after all have answered, and the others get their data from it", () => {
    const cluster = newGroup(1, 2, 3);
    begin(cluster);
    expect(cluster.leader?.id).toBe(1);
    expect(soundOf(cluster)).toEqual([1, 2]);
    pass(cluster, 3);
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
  });

  it("keeps the votes of members that crash directly after voting", () => {
    const cluster = newGroup(1, 2, 3);
    begin(cluster, 0);
    for (const id of [1, 2]) {
      cluster.member(id).crash();
      cluster.member(id).start();
      const status = { isRecovering: false, term: 1, votedFor: 1 };
      expect(cluster.member(id).raft.status()).toMatchObject(status);
    }
  });
});

describe("a member without data", () => {
  it("does not vote for a member with entries, because it may have forgotten an earlier vote", () => {
    const cluster = newGroup(1, 2, 3);
    begin(cluster);
    cluster.member(1).crash();
    pass(cluster, 100);
    expect(cluster.leader).toBeUndefined();
    expect(cluster.member(3).raft.status()).toMatchObject({ isRecovering: true, lastIndex: 0 });
    cluster.member(1).start();
    pass(cluster, 60);
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
  });

  it("gives no vote for a request to its previous incarnation", () => {
    const cluster = newGroup(1, 2, 3);
    stand(cluster);
    cluster.member(2).crash();
    cluster.member(2).disk.lose(GROUP);
    cluster.member(2).start();
    cluster.network.partition([[1, 2], [3]]);
    cluster.settle();
    expect(cluster.member(2).raft.status()).toMatchObject({ isRecovering: true, term: 1 });
    expect(cluster.member(2).raft.status().votedFor).toBeUndefined();
    cluster.network.heal();
    pass(cluster, 60);
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
  });

  it("gives no second vote in a term, even if it has lost the first one", () => {
    const cluster = newGroup(1, 2, 3);
    // Member 2 has the answer of member 1, and its question to member 3 is delayed.
    cluster.member(2).raft.campaign();
    cluster.member(2).doReady();
    const question = cluster.network.remove(({ to }) => to === 3);
    cluster.round([1, 2]);
    // Meanwhile member 1 starts an election. Member 3 votes for it, loses its disk, and then
    // receives the question.
    stand(cluster);
    cluster.member(1).doReady();
    cluster.network.remove(({ to }) => to === 2);
    cluster.round([1, 3]);
    cluster.member(3).doReady();
    const vote = cluster.network.remove(({ from }) => from === 3);
    expect(vote).toMatchObject([{ type: "vote-response", term: 1, granted: true }]);
    cluster.member(3).crash();
    cluster.member(3).disk.lose(GROUP);
    cluster.member(3).start();
    for (const message of question) cluster.member(3).raft.step(message);
    cluster.settle([2, 3]);
    cluster.settle();
    for (const message of vote) cluster.member(1).raft.step(message);
    const leads = ({ role, term }: RaftStatus) => role === "leader" && term === 1;
    expect(cluster.up.filter(({ raft }) => leads(raft.status())).map(({ id }) => id)).toEqual([1]);
  });

  it("does not start a group with a member that was cut off after its vote, as the third may have data", () => {
    const cluster = newGroup(1, 2, 3);
    stand(cluster);
    while (cluster.member(3).raft.status().votedFor !== 1) cluster.round([1, 2, 3]);
    cluster.network.partition([[1, 2], [3]]);
    cluster.settle();
    cluster.member(1).raft.propose(new TextEncoder().encode("kept"));
    pass(cluster, 2);
    expect(cluster.member(2).machine.commands).toEqual(["kept"]);
    cluster.member(1).crash();
    cluster.member(2).crash();
    cluster.member(2).disk.lose(GROUP);
    cluster.member(2).start();
    cluster.network.heal();
    pass(cluster, 100);
    expect(cluster.leader).toBeUndefined();
    cluster.member(1).start();
    pass(cluster, 60);
    for (const id of [1, 2, 3]) expect(cluster.member(id).machine.commands).toEqual(["kept"]);
  });

  it("starts no election on the order of a leader, which does not know of its lost data", () => {
    const cluster = newGroup(1, 2, 3);
    pass(cluster, 60);
    const leader = cluster.leader!;
    const [heir, other] = [1, 2, 3].filter((id) => id !== leader.id) as [number, number];
    cluster.network.partition([[leader.id, heir], [other]]);
    leader.raft.propose(new TextEncoder().encode("kept"));
    cluster.settle();
    cluster.member(heir).crash();
    cluster.member(heir).disk.lose(GROUP);
    cluster.member(heir).start();
    leader.raft.read();
    leader.raft.transferLeadership(memberId(heir));
    leader.doReady();
    const said = cluster.network.remove(({ to }) => to === heir);
    expect(said.map(({ type }) => type)).toEqual(["heartbeat", "timeout-now"]);
    const { raft } = cluster.member(heir);
    for (const message of said) raft.step(message);
    expect(raft.status()).toMatchObject({ role: "follower", isRecovering: true });
  });

  it("gets no votes of members that have already voted", () => {
    const cluster = newGroup(1, 2, 3);
    begin(cluster);
    pass(cluster, 3);
    cluster.member(3).crash();
    cluster.member(3).disk.lose(GROUP);
    cluster.member(3).start();
    cluster.member(3).raft.campaign();
    cluster.settle();
    expect(cluster.member(3).raft.status().term).toBe(0);
    pass(cluster, 3);
    expect(soundOf(cluster)).toEqual([1, 2, 3]);
    expect(cluster.leader?.id).toBe(1);
  });
});

/** How a shell uses a member (ready.ts). test/raft tests the decisions of the members. */

import { describe, expect, it } from "vitest";
import { emptyDisk } from "../../../../test/raft/support/empty-disk.ts";
import { seededRandom } from "../../../../test/raft/support/seeded-random.ts";
import { logIndex, memberId } from "../../../base/ids.ts";
import { membershipOf } from "./membership/membership.ts";
import type { RaftOptions } from "./options.ts";
import { Raft } from "./raft.ts";
import type { Ready } from "./ready.ts";

function groupOfOne(options: Partial<RaftOptions> = {}): Raft {
  return new Raft({
    id: memberId(1),
    restored: emptyDisk(membershipOf([1])),
    random: seededRandom(1),
    ...options,
  });
}

/** Processes everything, without a disk. */
function finish(raft: Raft): readonly Ready[] {
  const readies: Ready[] = [];
  while (raft.hasReady()) {
    readies.push(raft.ready());
    raft.advance();
  }
  return readies;
}

const text = (words: string): Uint8Array => new TextEncoder().encode(words);

describe("Raft", () => {
  it("elects itself at once in a group of one, and commits durable entries", () => {
    const raft = groupOfOne();
    finish(raft);
    const { index } = raft.propose(text("x")) as { index: number };
    expect(raft.status().commitIndex).toBe(index - 1);
    const committed = finish(raft).flatMap((ready) => ready.committed);
    expect(committed.map(({ kind }) => kind)).toEqual(["command"]);
    expect(raft.status()).toMatchObject({ role: "leader", appliedIndex: index });
  });

  it("writes everything together that was proposed during the last write", () => {
    const raft = groupOfOne();
    finish(raft);
    raft.propose(text("1"));
    const first = raft.ready();
    raft.propose(text("2"));
    raft.propose(text("3"));
    expect(raft.hasReady()).toBe(false);
    raft.advance();
    const second = raft.ready();
    expect(first.persist?.entries).toHaveLength(1);
    expect(second.persist?.entries).toHaveLength(2);
  });

  it("has one Ready at a time, and allows no advance without one", () => {
    const raft = groupOfOne();
    expect(() => raft.advance()).toThrow("a Ready was taken");
    raft.ready();
    expect(() => raft.ready()).toThrow("a Ready is taken after the one before was done");
  });

  it("needs no write for a new commit index, which is part of the next write", () => {
    const raft = groupOfOne();
    finish(raft);
    raft.propose(text("1"));
    const readies = finish(raft);
    expect(readies.at(-1)?.committed).toHaveLength(1);
    expect(readies.at(-1)?.persist).toBeUndefined();
    raft.propose(text("2"));
    expect(raft.ready().persist?.hardState?.commitIndex).toBe(raft.status().commitIndex);
  });

  it("never returns a commit index above the disk's entries without their write", () => {
    const raft = groupOfOne();
    finish(raft);
    for (let i = 0; i < 5; i++) {
      raft.propose(text("x"));
      const { durableIndex } = raft.status();
      const { persist } = raft.ready();
      expect(persist?.hardState?.commitIndex ?? 0).toBeLessThanOrEqual(durableIndex);
      raft.advance();
    }
  });

  it("reports its role only when it changes", () => {
    const raft = groupOfOne();
    const standings = finish(raft).flatMap(({ softState }) => softState?.role ?? []);
    expect(standings).toEqual(["candidate", "leader"]);
    raft.propose(text("x"));
    expect(finish(raft).some(({ softState }) => softState !== undefined)).toBe(false);
  });

  it("gives the same outputs for the same inputs", () => {
    const run = (): readonly Ready[] => {
      const raft = new Raft({
        id: memberId(1),
        restored: emptyDisk(membershipOf([1, 2, 3])),
        random: seededRandom(5),
      });
      const readies: Ready[] = [];
      for (let i = 0; i < 60; i++) {
        raft.tick();
        readies.push(...finish(raft));
      }
      return readies;
    };
    expect(run()).toEqual(run());
  });

  it("compacts only entries that a saved snapshot contains", () => {
    const raft = groupOfOne();
    finish(raft);
    for (const words of ["1", "2", "3"]) raft.propose(text(words));
    finish(raft);
    const meta = raft.snapshotMetaAt(logIndex(3))!;
    expect(meta).toEqual({ index: 3, term: 1, membership: membershipOf([1]) });
    expect(() => raft.compact(logIndex(3))).toThrow("a saved snapshot stands for entry 3");
    raft.snapshotSaved({ meta, sizeBytes: 1, checksum: 0 });
    raft.compact(logIndex(3));
    expect(raft.status()).toMatchObject({ firstIndex: 4, lastIndex: 4 });
    expect(raft.snapshotMetaAt(logIndex(2))).toBeUndefined();
    expect(raft.snapshotsInUse()).toEqual([3]);
    expect(() => raft.snapshotMetaAt(logIndex(9))).toThrow("entry 9 is applied");
  });

  it.each([
    [{ id: memberId(0) }, "a member id fits into four bytes"],
    [
      { electionTicks: 2, heartbeatTicks: 2 },
      "the election timeout is longer than the heartbeat interval",
    ],
    [{ heartbeatTicks: 0 }, "heartbeats are at least one tick apart"],
    [{ limits: { readsMax: 0 } }, "the bound readsMax is a positive whole number"],
    [{ restored: emptyDisk(membershipOf([1, 1])) }, "the restored members are distinct"],
  ])("does not start with options that make no sense: %j", (options, reason) => {
    expect(() => groupOfOne(options)).toThrow(reason);
  });

  it("does not elect itself in a group of one while it recovers its lost log", () => {
    const raft = groupOfOne({ recovering: true });
    for (let i = 0; i < 50; i++) raft.tick();
    finish(raft);
    expect(raft.status()).toMatchObject({ role: "follower", isRecovering: true });
  });
});

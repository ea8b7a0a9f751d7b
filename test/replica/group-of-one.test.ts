/**
 * A group with a single member: real folders, restarts, and the death of its process.
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { memberId } from "../../src/base/ids.ts";
import { membershipOf } from "../../src/cluster/consensus/raft/membership/membership.ts";
import { DataFolder } from "../../src/cluster/consensus/replica/data-folder.ts";
import { startAnswering } from "../support/answering-process.ts";
import { Group, type Member } from "./support/group.ts";
import { set } from "./support/map-machine.ts";
import { noSpace } from "./support/observed-disk.ts";

const SCRIPT = join(import.meta.dirname, "support/propose-forever.ts");
const ALONE = membershipOf([1]);
const IDENTITY = { cluster: "test", member: memberId(1) };

let group: Group;
beforeEach(async () => {
  group = await Group.make();
});
afterEach(() => group.close());

async function startLeading(): Promise<Member> {
  await group.start(1, ALONE);
  return group.leader();
}

async function restart(member: Member): Promise<Member> {
  await member.end();
  return startLeading();
}

describe("a group of one", () => {
  test("reports that it leads after its first entry is applied, with all earlier data", async () => {
    const first = await startLeading();
    await first.replica.propose(set("name", "value"));
    const second = await restart(first);
    expect(second.told.at(-1)).toBe("leading 2");
    expect([...second.machine.contents]).toEqual([["name", "value"]]);
  });

  test("has everything after a restart, from its snapshot and the log after it", async () => {
    const first = await startLeading();
    for (let i = 0; i < 50; i++) await first.replica.propose(set(i));
    await first.replica.snapshot();
    for (let i = 50; i < 80; i++) await first.replica.propose(set(i));
    const second = await restart(first);
    expect(second.machine.loads).toBe(1);
    expect(second.machine.contents).toEqual(first.machine.contents);
    expect(second.machine.history).toBe(first.machine.history);
  });

  test("makes snapshots when its log grows, and keeps only the end of the log", async () => {
    await group.close();
    const limits = { snapshotBytesMin: 40_000, snapshotBytesMax: 40_000, tailBytes: 10_000 };
    group = await Group.make("memory", { limits });
    const member = await startLeading();
    for (let i = 0; i < 500; i++) await member.replica.propose(set(i % 10, i));
    await member.replica.snapshot();
    const { raft, snapshot } = member.replica.status();
    expect(snapshot.index).toBe(raft.appliedIndex);
    const kept = raft.lastIndex - raft.firstIndex + 1;
    expect(kept).toBeGreaterThanOrEqual(10_000 / 410);
    expect(kept).toBeLessThan(60);
    const again = await restart(member);
    expect(again.machine.history).toBe(member.machine.history);
  });

  test("appends several commands in their order with one fsync", async () => {
    const { replica, disk, machine } = await startLeading();
    let syncs = 0;
    disk.onSync = (name) => {
      if (name.startsWith("segment")) syncs++;
    };
    await replica.proposeAll([set("a", 1), set("a", 2), set("b", 3), set("a", 4)]);
    expect(Object.fromEntries(machine.contents)).toEqual({ a: "4", b: "3" });
    expect(syncs).toBe(1);
  });

  test("writes all commands that are proposed during an fsync with the next one", async () => {
    const { replica, disk } = await startLeading();
    let syncs = 0;
    let release = (): void => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    let isHeld = (): void => {};
    const holding = new Promise<void>((resolve) => {
      isHeld = resolve;
    });
    disk.onSync = async () => {
      isHeld();
      if (syncs++ === 0) await held;
    };
    const first = replica.propose(set(0));
    await holding;
    const rest = Array.from({ length: 100 }, (_, i) => replica.propose(set(i + 1)));
    release();
    await Promise.all([first, ...rest]);
    expect(syncs).toBe(2);
  });

  test("answers a read with everything that was applied before", async () => {
    const { replica, machine } = await startLeading();
    void replica.propose(set("seen"));
    await replica.propose(set("too"));
    await replica.read(5000);
    expect([...machine.contents.keys()]).toEqual(["seen", "too"]);
  });

  test("refuses a command that is too large for an entry", async () => {
    const { replica } = await startLeading();
    const tooLarge = replica.propose(new Uint8Array(9 * 1024 * 1024));
    await expect(tooLarge).rejects.toMatchObject({
      code: "LIMIT_REACHED",
      data: { reason: "too-large", mayBeInLog: false },
    });
  });

  test("refuses a list of commands completely if too many wait", async () => {
    await group.close();
    group = await Group.make("memory", { limits: { proposalsMax: 3 } });
    const { replica, machine } = await startLeading();
    const taken = replica.proposeAll([set(1), set(2)]);
    await expect(replica.proposeAll([set(3), set(4)])).rejects.toMatchObject({
      code: "LIMIT_REACHED",
    });
    await taken;
    await replica.propose(set(5));
    expect([...machine.contents.keys()]).toEqual(["1", "2", "5"]);
  });

  test("lets commands wait in order while Raft accepts no more", async () => {
    await group.close();
    group = await Group.make("memory", { raftLimits: { uncommittedBytesMax: 100 } });
    const { replica, machine } = await startLeading();
    await Promise.all(Array.from({ length: 50 }, (_, i) => replica.propose(set("last", i))));
    expect(machine.contents.get("last")).toBe("49");
  });

  test("rejects waiting commands when it is closed, and says that they may still be applied", async () => {
    const member = await startLeading();
    const proposed = member.replica.propose(set(1));
    const closed = member.end();
    await expect(proposed).rejects.toMatchObject({
      code: "CANCELLED",
      data: { mayBeInLog: true },
    });
    await closed;
    await expect(member.replica.propose(set(2))).rejects.toMatchObject({ code: "CANCELLED" });
  });
});

describe("a full disk", () => {
  test("ends the replica, and no acknowledged command is lost", async () => {
    const member = await startLeading();
    await member.replica.propose(set("kept"));
    member.disk.onWrite = () => {
      throw noSpace();
    };
    await expect(member.replica.propose(set("lost"))).rejects.toMatchObject({ code: "NO_SPACE" });
    expect(member.fatal).toMatchObject([{ code: "NO_SPACE" }]);
    const again = await restart(member);
    expect(again.machine.contents.has("kept")).toBe(true);
  });

  test("without room for a snapshot affects only that snapshot", async () => {
    const { replica, disk, troubles, fatal, machine } = await startLeading();
    await replica.propose(set("before"));
    disk.onWrite = (name) => {
      if (name.startsWith("snapshot")) throw noSpace();
    };
    await expect(replica.snapshot()).rejects.toMatchObject({ code: "NO_SPACE" });
    await replica.propose(set("after"));
    expect([...machine.contents.keys()]).toEqual(["before", "after"]);
    expect(troubles).toHaveLength(1);
    expect(fatal).toEqual([]);
    disk.onWrite = () => {};
    await replica.snapshot();
    expect(replica.status().snapshot.index).toBe(replica.status().raft.appliedIndex);
  });
});

describe("DataFolder", () => {
  test.each([
    ["is alone", ALONE],
    ["has joined a group of which nobody else is left", membershipOf([])],
  ])("refuses a damaged folder of a member that %s, and says what to do", async (_, membership) => {
    const member = await startLeading();
    await member.replica.propose(set(1));
    await member.end();
    const path = group.folderOf(1);
    await writeFile(join(path, "segment-000000000001"), "");
    const opening = DataFolder.open(path, { identity: IDENTITY, membership });
    await expect(opening).rejects.toMatchObject({
      code: "DATA_FAILED",
      message: expect.stringContaining("the only one of its group"),
    });
  });

  test("starts a damaged member of a larger group without a vote, to recover", async () => {
    await group.startAll(3);
    await (await group.leader()).replica.propose(set(1));
    await group.members.get(memberId(1))!.end();
    const path = group.folderOf(1);
    await writeFile(join(path, "segment-000000000001"), "");
    const membership = membershipOf([1, 2, 3]);
    const folder = await DataFolder.open(path, { identity: IDENTITY, membership });
    expect(folder.condition.kind).toBe("damaged");
    expect(folder.log.isRecovering).toBe(true);
    await folder.close();
  });

  test("does not treat an empty folder in a larger group as new, because the disk may be lost", async () => {
    const options = { identity: IDENTITY, membership: membershipOf([1, 2, 3]) };
    const folder = await DataFolder.open(group.folderOf(1), options);
    expect(folder.log.isRecovering).toBe(true);
    await folder.close();
  });
});

describe("a member whose process is killed", () => {
  const LIVES = 3;
  const ANSWERS_MIN = 400;

  test("has all acknowledged commands after each restart", async () => {
    const answered: number[] = [];
    for (let life = 1; life <= LIVES; life++) {
      const args = [group.folderOf(1), String(life * 1_000_000)];
      const { kill } = await startAnswering(SCRIPT, args, ANSWERS_MIN);
      answered.push(...(await kill()));
      const member = await startLeading();
      const missing = answered.filter((number) => !member.machine.contents.has(`${number}`));
      expect(missing).toEqual([]);
      expect(member.machine.loads).toBe(1);
      await member.end();
    }
  });
});

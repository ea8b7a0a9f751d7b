/**
 * Tests each rule of figure 13 of the Raft paper, InstallSnapshot, and how a transfer resumes.
 */

import { describe, expect, it } from "vitest";
import { logIndex, term } from "../../src/base/ids.ts";
import { membershipOf } from "../../src/cluster/consensus/raft/membership/membership.ts";
import type { Message } from "../../src/cluster/consensus/raft/message.ts";
import type { StoredSnapshot } from "../../src/cluster/consensus/raft/snapshot/stored-snapshot.ts";
import { checksumOf } from "./support/list-machine.ts";
import { entries, LoneMember, messageTo } from "./support/lone-member.ts";

const BYTES = new TextEncoder().encode(JSON.stringify(["a", "b", "c"]));
const HALF = 6;

function snapshot(index = 5, ofTerm = 2, bytes = BYTES): StoredSnapshot {
  return {
    meta: { index: logIndex(index), term: term(ofTerm), membership: membershipOf([1, 2, 3]) },
    sizeBytes: bytes.length,
    checksum: checksumOf(bytes),
  };
}

function hearChunk(
  lone: LoneMember,
  start: number,
  end: number,
  fields: { from?: number; term?: number; snapshot?: StoredSnapshot; bytes?: Uint8Array } = {},
): readonly Message[] {
  const { from = 2, term = lone.status.term, bytes = BYTES, ...rest } = fields;
  const data = bytes.slice(start, end);
  return lone.hear("snapshot-chunk", {
    from,
    term,
    offset: start,
    data,
    snapshot: rest.snapshot ?? snapshot(),
  });
}

/** The rest of the snapshot, from `start` on. */
function chunkMessage({ status }: LoneMember, start: number): Message {
  const chunk = { from: 2, offset: start, data: BYTES.slice(start), snapshot: snapshot() };
  return messageTo(status.id, status.term, "snapshot-chunk", chunk);
}

describe("figure 13, InstallSnapshot", () => {
  it("1. refuses an old term, and returns the current one", () => {
    const lone = new LoneMember({ term: 4 });
    expect(hearChunk(lone, 0, HALF, { term: 3 })).toMatchObject([{ type: "newer-term", term: 4 }]);
    expect(lone.status.incoming).toBeUndefined();
  });

  it("2 to 4. writes chunks at their offsets, and acknowledges durable ones", () => {
    const lone = new LoneMember({ term: 3 });
    expect(hearChunk(lone, 0, HALF)).toMatchObject([
      { type: "snapshot-progress", receivedBytes: HALF, isGap: false },
    ]);
    expect(lone.last.persist?.chunks).toMatchObject([{ offset: 0, isLast: false }]);
    expect(lone.last.messages).toEqual([]);
    hearChunk(lone, HALF, BYTES.length);
    const chunks = lone.readies.flatMap(({ persist }) => persist?.chunks ?? []);
    expect(chunks).toMatchObject([{ isLast: false }, { offset: HALF, isLast: true }]);
  });

  it("5. replaces an older snapshot by a newer one, and ignores its remaining chunks", () => {
    const lone = new LoneMember({ term: 3 });
    hearChunk(lone, 0, HALF);
    hearChunk(lone, 0, HALF, { snapshot: snapshot(7) });
    expect(lone.status.incoming).toMatchObject({ index: 7, receivedBytes: HALF });
    expect(hearChunk(lone, HALF, BYTES.length)).toEqual([]);
    expect(lone.status.incoming).toMatchObject({ index: 7, receivedBytes: HALF });
  });

  it("6. keeps the log after the snapshot's last entry if it has that entry", () => {
    const lone = new LoneMember({ term: 3, log: [1, 2, 2, 2, 2, 3] });
    expect(hearChunk(lone, 0, 0)).toMatchObject([{ type: "append-accepted", matchIndex: 5 }]);
    expect(lone.status).toMatchObject({ commitIndex: 5, lastIndex: 6 });
    expect(lone.readies.some(({ persist }) => persist?.snapshot !== undefined)).toBe(false);
  });

  it("6. also keeps entries that arrive while the snapshot is written", () => {
    const lone = new LoneMember({ term: 3, log: [1, 2, 2], commit: 2 });
    const { member } = lone;
    hearChunk(lone, 0, HALF);
    member.raft.step(chunkMessage(lone, HALF));
    member.take();
    const late = { from: 2, prevIndex: 3, prevTerm: 2, entries: entries(4, 2, 2, 3, 3) };
    member.raft.step(messageTo(lone.status.id, term(3), "append", late));
    member.persist();
    member.finish();
    lone.work();
    expect(lone.take()).toContainEqual(
      expect.objectContaining({ type: "append-accepted", matchIndex: 7 }),
    );
    expect(lone.logTerms).toEqual([1, 2, 2, 2, 2, 3, 3]);
    expect(lone.status).toMatchObject({ lastIndex: 7, commitIndex: 5, incoming: undefined });
  });

  it("7. removes the whole log if it does not have that entry", () => {
    const lone = new LoneMember({ term: 3, log: [1, 1, 1, 1, 1, 1, 1], commit: 1 });
    hearChunk(lone, 0, BYTES.length);
    expect(lone.last.persist?.snapshot?.meta).toMatchObject({ index: 5, term: 2 });
    expect(lone.member.disk.entries).toEqual([]);
    expect(lone.status).toMatchObject({ firstIndex: 6, lastIndex: 5, commitIndex: 5 });
  });

  it("8. resets the state machine with it, uses its membership, and acknowledges it", () => {
    const joining = new LoneMember({ id: 3, voters: [], term: 3 });
    expect(hearChunk(joining, 0, BYTES.length)).toMatchObject([
      { type: "snapshot-progress", receivedBytes: BYTES.length },
      { type: "append-accepted", matchIndex: 5 },
    ]);
    expect(joining.member.machine.commands).toEqual(["a", "b", "c"]);
    expect(joining.status.membership.voters).toEqual([1, 2, 3]);
    joining.hear("append", { from: 2, prevIndex: 5, prevTerm: 2, entries: entries(6, 3) });
    expect(joining.status.lastIndex).toBe(6);
  });

  it("acknowledges the commit index if the snapshot has nothing new", () => {
    const lone = new LoneMember({ term: 3, log: [2, 2, 2, 2, 2, 2], commit: 6 });
    expect(hearChunk(lone, 0, HALF)).toMatchObject([{ type: "append-accepted", matchIndex: 6 }]);
    expect(lone.status.incoming).toBeUndefined();
  });
});

describe("the transfer of a snapshot", () => {
  it("requests missing chunks, and ignores repeated ones", () => {
    const lone = new LoneMember({ term: 3 });
    expect(hearChunk(lone, HALF, BYTES.length)).toMatchObject([{ receivedBytes: 0, isGap: true }]);
    hearChunk(lone, 0, HALF);
    expect(hearChunk(lone, 0, HALF)).toMatchObject([{ receivedBytes: HALF, isGap: false }]);
    // The chunks have other borders, so only the new bytes are written.
    hearChunk(lone, HALF - 2, HALF + 2);
    expect(lone.last.persist?.chunks).toMatchObject([{ offset: HALF }]);
    expect(lone.status.incoming?.receivedBytes).toBe(HALF + 2);
  });

  it("continues after a crash", () => {
    const lone = new LoneMember({ term: 3 });
    hearChunk(lone, 0, HALF);
    lone.member.crash();
    lone.member.start();
    expect(hearChunk(lone, 0, 0)).toMatchObject([{ receivedBytes: HALF }]);
  });

  it("continues with another leader that has the same bytes, and starts again for other bytes", () => {
    const lone = new LoneMember({ term: 3 });
    hearChunk(lone, 0, HALF);
    expect(hearChunk(lone, 0, 0, { from: 3, term: 4 })).toMatchObject([{ receivedBytes: HALF }]);
    const others = { snapshot: { ...snapshot(), checksum: 1 } };
    expect(hearChunk(lone, 0, 0, { from: 2, term: 5, ...others })).toMatchObject([
      { receivedBytes: 0 },
    ]);
  });

  it("accepts an older snapshot of a later leader, because the earlier leader may not return", () => {
    const lone = new LoneMember({ term: 3 });
    hearChunk(lone, 0, HALF, { snapshot: snapshot(7) });
    hearChunk(lone, 0, HALF, { from: 3, term: 4, snapshot: snapshot(6) });
    expect(lone.status.incoming).toMatchObject({ index: 6, receivedBytes: HALF });
  });

  it("does not install a snapshot with a wrong checksum, and requests it again", () => {
    const lone = new LoneMember({ term: 3 });
    const damaged = BYTES.map((byte) => byte ^ 1);
    expect(hearChunk(lone, 0, BYTES.length, { bytes: damaged })).toMatchObject([
      { receivedBytes: BYTES.length },
      { receivedBytes: 0, isGap: true },
    ]);
    expect(lone.status.commitIndex).toBe(0);
    hearChunk(lone, 0, BYTES.length);
    expect(lone.status.commitIndex).toBe(5);
  });

  it("does not remove the log of a candidate", () => {
    const lone = new LoneMember({ term: 3, log: [1, 1] });
    const { member } = lone;
    hearChunk(lone, 0, HALF);
    member.raft.step(chunkMessage(lone, HALF));
    member.take();
    member.raft.campaign();
    member.persist();
    member.finish();
    lone.work();
    expect(lone.status).toMatchObject({ role: "pre-candidate", lastIndex: 2, commitIndex: 0 });
    expect(hearChunk(lone, 0, 0)).toContainEqual(
      expect.objectContaining({ type: "append-accepted", matchIndex: 5 }),
    );
  });
});

import { describe, expect, test } from "vitest";
import { logIndex, memberId, term } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import type { SoftState } from "../raft/ready.ts";
import { Leadership } from "./leadership.ts";

const SELF = memberId(1);

function softState(role: SoftState["role"], itsTerm: number, leader?: number): SoftState {
  const known = leader === undefined ? undefined : memberId(leader);
  return { role, term: term(itsTerm), leader: known, isRemoved: false };
}

function entryOf(itsTerm: number): LogEntry {
  return { index: logIndex(9), term: term(itsTerm), kind: "no-op", data: new Uint8Array(0) };
}

/** A `Leadership`, and the calls of its observer so far. */
function observed() {
  const told: string[] = [];
  const leadership = new Leadership({
    onLeading: (itsTerm) => told.push(`leading ${itsTerm}`),
    onFollowing: (leader, itsTerm) => told.push(`following ${leader ?? "nobody"} ${itsTerm}`),
    onRemoved: () => told.push("removed"),
    onFatal: () => {},
  });
  return { leadership, told };
}

describe("Leadership", () => {
  test("reports a leader once, when the first entry of its term is applied", () => {
    const { leadership, told } = observed();
    leadership.update(softState("leader", 3, SELF));
    leadership.applied(entryOf(1));
    leadership.applied(entryOf(2));
    expect([told, leadership.leadingTerm]).toEqual([[], undefined]);
    leadership.applied(entryOf(3));
    leadership.applied(entryOf(3));
    expect([told, leadership.leadingTerm]).toEqual([["leading 3"], 3]);
  });

  test("does not report a leader for the entry of another member's term", () => {
    const { leadership, told } = observed();
    leadership.update(softState("follower", 3, 2));
    leadership.applied(entryOf(3));
    expect(told).toEqual(["following 2 3"]);
  });

  test("reports a leadership that was lost and won again between two checks", () => {
    const { leadership, told } = observed();
    leadership.update(softState("leader", 3, SELF));
    leadership.applied(entryOf(3));
    expect(leadership.update(softState("leader", 5, SELF))).toBe(true);
    expect(leadership.leadingTerm).toBeUndefined();
    leadership.applied(entryOf(5));
    expect(told).toEqual(["leading 3", "following nobody 5", "leading 5"]);
  });

  test("reports each other leader, and each election once", () => {
    const { leadership, told } = observed();
    leadership.update(softState("follower", 0));
    leadership.update(softState("pre-candidate", 0));
    leadership.update(softState("candidate", 1));
    leadership.update(softState("follower", 1, 2));
    expect(told).toEqual(["following nobody 0", "following nobody 1", "following 2 1"]);
  });

  test("reports once that the group has removed the member", () => {
    const { leadership, told } = observed();
    leadership.update({ ...softState("follower", 1, 2), isRemoved: true });
    leadership.update({ ...softState("follower", 2, 2), isRemoved: true });
    expect(told.filter((what) => what === "removed")).toHaveLength(1);
  });
});

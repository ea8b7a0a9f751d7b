import { expect, test } from "vitest";
import { logIndex, memberId } from "../../../base/ids.ts";
import { membershipOf } from "../../consensus/raft/membership/membership.ts";
import type { PeerStatus } from "../../consensus/raft/status.ts";
import { successorOf } from "./successor.ts";

/** The successor of master 1 in a group with masters 2 and 3, and with 4, which has no vote yet. */
function successor(changes: Readonly<Record<number, Partial<PeerStatus>>>) {
  const peers = [2, 3, 4].map((id) => {
    const peer = {
      id: memberId(id),
      matchIndex: logIndex(id),
      isResponsive: true,
      isRecovering: false,
    };
    return { ...peer, ...changes[id] } as PeerStatus;
  });
  return successorOf({ role: "leader", membership: membershipOf([1, 2, 3], [4]), peers });
}

test("the successor of a leader is the voter with the most complete log", () => {
  expect(successor({})).toBe(3);
});

test("a silent or recovering member is not chosen as the successor", () => {
  expect(successor({ 3: { isResponsive: false } })).toBe(2);
  expect(successor({ 3: { isRecovering: true } })).toBe(2);
  expect(successor({ 2: { isResponsive: false }, 3: { isRecovering: true } })).toBeUndefined();
});

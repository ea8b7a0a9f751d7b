import { describe, expect, test } from "vitest";
import { type MemberId, memberId } from "../../../base/ids.ts";
import type { MembershipChange } from "../../consensus/raft/membership/membership.ts";
import type { Replica } from "../../consensus/replica/replica.ts";
import { decodeCommand } from "../state/command-codec.ts";
import { replaceMember } from "./replace-member.ts";

const ADDRESSES = new Map([1, 2, 3].map((id) => [memberId(id), `10.0.0.${id}:7077`]));

/** A group of masters 1, 2 and 3, led by 1. It accepts all changes, and records them. */
function group(learners: readonly number[] = []) {
  const asked: (MembershipChange | ReturnType<typeof decodeCommand> | "hand over")[] = [];
  const membership = { voters: [...ADDRESSES.keys()], learners: learners.map(memberId) };
  const replica = {
    status: () => ({ raft: { membership } }),
    propose: async (command: Uint8Array) => void asked.push(decodeCommand(command)),
    changeMembership: async (change: MembershipChange) => void asked.push(change),
  } as unknown as Replica;
  const addresses = { textOf: (id: MemberId) => ADDRESSES.get(id) ?? "" };
  const transferLeadership = async () => asked.push("hand over") > 0;
  const leader = { id: memberId(1), replica, addresses, transferLeadership };
  const replace = (old: number, fresh: number, newAddress: string) =>
    replaceMember(leader, { old: memberId(old), new: memberId(fresh), newAddress });
  return { asked, replace };
}

describe("a replacement", () => {
  test("adds the new master as a learner, makes it a voter, and removes the old one", async () => {
    const { asked, replace } = group();
    await replace(2, 4, "10.0.0.4:7077");
    expect(asked).toMatchObject([
      { type: "set-member-address", member: 4, address: "10.0.0.4:7077" },
      { kind: "add-learner", member: 4 },
      { kind: "promote", member: 4 },
      { kind: "remove", member: 2 },
      { type: "set-member-address", member: 2 },
    ]);
  });

  test("may have the address of the old master, and can be continued", async () => {
    const { asked, replace } = group([4]);
    await replace(2, 4, "10.0.0.2:7077");
    expect(asked).not.toContainEqual({ kind: "add-learner", member: 4 });
  });

  test("of the leader itself transfers the leadership first", async () => {
    const { asked, replace } = group();
    await replace(1, 4, "10.0.0.4:7077");
    const order = [{ kind: "promote" }, "hand over", { kind: "remove", member: 1 }];
    expect(asked.slice(2, 5)).toMatchObject(order);
  });

  test.each([
    [9, 4, "10.0.0.4:7077", "There is no master 9 in the group"],
    [2, 2, "10.0.0.4:7077", "A new master needs a number that the group has never had: not 2."],
    [2, 4, "10.0.0.1:7077", "Master 1 already has the address 10.0.0.1:7077"],
  ])("of %i by %i at %s is refused, and changes nothing", async (old, fresh, address, words) => {
    const { asked, replace } = group();
    await expect(replace(old, fresh, address)).rejects.toThrow(words);
    expect(asked).toEqual([]);
  });
});

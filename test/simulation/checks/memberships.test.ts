import { expect, test } from "vitest";
import { logIndex, memberId, term } from "../../../src/base/ids.ts";
import { encodeMembership } from "../../../src/cluster/consensus/raft/membership/membership.ts";
import { Memberships } from "./memberships.ts";

const voters = (...numbers: number[]) => numbers.map(memberId);
const THREE = voters(1, 2, 3);
const FOUR = voters(1, 2, 3, 4);

function memberships(): Memberships {
  const all = new Memberships(THREE);
  const data = encodeMembership({ voters: FOUR, learners: [] });
  all.take({ index: logIndex(5), term: term(3), kind: "membership", data });
  return all;
}

test("a majority counts by the last membership in the log", () => {
  const isInLog = () => true;
  expect(memberships().haveMajority(6, new Set(voters(2, 3)), FOUR, isInLog)).toBe(false);
  expect(memberships().haveMajority(6, new Set(voters(2, 3, 4)), FOUR, isInLog)).toBe(true);
  expect(memberships().haveMajority(4, new Set(voters(2, 3)), FOUR, isInLog)).toBe(true);
});

test("a membership of another log does not count", () => {
  const isInLog = (index: number) => index !== 5;
  expect(memberships().haveMajority(6, new Set(voters(2, 3)), FOUR, isInLog)).toBe(true);
  expect(memberships().haveMajority(6, new Set(voters(3)), FOUR, isInLog)).toBe(false);
});

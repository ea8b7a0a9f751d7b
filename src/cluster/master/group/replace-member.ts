/**
 * Replaces a master by a new one. The new master first becomes a learner until it has the log, then
 * a voter, and then the old one is removed. Each change is committed before the next begins, so
 * there is always a majority. Steps that are already done are skipped: to continue an
 * interrupted replacement, repeat the call on the current leader.
 */

import { pause, REAL_RETRY_CLOCK, type RetryClock } from "../../../base/backoff.ts";
import { SheafError, usage } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import type { MembershipChange } from "../../consensus/raft/membership/membership.ts";
import type { RefusalReason } from "../../consensus/raft/refusal.ts";
import type { Replica } from "../../consensus/replica/replica.ts";
import { parseAddress } from "../../rpc/security/address.ts";
import type { Replacement } from "../../rpc/wire/cluster.ts";
import { encodeCommand } from "../state/command-codec.ts";
import type { MemberAddresses } from "./member-addresses.ts";

/** How often to check whether the new master has the log. */
const RETRY_MS = 200;
/** How long the new master may take to start, and to receive a log of gigabytes. */
const CATCH_UP_MS = 14 * 60_000;

/** The parts of the leading `GroupMember` that a replacement uses. */
export interface ReplacingMember {
  readonly id: MemberId;
  readonly replica: Replica;
  readonly addresses: Pick<MemberAddresses, "textOf">;
  transferLeadership(): Promise<boolean>;
}

/**
 * @throws SheafError `USAGE` for a replacement that is not possible, `CLUSTER_UNREACHABLE`, and
 * `NOT_LEADER`. A leader that is itself to be replaced always ends with `NOT_LEADER`: the caller
 * asks the next leader for the rest.
 */
export async function replaceMember(
  member: ReplacingMember,
  { old, new: fresh, newAddress }: Replacement,
  clock: RetryClock = REAL_RETRY_CLOCK,
): Promise<void> {
  const { replica, addresses } = member;
  const { voters, learners } = replica.status().raft.membership;
  parseAddress("the new master's address", newAddress);
  if (!voters.includes(old) && !voters.includes(fresh)) {
    const message = `There is no master ${old} in the group: "sheaf cluster" lists them.`;
    throw usage(message);
  }
  if (old === fresh) {
    throw usage(`A new master needs a number that the group has never had: not ${old}.`);
  }
  const others = [...voters, ...learners].filter((id) => id !== old && id !== fresh);
  const memberAtAddress = others.find((id) => addresses.textOf(id) === newAddress);
  if (memberAtAddress !== undefined) {
    throw usage(
      `Master ${memberAtAddress} already has the address ${newAddress}. Give the address of the new ` +
        `master; if that is master ${memberAtAddress}, add --id ${memberAtAddress} to remove the old one.`,
    );
  }
  await replica.propose(
    encodeCommand({ type: "set-member-address", member: fresh, address: newAddress }),
  );
  if (!voters.includes(fresh) && !learners.includes(fresh)) {
    await change(replica, { kind: "add-learner", member: fresh }, "already-member");
  }
  await promoteWhenCaughtUp(replica, fresh, newAddress, clock);
  // A leader that removes itself steps down and no longer learns who follows it, so it could not
  // redirect its callers. If possible, it transfers the leadership first and is removed as a
  // follower (dissertation, 4.2.2).
  if (old === member.id) await member.transferLeadership();
  await change(replica, { kind: "remove", member: old }, "unknown-member");
  await replica.propose(
    encodeCommand({ type: "set-member-address", member: old, address: undefined }),
  );
}

async function promoteWhenCaughtUp(
  replica: Replica,
  member: MemberId,
  address: string,
  clock: RetryClock,
): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
    try {
      return await change(replica, { kind: "promote", member }, "already-voter");
    } catch (thrown) {
      if (!isReason(thrown, "not-caught-up")) throw thrown;
      if (waitedMs < CATCH_UP_MS) await pause(clock, RETRY_MS);
      else throw notCaughtUp(member, address);
    }
  }
}

/** Makes a change. It is not an error if an earlier call has made it already. */
async function change(
  replica: Replica,
  membershipChange: MembershipChange,
  alreadyDone: RefusalReason,
): Promise<void> {
  try {
    await replica.changeMembership(membershipChange);
  } catch (thrown) {
    if (!isReason(thrown, alreadyDone)) throw thrown;
  }
}

function isReason(thrown: unknown, reason: RefusalReason): boolean {
  return thrown instanceof SheafError && thrown.data.reason === reason;
}

function notCaughtUp(member: MemberId, address: string): SheafError {
  return new SheafError(
    "CLUSTER_UNREACHABLE",
    `Master ${member} at ${address} does not have the log after ${CATCH_UP_MS / 60_000} minutes. Start ` +
      `it with --join, check that the others reach it, and ask again.`,
  );
}

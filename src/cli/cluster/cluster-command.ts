/**
 * `sheaf cluster`: shows the masters and workers of a cluster, and replaces a master that will not
 * come back.
 */

import { usage } from "../../base/error.ts";
import { type MemberId, memberId } from "../../base/ids.ts";
import { clusterState, replaceMaster } from "../../cluster/client/cluster-state.ts";
import { STATUS_TIMEOUTS } from "../../cluster/client/leader-timeouts.ts";
import { addressText, parseAddress } from "../../cluster/rpc/security/address.ts";
import type { MemberStatus, Replacement } from "../../cluster/rpc/wire/cluster.ts";
import type { Dependencies } from "../dependencies.ts";
import { writeLines } from "../display/table.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_DONE, EXIT_UNREACHABLE } from "../exit-code.ts";
import { type ClusterFlags, openCluster } from "../flags/cluster-flags.ts";
import { readCount } from "../flags/flag-values.ts";
import { MASTER_NUMBER_MAX } from "../flags/master-defaults.ts";
import { expectedErrorText } from "../report-error.ts";
import { leaderlessLines, memberLines, statusLines, withLag } from "./cluster-lines.ts";

/** The flags as commander returns them. */
export interface ReplaceFlags extends ClusterFlags {
  readonly id?: string;
}

/** `sheaf cluster status`; returns the exit code. Throws `USAGE`, or a master's error. */
export async function clusterStatusCommand(
  flags: ClusterFlags,
  dependencies: Dependencies,
): Promise<number> {
  const cluster = openCluster(flags, dependencies, STATUS_TIMEOUTS);
  const { stdout, stderr, env } = dependencies;
  try {
    const state = await clusterState(cluster);
    if (state.kind === "led") {
      const { status } = state;
      const document = { ...status, members: withLag(status.members) };
      if (flags.json === true) stdout.write(`${JSON.stringify(document)}\n`);
      else writeLines(stdout, env, statusLines(status));
      return EXIT_DONE;
    }
    const { answers, error } = state;
    if (flags.json === true) stdout.write(`${JSON.stringify({ masters: answers })}\n`);
    else if (answers.some(({ status }) => status !== undefined)) {
      writeLines(stdout, env, leaderlessLines(answers));
    }
    stderr.write(expectedErrorText(error.message, themeFor(stderr, env)));
    return EXIT_UNREACHABLE;
  } finally {
    cluster.close();
  }
}

/** `sheaf cluster replace 2=host:port`; returns the exit code. */
export async function clusterReplaceCommand(
  words: string | undefined,
  flags: ReplaceFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { old, newAddress } = readReplacement(words);
  const given = readCount("--id", flags.id, 1, MASTER_NUMBER_MAX);
  const cluster = openCluster(flags, dependencies);
  const { stdout, stderr, env } = dependencies;
  try {
    const state = await clusterState(cluster);
    if (state.kind === "leaderless") throw state.error;
    const { members } = state.status;
    const known = members.map(({ member }) => member);
    if (!known.includes(old)) {
      throw usage(`There is no master ${old} to replace: the masters are ${known.join(", ")}.`);
    }
    const replacement: Replacement = {
      old,
      new: given === undefined ? newMemberOf(members, old, newAddress) : memberId(given),
      newAddress,
    };
    if (flags.json !== true) {
      stderr.write(
        `Master ${replacement.new} at ${newAddress} will replace master ${old}. It must run with ` +
          `--id ${replacement.new}. Waiting until it has the log and a vote.\n`,
      );
    }
    const now = await replaceMaster(cluster, replacement);
    const document = { ...replacement, members: withLag(now) };
    if (flags.json === true) stdout.write(`${JSON.stringify(document)}\n`);
    else writeLines(stdout, env, memberLines(now));
    return EXIT_DONE;
  } finally {
    cluster.close();
  }
}

/** The new master's id: the next free number, or its current id if it is already joining. */
function newMemberOf(
  members: readonly MemberStatus[],
  old: MemberId,
  newAddress: string,
): MemberId {
  const next = memberId(Math.max(...members.map(({ member }) => member)) + 1);
  const joining = members.find(({ role, member }) => role === "learner" && member !== old);
  if (joining === undefined) return next;
  const { member, address } = joining;
  if (address === newAddress) return member;
  throw usage(
    `Master ${member} at ${address} is already joining the group. If it is now at ${newAddress}, add ` +
      `--id ${member}; if that is another master, add --id ${next}.`,
  );
}

const REPLACE_USAGE = "sheaf cluster replace OLD_ID=HOST:PORT [options]";

function readReplacement(words: string | undefined): Pick<Replacement, "old" | "newAddress"> {
  if (words === undefined) throw usage(`No master was given to replace. Usage: ${REPLACE_USAGE}`);
  const [, id, place] = /^(\d+)=(.*)$/.exec(words) ?? [];
  if (id === undefined || place === undefined || Number(id) < 1 || Number(id) > MASTER_NUMBER_MAX) {
    throw usage(
      `"${words}" does not say which master to replace: write the number of the old master, "=", and ` +
        "the address of the new one, such as 2=10.0.0.4:7077.",
    );
  }
  return {
    old: memberId(Number(id)),
    newAddress: addressText(parseAddress("The new master", place)),
  };
}

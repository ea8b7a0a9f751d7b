/**
 * Adapts a replica to `CommandLog`, the interface through which the leader appends commands.
 */

import { REPLICA_LIMITS } from "../../consensus/replica/limits.ts";
import type { Replica } from "../../consensus/replica/replica.ts";
import type { CommandLog } from "../leader/command-queue.ts";

/**
 * The most commands in one proposal: half of what a replica's queue holds. The replica refuses a
 * proposal that does not fit its queue.
 */
const COMMANDS_MAX = REPLICA_LIMITS.proposalsMax / 2;
/** The most bytes in one proposal: half of what a replica's queue holds. */
const BYTES_MAX = REPLICA_LIMITS.waitingBytesMax / 2;

export function replicatedLog(replica: Pick<Replica, "proposeAll">): CommandLog {
  return {
    async append(commands) {
      for (let from = 0; from < commands.length;) {
        const end = endOfProposal(commands, from);
        await replica.proposeAll(commands.slice(from, end));
        from = end;
      }
    },
  };
}

/** Returns the index at which the next proposal ends. A proposal has at least one command. */
function endOfProposal(commands: readonly Uint8Array[], from: number): number {
  let bytes = 0;
  for (let end = from; end < commands.length; end++) {
    bytes += commands[end]!.length;
    if (end > from && (bytes > BYTES_MAX || end - from === COMMANDS_MAX)) return end;
  }
  return commands.length;
}

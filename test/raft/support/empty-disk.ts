/** The state that a new member starts with. */

import { emptyBase } from "../../../src/cluster/consensus/raft/log/entry-log.ts";
import {
  type Membership,
  NO_INDEX,
  NO_TERM,
} from "../../../src/cluster/consensus/raft/log/log-entry.ts";
import type { RestoredState } from "../../../src/cluster/consensus/raft/options.ts";

/** The membership that a joining member starts with, before its group has sent it anything. */
export const NO_MEMBERS: Membership = { voters: [], learners: [] };

/**
 * The restored state of an empty disk. `membership` is the initial membership of the group. It is
 * empty if this member will join an existing group.
 */
export function emptyDisk(membership: Membership): RestoredState {
  return {
    hardState: { term: NO_TERM, votedFor: undefined, commitIndex: NO_INDEX },
    snapshot: emptyBase(membership),
    entries: [],
  };
}

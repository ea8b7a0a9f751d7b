/**
 * Lets a check see what a master writes to its log, reads from it, and applies.
 */

import type { MemberId } from "../../../src/base/ids.ts";
import type { DurableLog } from "../../../src/cluster/consensus/log/durable-log.ts";
import type { StateMachine } from "../../../src/cluster/consensus/replica/state-machine.ts";
import type { ClusterMachine } from "../../../src/cluster/master/state/cluster-machine.ts";
import { encodeCluster } from "../../../src/cluster/master/state/cluster-snapshot.ts";
import type { ConsensusCheck } from "./consensus.ts";

/** Reports each request to the log to the check, and when it is done. */
export function watchLog(check: ConsensusCheck, member: MemberId, log: DurableLog): void {
  const persist = log.persist.bind(log);
  const restore = log.restore.bind(log);
  const createSnapshot = log.createSnapshot.bind(log);
  log.restore = () => {
    const restored = restore();
    check.restored(member, restored, log.isRecovering);
    return restored;
  };
  log.persist = async (request) => {
    check.persisting(member, request);
    const answer = await persist(request);
    check.persisted(member);
    return answer;
  };
  log.createSnapshot = (meta) => {
    check.stores(member, meta);
    return createSnapshot(meta);
  };
}

/** Wraps the state machine that a replica gets. */
export function watchMachine(
  check: ConsensusCheck,
  member: MemberId,
  machine: ClusterMachine,
): StateMachine {
  return {
    apply: (command, index) => {
      check.applies(member, index, command);
      machine.apply(command);
    },
    encode: () => {
      const pieces = [...machine.encode()];
      check.encoded(member, pieces);
      return pieces;
    },
    decode: async (bytes) => {
      await machine.decode(bytes);
      check.decoded(member, [...encodeCluster(machine.state)]);
    },
  };
}

/**
 * The replicated state machine of the cluster. Masters that have applied the same entries have the
 * same state. If this master leads, its `Leader` gets the effects of each command.
 */

import type { StateMachine } from "../../consensus/replica/state-machine.ts";
import { applyCommand } from "./apply-command.ts";
import type { ClusterEffect } from "./cluster-effect.ts";
import { ClusterDecoder, encodeCluster } from "./cluster-snapshot.ts";
import { type ClusterState, emptyClusterState } from "./cluster-state.ts";
import { decodeCommand } from "./command-codec.ts";

export class ClusterMachine implements StateMachine {
  readonly #onApplied: (effects: readonly ClusterEffect[]) => void;
  #state = emptyClusterState();

  constructor(onApplied: (effects: readonly ClusterEffect[]) => void) {
    this.#onApplied = onApplied;
  }

  /**
   * The cluster's state. A snapshot replaces it by a new object, which never happens to a leader.
   */
  get state(): ClusterState {
    return this.#state;
  }

  apply(command: Uint8Array): void {
    this.#onApplied(applyCommand(this.#state, decodeCommand(command)));
  }

  encode(): Iterable<Uint8Array> {
    return encodeCluster(this.#state);
  }

  async decode(bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const decoder = new ClusterDecoder();
    for await (const piece of bytes) decoder.push(piece);
    this.#state = decoder.finish();
  }
}

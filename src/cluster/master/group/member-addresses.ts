/**
 * The addresses of the group's masters. The first members' addresses come from the flags, and later
 * members' addresses from the log. Until the log has an address, it is learned from the member's
 * own messages.
 *
 * A master that has lost its log, or is behind, must be able to answer a new member, which may be
 * the only possible leader. A new membership takes effect when it is written to the log, before it
 * is committed. The commit may need the new member's vote. So its address must be known as soon as
 * the command is written.
 */

import type { MemberId } from "../../../base/ids.ts";
import type { KnownLeader } from "../../consensus/replica/replica-errors.ts";
import { type Address, addressText, parseAddress } from "../../rpc/security/address.ts";
import type { LeaderHint } from "../../rpc/wire/attempt.ts";
import type { ClusterState } from "../state/cluster-state.ts";
import { addressIn } from "../state/command-codec.ts";

/**
 * How many learned addresses are kept. This is enough for the members of a group and some former
 * ones.
 */
const LEARNED_MAX = 32;

export class MemberAddresses {
  readonly #peers: ReadonlyMap<MemberId, Address>;
  readonly #state: () => ClusterState;
  /**
   * Addresses from the members' own messages and from uncommitted commands. Their number is limited
   * by `LEARNED_MAX`.
   */
  readonly #learned = new Map<MemberId, Address>();

  constructor(peers: ReadonlyMap<MemberId, Address>, state: () => ClusterState) {
    this.#peers = peers;
    this.#state = state;
  }

  /** Learns the address "host:port" that a master may have sent with a message. */
  learn(member: MemberId, text: string | undefined): void {
    if (text === undefined || this.#peers.has(member)) return;
    const known = this.#learned.get(member);
    if (known !== undefined && addressText(known) === text) return;
    this.#learned.set(member, parseAddress("a master's address", text));
    const [oldest] = this.#learned.keys();
    if (this.#learned.size > LEARNED_MAX && oldest !== undefined) this.#learned.delete(oldest);
  }

  /**
   * Learns an address from a command that was written to the log, even if it is never committed.
   */
  logged(command: Uint8Array): void {
    const change = addressIn(command);
    if (change !== undefined) this.learn(change.member, change.address);
  }

  /** The address of a member. Undefined if it is not known. */
  of(member: MemberId): Address | undefined {
    const address = this.#state().members.get(member);
    if (address === undefined) return this.#peers.get(member) ?? this.#learned.get(member);
    return parseAddress("a master's address", address);
  }

  /** The address as "host:port". Empty if it is not known. */
  textOf(member: MemberId): string {
    const address = this.of(member);
    return address === undefined ? "" : addressText(address);
  }

  /** The leader that a refused caller should call instead. Undefined if none is known. */
  hint({ leader, term }: KnownLeader): LeaderHint | undefined {
    if (leader === undefined) return undefined;
    const address = this.textOf(leader);
    return { member: leader, address: address === "" ? undefined : address, term };
  }
}

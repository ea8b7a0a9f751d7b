/**
 * Opens channels to the other masters of the group, for calls that are not part of Raft.
 */

import { SheafError } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import { Channel } from "../../rpc/client/channel.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { Token } from "../../rpc/security/token.ts";

export interface OtherMastersOptions {
  /** The number of this master. */
  readonly member: MemberId;
  /** Returns the members that may vote. */
  readonly voters: () => readonly MemberId[];
  readonly addressOf: (member: MemberId) => Address | undefined;
  readonly tls: TlsIdentity | undefined;
  readonly token: Token | undefined;
}

export class OtherMasters {
  readonly #options: OtherMastersOptions;

  constructor(options: OtherMastersOptions) {
    this.#options = options;
  }

  get members(): readonly MemberId[] {
    const { member, voters } = this.#options;
    return voters().filter((voter) => voter !== member);
  }

  /** A new channel, which the caller closes. Throws `CLUSTER_UNREACHABLE`. */
  channel(member: MemberId): Channel {
    const { tls, token, addressOf } = this.#options;
    const address = addressOf(member);
    if (address !== undefined) return new Channel({ address, role: "master", tls, token });
    throw new SheafError("CLUSTER_UNREACHABLE", "its address is not known yet");
  }
}

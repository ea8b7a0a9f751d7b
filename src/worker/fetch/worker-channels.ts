/**
 * Channels to other workers. A channel is kept after its use, so that ten thousand small regions
 * can be fetched over one connection. The number of channels is bounded, so that a large cluster
 * does not leave thousands open.
 */

import { Channel } from "../../rpc/client/channel.ts";
import { parseAddress } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { RegionSource } from "../../rpc/wire/region.ts";

/** The maximum number of open channels. Beyond it, the least recently used one is closed. */
const CHANNELS_MAX = 128;

/** The owner must close it. */
export class WorkerChannels {
  readonly #tls: TlsIdentity | undefined;
  /** By address; the most recently used one is the last. */
  readonly #channels = new Map<string, Channel>();

  constructor(tls: TlsIdentity | undefined) {
    this.#tls = tls;
  }

  /** The channel to a worker. Throws `USAGE` if its address is not valid. */
  to({ address }: RegionSource): Channel {
    const known = this.#channels.get(address);
    this.#channels.delete(address);
    const channel =
      known ??
      new Channel({
        address: parseAddress("a worker's address", address),
        role: "worker",
        tls: this.#tls,
      });
    this.#channels.set(address, channel);
    if (this.#channels.size > CHANNELS_MAX) {
      const [oldest] = this.#channels.keys();
      // No fetch uses the oldest channel: there are far fewer fetches at once than channels.
      this.#channels.get(oldest!)!.close();
      this.#channels.delete(oldest!);
    }
    return channel;
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }
}

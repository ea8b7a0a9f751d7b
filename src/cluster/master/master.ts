/**
 * A master: a member of a group, which may have no other members, and the server that takes its
 * calls. While it leads, workers register with it, and clients submit jobs to it. The other masters
 * answer with the address of the leader.
 */

import { raftServiceOf } from "../consensus/replica/grpc-transport.ts";
import type { Address } from "../rpc/security/address.ts";
import { RpcServer } from "../rpc/server/rpc-server.ts";
import { HealthRegister } from "../rpc/services/health.ts";
import { reflectionServices } from "../rpc/services/reflection.ts";
import { Group, type GroupOptions } from "./group/group.ts";
import { masterServices } from "./services/master-services.ts";

/** What a master is started with. */
export interface MasterOptions extends GroupOptions {
  /** The address to listen on. */
  readonly address: Address;
}

/** How often the master looks for missing bundles of its jobs, and fetches them. */
const FETCH_MISSING_MS = 1000;
/** How often the master removes bundles that no job needs. */
const REMOVE_BUNDLES_MS = 300_000;
/** How often it removes old records of runs. */
const CLEAN_HISTORY_MS = 3_600_000;
/** How often the master looks for records of runs that only other masters have. */
const FETCH_HISTORY_MS = 10_000;
/** How often the master tries again to copy records to S3. */
const COPY_HISTORY_MS = 60_000;

export class Master {
  readonly #server: RpcServer;
  readonly #group: Group;
  readonly #timers: readonly NodeJS.Timeout[];

  /**
   * @throws SheafError `USAGE` if listening is unsafe or impossible; also the errors of
   * `Group.join`.
   */
  static async start(options: MasterOptions): Promise<Master> {
    const group = await Group.join(options);
    try {
      return new Master(await listen(group, options), group);
    } catch (thrown) {
      await group.close();
      throw thrown;
    }
  }

  private constructor(server: RpcServer, group: Group) {
    this.#server = server;
    this.#group = group;
    this.#timers = [
      setInterval(() => group.fetchMissingBundles(), FETCH_MISSING_MS),
      setInterval(() => group.removeUnusedBundles(), REMOVE_BUNDLES_MS),
      setInterval(() => void group.history.fetchMissing(), FETCH_HISTORY_MS),
      setInterval(() => group.history.copyMissing(), COPY_HISTORY_MS),
      setInterval(() => group.history.clean(), CLEAN_HISTORY_MS),
    ];
    group.history.copyMissing();
  }

  /** "host:port". */
  get addressText(): string {
    return this.#server.addressText;
  }

  /** Transfers the leadership to another master, if there is one, and shuts down. */
  async close(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    await this.#group.self.transferLeadership();
    await this.#group.self.currentLeader.close();
    await this.#server.close();
    await this.#group.close();
  }
}

async function listen(group: Group, options: MasterOptions): Promise<RpcServer> {
  const { address, tls, token, onEvent, onBug } = options;
  let server: RpcServer | undefined;
  const services = [
    ...masterServices({ group, listensOn: () => server?.addressText ?? "" }),
    raftServiceOf(group.self),
  ];
  const health = new HealthRegister();
  for (const { contract } of services) health.set(contract.service, "serving");
  services.push(health.service());
  server = await RpcServer.listen({
    address,
    tls,
    token,
    services: [...services, ...reflectionServices(services)],
    onTrouble: (trouble) => onEvent("trouble", trouble),
    onBug: (_method, thrown) => onBug(thrown),
  });
  return server;
}

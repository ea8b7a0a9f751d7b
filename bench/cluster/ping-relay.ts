/**
 * A relay between a master and its workers, which measures how long each ping takes to be answered.
 * The workers connect to the relay instead of the master, and the relay passes all messages on.
 */

import { Channel } from "../../src/cluster/rpc/client/channel.ts";
import { type Stub, stub } from "../../src/cluster/rpc/client/stub.ts";
import { parseAddress } from "../../src/cluster/rpc/security/address.ts";
import { RpcServer } from "../../src/cluster/rpc/server/rpc-server.ts";
import { service } from "../../src/cluster/rpc/server/serve.ts";
import { workerService } from "../../src/cluster/rpc/services/worker-service.ts";
import type { FromMaster } from "../../src/cluster/rpc/wire/from-master.ts";
import type { FromWorker } from "../../src/cluster/rpc/wire/from-worker.ts";

/** `await using` ends it. */
export class PingRelay {
  /** For each ping that was answered, the time until the answer, in ms. */
  readonly answersMs: number[] = [];
  readonly #channel: Channel;
  readonly #master: Stub<typeof workerService>;
  #server: RpcServer | undefined;

  private constructor(master: string) {
    const address = parseAddress("The master", master);
    this.#channel = new Channel({ address, role: "master", tls: undefined });
    this.#master = stub(workerService, this.#channel);
  }

  /** @param master where the master listens, "host:port". */
  static async start(master: string): Promise<PingRelay> {
    const relay = new PingRelay(master);
    const relayed = service(workerService, {
      session: (requests) => relay.#converse(requests),
      getBundle: (hash) => relay.#master.getBundle(hash),
    });
    const address = { host: "127.0.0.1", port: 0 };
    relay.#server = await RpcServer.listen({
      address,
      tls: undefined,
      token: undefined,
      services: [relayed],
    });
    return relay;
  }

  /** The address that workers use, "host:port". */
  get address(): string {
    return this.#server!.addressText;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.close(0);
    this.#channel.close();
  }

  async *#converse(requests: AsyncIterable<FromWorker>): AsyncGenerator<FromMaster> {
    const pingedMs = new Map<number, number>();
    for await (const said of this.#master.session(this.#heard(requests, pingedMs))) {
      const { message } = said;
      if (message.type === "ping") pingedMs.set(message.sequence, performance.now());
      yield said;
    }
  }

  async *#heard(
    requests: AsyncIterable<FromWorker>,
    pingedMs: Map<number, number>,
  ): AsyncGenerator<FromWorker> {
    for await (const said of requests) {
      const { message } = said;
      if (message.type === "pong") {
        this.answersMs.push(performance.now() - pingedMs.get(message.sequence)!);
        pingedMs.delete(message.sequence);
      }
      yield said;
    }
  }
}

/**
 * A worker from which others fetch regions. It is a real server on loopback, and the test decides
 * how it answers each request. `await using` ends it.
 */

import { incarnation, workerName } from "../../../src/base/ids.ts";
import type { RpcServer } from "../../../src/cluster/rpc/server/rpc-server.ts";
import { service } from "../../../src/cluster/rpc/server/serve.ts";
import { regionService } from "../../../src/cluster/rpc/services/region-service.ts";
import type { RegionSource } from "../../../src/cluster/rpc/wire/region.ts";
import { RegionChunk, type RegionRequest } from "../../../src/cluster/rpc/wire/region-calls.ts";
import { ChangeSignal } from "../../support/change-signal.ts";
import { RpcNodes } from "../../support/rpc-nodes.ts";

/** Answers a request with the chunks to send. */
export type Serve = (request: RegionRequest, signal: AbortSignal) => AsyncIterable<Uint8Array>;

let sources = 0;

export class ScriptedSource {
  readonly requests: RegionRequest[] = [];
  /** The largest number of requests that were open at once. */
  atOnceMax = 0;
  #atOnce = 0;
  readonly #nodes = new RpcNodes();
  #server: RpcServer | undefined;
  readonly #serve: Serve;
  readonly #incarnation = incarnation(`w-scripted-${++sources}`);
  readonly #bell = new ChangeSignal();

  private constructor(serve: Serve) {
    this.#serve = serve;
  }

  static async start(serve: Serve): Promise<ScriptedSource> {
    const source = new ScriptedSource(serve);
    const scripted = service(regionService, {
      fetchRegion: (request, { signal }) => source.#answer(request, signal),
    });
    source.#server = await source.#nodes.listen([scripted]);
    return source;
  }

  get source(): RegionSource {
    const address = this.#server!.addressText;
    return { worker: workerName("scripted"), incarnation: this.#incarnation, address };
  }

  /** Resolves when this many requests have come. */
  async asked(count: number): Promise<void> {
    await this.#bell.until(() => this.requests.length >= count);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#nodes.close();
  }

  async *#answer(request: RegionRequest, signal: AbortSignal): AsyncGenerator<RegionChunk> {
    this.requests.push(request);
    this.#bell.notify();
    this.#atOnce++;
    this.atOnceMax = Math.max(this.atOnceMax, this.#atOnce);
    try {
      for await (const data of this.#serve(request, signal)) yield RegionChunk.of(data);
    } finally {
      this.#atOnce--;
    }
  }
}

/** Resolves when a request is cancelled. */
export function calledOff(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

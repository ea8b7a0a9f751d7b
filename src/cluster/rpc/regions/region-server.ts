/**
 * Serves regions (partitions of map outputs) to other workers: reads them in chunks, and sends
 * these as fast as the reader takes them. Each stream holds only a few chunks in memory, whatever
 * the length of the region and the speed of the reader. A reader that takes no chunk for too long
 * loses its connection. The number of streams is bounded.
 */

import type { Socket } from "node:net";
import { SheafError } from "../../../base/error.ts";
import type { Incarnation } from "../../../base/ids.ts";
import type { OtherProtocol } from "../server/other-protocol.ts";
import { type Service, service } from "../server/serve.ts";
import { regionService } from "../services/region-service.ts";
import type { RegionChunk, RegionRequest } from "../wire/region-calls.ts";
import { RegionReader } from "./region-reader.ts";
import type { RegionStore } from "./region-store.ts";
import { serveSocket } from "./serve-socket.ts";
import { REGION_PROTOCOL } from "./socket-protocol.ts";

/** The bounds of a region server. */
export interface RegionServerLimits {
  /**
   * The number of streams at once. With a slow reader, each holds four buffers and three messages
   * of one chunk in memory: 3.5 MiB by default, and 224 MiB for all streams.
   */
  readonly streamsMax: number;
  /** At most `CHUNK_BYTES_MAX`. */
  readonly chunkBytes: number;
}

const KIB = 1024;

export const REGION_SERVER_LIMITS: RegionServerLimits = {
  streamsMax: 64,
  chunkBytes: 512 * KIB,
};

export class RegionServer {
  #regionStore: RegionStore;
  #incarnation: Incarnation;
  readonly #limits: RegionServerLimits;
  #streams = 0;

  constructor(
    regionStore: RegionStore,
    incarnation: Incarnation,
    limits: Partial<RegionServerLimits> = {},
  ) {
    this.#regionStore = regionStore;
    this.#incarnation = incarnation;
    this.#limits = { ...REGION_SERVER_LIMITS, ...limits };
  }

  /** For an `RpcServer`. */
  service(): Service {
    return service(regionService, {
      fetchRegion: (request, { signal }) => this.#fetch(request, signal),
    });
  }

  /** For an `RpcServer`: the same regions on region sockets, for the same callers. */
  sockets(): OtherProtocol {
    const { answerTimeoutMs } = regionService.methods.fetchRegion;
    const serve = (socket: Socket) => serveSocket(socket, (it) => this.#fetch(it), answerTimeoutMs);
    return { name: REGION_PROTOCOL, role: "worker", serve };
  }

  /**
   * Switches to a new store after the worker has registered again, as a new incarnation. Running
   * streams still read the files of the old store.
   */
  beginIncarnation(regionStore: RegionStore, incarnation: Incarnation): void {
    this.#regionStore = regionStore;
    this.#incarnation = incarnation;
  }

  /** The number of running streams. */
  get streams(): number {
    return this.#streams;
  }

  async *#fetch(request: RegionRequest, signal?: AbortSignal): AsyncGenerator<RegionChunk> {
    if (request.incarnation !== this.#incarnation) {
      const words = "This worker has registered again since, and this output is gone.";
      throw new SheafError("REGION_UNAVAILABLE", `${words} Its tasks must run again.`);
    }
    const { streamsMax } = this.#limits;
    if (this.#streams >= streamsMax) {
      const words = `This worker already sends ${streamsMax} regions. Try again.`;
      throw new SheafError("LIMIT_REACHED", words);
    }
    this.#streams++;
    const reader = new RegionReader(this.#regionStore, request, this.#limits.chunkBytes);
    try {
      yield* sendAll(reader, signal);
    } finally {
      reader.close();
      this.#streams--;
    }
  }
}

/** While one chunk is sent, the next is read. */
async function* sendAll(reader: RegionReader, signal?: AbortSignal): AsyncGenerator<RegionChunk> {
  for (let reading = reader.read(); reading !== undefined;) {
    const chunk = await reading;
    signal?.throwIfAborted();
    reading = reader.read();
    if (chunk !== undefined) yield chunk;
  }
}

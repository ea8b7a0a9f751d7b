/**
 * Sends requests to WebHDFS, with a timeout and a bounded number of retries. Each request goes to
 * the active NameNode, which redirects reads and writes of file content to a DataNode.
 *
 * A thread remembers which NameNode was active, and which DataNodes have failed, because a NameNode
 * keeps redirecting to a dead DataNode for ten minutes.
 */

import { lookup } from "node:dns/promises";
import type { IncomingMessage } from "node:http";
import { REAL_RETRY_CLOCK, retrying } from "../../../base/backoff.ts";
import { type StallWatch, watched } from "../../../base/stall-watch.ts";
import { shortened } from "../request-limits.ts";
import {
  type Blocks,
  exchange,
  isNoAnswer,
  isStandby,
  isTransient,
  jsonOf,
  NotWebHdfs,
} from "./hdfs-answer.ts";
import { blameDataNode, hdfsError } from "./hdfs-error.ts";
import { type HdfsSettings, hdfsSettings } from "./hdfs-settings.ts";
import type { HdfsCluster } from "./hdfs-url.ts";

export interface HdfsRequestOptions {
  readonly role: "read" | "write";
  /**
   * Whether to retry fewer times because the user is waiting: during planning, or after the job.
   */
  readonly failsFast?: boolean;
  readonly signal?: AbortSignal;
}

/** A request, in the terms of the WebHDFS API. */
export interface Operation {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly op: string;
  readonly path: string;
  readonly params?: Readonly<Record<string, string | number | boolean>>;
}

/** For this long after a DataNode has failed, it is used only if the NameNode offers no other. */
const AVOIDED_MS = 10 * 60_000;
const AVOIDED_MAX = 32;
/** How often the NameNode is asked for another DataNode in one try. */
const ASKS_MAX = 4;

/** Maps the list of a cluster's NameNodes to the index of the NameNode that was last active. */
const active = new Map<string, number>();
/** Maps the origin of each failed DataNode to the time of its failure. */
const avoided = new Map<string, number>();
/** The errors of requests to NameNodes. */
const nameNodeErrors = new WeakSet<Error>();

export class HdfsRequests {
  /** The time on the NameNode's clock when it last answered. */
  nowMs = Date.now();
  readonly #cluster: HdfsCluster;
  readonly #options: HdfsRequestOptions;

  constructor({ scheme, authority }: HdfsCluster, options: HdfsRequestOptions) {
    this.#cluster = { scheme, authority };
    this.#options = options;
  }

  get settings(): HdfsSettings {
    return hdfsSettings(this.#cluster);
  }

  /** Repeats a call after transient errors. Throws a `SheafError` caused by the last error. */
  async retry<T>(action: string, call: (failures: number) => Promise<T>): Promise<T> {
    const { settings } = this;
    const { role, failsFast = false, signal } = this.#options;
    const policy = failsFast ? shortened(settings.policy) : settings.policy;
    let tries = 0;
    try {
      const bounds = {
        policy,
        retryClock: REAL_RETRY_CLOCK,
        isTransient,
        ...(signal && { signal }),
      };
      return await retrying(() => call(tries++), bounds);
    } catch (thrown) {
      throw hdfsError({ action, role, settings, tries }, thrown);
    }
  }

  /** Runs one try, which fails after `stallMs` without progress. */
  async watched<T>(send: (watch: StallWatch) => Promise<T>): Promise<T> {
    return await watched(this.settings.stallMs, this.#options.signal, send);
  }

  /** Sends a request that the NameNode answers itself. It does not retry. */
  async ask<T>(operation: Operation): Promise<T> {
    return await this.#atActive(async (nameNode, watch) => {
      const answer = await exchange(operation.method, this.#urlOf(nameNode, operation), watch);
      const json = await jsonOf(answer, watch);
      if (answer.statusCode! >= 300) throw new NotWebHdfs("it answers with a redirect");
      this.nowMs = Date.parse(answer.headers.date ?? "") || Date.now();
      return json as T;
    });
  }

  /**
   * Sends a request that reads or writes file content. It does not retry. `use` gets the answer of
   * the DataNode, and reads its body.
   */
  async transfer(
    operation: Operation,
    use: (answer: IncomingMessage, watch: StallWatch) => Promise<void>,
    body?: () => Blocks,
  ): Promise<void> {
    const url = await this.#dataNodeFor(operation);
    try {
      await this.watched(async (watch) => {
        // A DataNode closes the connection after each file.
        const sending = { body: body?.(), isAlone: true };
        const answer = await exchange(operation.method, url, watch, sending);
        const { socket } = answer;
        try {
          if (answer.statusCode! >= 300) {
            await jsonOf(answer, watch);
            throw new NotWebHdfs("it answers with a redirect");
          }
          await use(answer, watch);
        } finally {
          // This also ends an upload that was refused before its end.
          socket.destroy();
        }
      });
      avoided.delete(url.origin);
    } catch (thrown) {
      // `use` may have called a NameNode. Such an error is not the DataNode's fault.
      if (thrown instanceof Error && nameNodeErrors.has(thrown)) throw thrown;
      blameDataNode(thrown, url.origin);
      if (isNoAnswer(thrown)) avoid(url.origin);
      throw thrown;
    }
  }

  async #dataNodeFor(operation: Operation): Promise<URL> {
    let url = await this.#redirectOf(operation);
    for (let asks = 1; asks < ASKS_MAX && isAvoided(url.origin); asks++) {
      // The NameNode identifies DataNodes by IP address. It refuses to exclude all of them.
      const address = await lookup(url.hostname).catch(() => undefined);
      const params = { ...operation.params, excludedatanodes: address?.address ?? url.hostname };
      url = await this.#redirectOf({ ...operation, params }).catch(() => url);
    }
    return url;
  }

  async #redirectOf(operation: Operation): Promise<URL> {
    return await this.#atActive(async (nameNode, watch) => {
      const asked = this.#urlOf(nameNode, operation);
      const answer = await exchange(operation.method, asked, watch);
      await jsonOf(answer, watch);
      const { location = "" } = answer.headers;
      const url = answer.statusCode === 307 && URL.canParse(location) && new URL(location);
      if (url === false) throw new NotWebHdfs("it names no DataNode");
      // The URL contains the token, so a redirect must not go from HTTPS to HTTP.
      if (url.protocol !== "https:" && url.protocol !== asked.protocol) {
        throw new NotWebHdfs("it names a DataNode without HTTPS");
      }
      return url;
    });
  }

  /** Tries each NameNode once, until an active one answers. */
  async #atActive<T>(send: (nameNode: string, watch: StallWatch) => Promise<T>): Promise<T> {
    const { nameNodes } = this.settings;
    const key = nameNodes.join();
    const first = active.get(key) ?? 0;
    for (let tried = 1; ; tried++) {
      const index = (first + tried - 1) % nameNodes.length;
      try {
        return await this.watched((watch) => send(nameNodes[index]!, watch));
      } catch (thrown) {
        if (thrown instanceof Error) nameNodeErrors.add(thrown);
        if (!isStandby(thrown) && !isNoAnswer(thrown)) throw thrown;
        if (tried === nameNodes.length) throw thrown;
        active.set(key, (index + 1) % nameNodes.length);
      }
    }
  }

  #urlOf(nameNode: string, { op, path, params }: Operation): URL {
    const { user, token } = this.settings;
    const who = token === undefined ? { "user.name": user } : { delegation: token };
    const query = Object.entries({ op, ...params, ...who }).map(
      ([name, value]) => `${name}=${encodeURIComponent(value)}`,
    );
    const encoded = path.split("/").map(encodeURIComponent).join("/");
    return new URL(`${nameNode}/webhdfs/v1${encoded}?${query.join("&")}`);
  }
}

function avoid(origin: string): void {
  avoided.delete(origin);
  if (avoided.size === AVOIDED_MAX) avoided.delete([...avoided.keys()][0]!);
  avoided.set(origin, performance.now());
}

function isAvoided(origin: string): boolean {
  return performance.now() - (avoided.get(origin) ?? -Infinity) < AVOIDED_MS;
}

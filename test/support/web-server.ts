/** A web server on loopback for files in memory, whose habits a test may change at any time. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { brotliCompressSync, crc32, deflateSync, gzipSync } from "node:zlib";

const ENCODERS = { gzip: gzipSync, deflate: deflateSync, br: brotliCompressSync };

export interface Habits {
  readonly noRanges?: boolean;
  /** Answers are sent in chunks, and have no ranges. */
  readonly noLength?: boolean;
  /** Used whatever the client accepts. */
  readonly encoding?: keyof typeof ENCODERS;
  readonly validator?: "etag" | "weak" | "modified" | "none";
  /** No range has more bytes. */
  readonly rangeBytesMax?: number;
  /** Returns true if it has answered a request. */
  readonly before?: (request: IncomingMessage, response: ServerResponse) => unknown;
  /** After how many bytes the connection of an answer breaks; undefined if it does not. */
  readonly breaksAt?: () => number | undefined;
}

export class WebServer {
  habits: Habits = {};
  readonly files = new Map<string, Uint8Array | string>();
  readonly requests: IncomingMessage[] = [];
  readonly #server = createServer((request, response) => this.#answer(request, response));

  static async start(files: Record<string, Uint8Array | string> = {}): Promise<WebServer> {
    const server = new WebServer();
    for (const [name, content] of Object.entries(files)) server.files.set(name, content);
    await once(server.#server.listen(0, "127.0.0.1"), "listening");
    return server;
  }

  url(name = ""): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${name}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), "close");
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    this.requests.push(request);
    const { noRanges, noLength, encoding, validator = "etag", before, breaksAt } = this.habits;
    if (before?.(request, response) === true) return;
    const content = this.files.get(decodeURIComponent(request.url!.slice(1).replace(/\?.*/, "")));
    if (content === undefined) return void response.writeHead(404).end();
    let body = encoding === undefined ? Buffer.from(content) : ENCODERS[encoding](content);
    const version = crc32(content);
    if (encoding !== undefined) response.setHeader("content-encoding", encoding);
    if (validator === "etag") response.setHeader("etag", `"${version}"`);
    if (validator === "weak") response.setHeader("etag", `W/"${version}"`);
    if (validator === "modified") {
      response.setHeader("last-modified", new Date(version * 1000).toUTCString());
    }
    const [, first, last] = /^bytes=(\d+)-(\d+)$/.exec(request.headers.range ?? "") ?? [];
    if (first !== undefined && !noRanges && !noLength) {
      const start = Number(first);
      if (start >= body.length) return void response.writeHead(416).end();
      const most = start + (this.habits.rangeBytesMax ?? body.length);
      const end = Math.min(Number(last) + 1, body.length, most);
      response.statusCode = 206;
      response.setHeader("content-range", `bytes ${start}-${end - 1}/${body.length}`);
      body = body.subarray(start, end);
    }
    if (!noLength) response.setHeader("content-length", body.length);
    const broken = breaksAt?.() ?? body.length;
    response.write(body.subarray(0, broken), () => {
      if (broken < body.length) response.destroy();
      else response.end();
    });
  }
}

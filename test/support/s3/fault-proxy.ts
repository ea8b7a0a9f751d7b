/**
 * A proxy before an S3 server that simulates the faults of networks and overloaded servers: it
 * drops connections, answers 500 and 503, truncates bodies, stalls them, and drops the responses to
 * requests that were carried out. A seed decides which request gets which fault.
 */

import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { Dice } from "../../examples/support/input-folder.ts";
import { Gathering } from "../gathering.ts";

/** The faults that a request may get. */
export const FAULTS = [
  "reset before", // the connection breaks before the request arrives
  "500",
  "503",
  "429",
  "no answer", // the connection stays open without a response
  "answer lost", // the request takes effect, and its response is dropped
  "cut", // the connection breaks in the middle of the body
  "short", // the body is shorter than requested, and its length says so
  "stall", // the body stops, and the connection stays open
] as const;
export type Fault = (typeof FAULTS)[number];

/** Faults that take less than a second each. */
export const QUICK_FAULTS = FAULTS.filter((fault) => fault !== "stall" && fault !== "no answer");

/** Chooses the fault of a request by its index, from 0; undefined for none. */
export type FaultPlan = (request: IncomingMessage, index: number) => Fault | undefined;

const NO_FAULTS: FaultPlan = () => undefined;

/** Faults for a share of the requests, but never so many in a row that all retries would fail. */
export function seededFaults(
  seed: number,
  share: number,
  faults: readonly Fault[] = FAULTS,
): FaultPlan {
  const dice = new Dice(seed);
  let inRow = 0;
  return () => {
    if (dice.below(1000) >= share * 1000 || inRow === 3) {
      inRow = 0;
      return undefined;
    }
    inRow++;
    return dice.of(faults);
  };
}

export class FaultProxy {
  plan: FaultPlan = NO_FAULTS;
  /** How often each fault has occurred. */
  readonly faultCounts = new Map<Fault, number>();
  /** The delay before each request is passed on, as on a long connection. */
  latencyMs = 0;
  /** The most requests that were under way at once. */
  atOnceMax = 0;
  #atOnce = 0;
  #gathered: { gathering: Gathering; counts: (request: IncomingMessage) => boolean } | undefined;
  #requests = 0;
  readonly #target: () => string;
  readonly #server = createServer((incoming, outgoing) => this.#pass(incoming, outgoing));
  readonly #stalled = new Set<Socket>();

  constructor(target: () => string) {
    this.#target = target;
  }

  async start(): Promise<void> {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Holds the next requests that `counts` accepts until `count` of them have arrived. */
  gather(count: number, counts: (request: IncomingMessage) => boolean = () => true): void {
    this.#gathered = { gathering: new Gathering(count), counts };
    this.atOnceMax = 0;
  }

  /** No faults from now on. */
  calm(): void {
    this.plan = NO_FAULTS;
    this.latencyMs = 0;
    this.#gathered = undefined;
    this.atOnceMax = 0;
    this.#requests = 0;
    this.faultCounts.clear();
  }

  async stop(): Promise<void> {
    for (const socket of this.#stalled) socket.destroy();
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  #pass(incoming: IncomingMessage, outgoing: ServerResponse): void {
    const fault = this.plan(incoming, this.#requests++);
    if (fault !== undefined) this.faultCounts.set(fault, (this.faultCounts.get(fault) ?? 0) + 1);
    this.atOnceMax = Math.max(this.atOnceMax, ++this.#atOnce);
    outgoing.on("close", () => this.#atOnce--);
    incoming.on("error", () => undefined);
    outgoing.on("error", () => undefined);
    switch (fault) {
      case "reset before":
        incoming.socket.resetAndDestroy();
        return;
      case "no answer":
        this.#stalled.add(incoming.socket);
        incoming.resume();
        return;
      case "500":
      case "503":
      case "429":
        incoming.resume();
        incoming.on("end", () => refuse(outgoing, Number(fault)));
        return;
      default: {
        const proceed = (): void => {
          // The client may have disconnected meanwhile, and the server too.
          if (!outgoing.destroyed) this.#forward(incoming, outgoing, fault);
        };
        if (this.#gathered?.counts(incoming)) this.#gathered.gathering.arrive(proceed);
        else setTimeout(proceed, this.latencyMs);
      }
    }
  }

  #forward(incoming: IncomingMessage, outgoing: ServerResponse, fault: Fault | undefined): void {
    const target = new URL(this.#target());
    const forwarded = request(
      {
        host: target.hostname,
        port: target.port,
        method: incoming.method,
        path: incoming.url,
        headers: incoming.headers,
      },
      (answer) => void this.#answer(incoming, answer, outgoing, fault),
    );
    forwarded.on("error", () => outgoing.destroy());
    incoming.pipe(forwarded);
  }

  async #answer(
    incoming: IncomingMessage,
    answer: IncomingMessage,
    outgoing: ServerResponse,
    fault: Fault | undefined,
  ): Promise<void> {
    const status = answer.statusCode ?? 500;
    if (fault === undefined) {
      outgoing.writeHead(status, answer.headers);
      answer.pipe(outgoing);
      return;
    }
    const chunks: Buffer[] = [];
    for await (const chunk of answer) chunks.push(chunk as Buffer);
    const body = Buffer.concat(chunks);
    const half = body.subarray(0, Math.floor(body.length / 2));
    if (fault === "answer lost" || half.length === 0) {
      incoming.socket.resetAndDestroy();
    } else if (fault === "short") {
      outgoing.writeHead(status, { ...answer.headers, "content-length": half.length });
      outgoing.end(half);
    } else {
      outgoing.writeHead(status, answer.headers);
      outgoing.write(half, () => {
        if (fault === "cut") incoming.socket.destroy();
        else this.#stalled.add(incoming.socket);
      });
    }
  }
}

function refuse(outgoing: ServerResponse, status: number): void {
  const code = { 500: "InternalError", 503: "SlowDown", 429: "TooManyRequests" }[status];
  const body = `<?xml version="1.0"?><Error><Code>${code}</Code><Message>Reduce</Message></Error>`;
  outgoing.writeHead(status, { "content-type": "application/xml", "content-length": body.length });
  outgoing.end(body);
}

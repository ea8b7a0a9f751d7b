/**
 * Receives progress messages from the task runners (Sheaf's Node processes on the executors) while
 * their tasks run. Spark itself tells the driver nothing about a task before it has ended. The
 * server listens on the same address as Spark's driver, and accepts only runners with the key of
 * this run, which they get in a broadcast.
 *
 * What always holds: the output never depends on this server. Without the server, a task is shown
 * only when it has ended.
 */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import { createInterface } from "node:readline";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { CLOSE_MS_MAX } from "../../engine/slot/close-resources.ts";
import {
  decode,
  type RunnerWarning,
  STATUS_TLS,
  type StatusAddress,
  type StatusMessage,
} from "../messages.ts";
import { endsWithin } from "./spark-submit.ts";

const KEY_BYTES = 32;
const CONNECTIONS_MAX = 20_000;
const HANDSHAKE_TIMEOUT_MS = 30_000;
/** After this time without a message, the system checks whether the runner's machine is alive. */
const KEEP_ALIVE_MS = 10_000;
/** How long the answer of a runner may be on its way. */
const ANSWER_MS = 1000;

export interface StatusListener {
  received(message: StatusMessage): void;
  /** The runner with this id has ended, or cannot be reached any more. */
  runnerEnded(id: string): void;
  warned?(message: string): void;
}

export class StatusServer {
  /** Whether any runner has connected. */
  wasReached = false;
  readonly #key = randomBytes(KEY_BYTES);
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** The connections of the runners that have the key. */
  readonly #runners = new Set<TLSSocket>();

  constructor(listener: StatusListener) {
    const options = { pskCallback: () => this.#key, handshakeTimeout: HANDSHAKE_TIMEOUT_MS };
    this.#server = createServer({ ...STATUS_TLS, ...options }, (socket) =>
      this.#read(socket, listener),
    );
    this.#server.maxConnections = CONNECTIONS_MAX;
    this.#server.on("tlsClientError", (_error, socket) => socket.destroy());
    this.#server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket.setKeepAlive(true, KEEP_ALIVE_MS));
      socket.once("close", () => this.#sockets.delete(socket));
    });
  }

  /** `host` is the name by which runners reach `bindAddress`. Throws the errors of the system. */
  async listen(host: string, bindAddress: string, port: number): Promise<StatusAddress> {
    // Spark writes IPv6 addresses in brackets.
    const plain = (address: string) => address.replace(/^\[(.*)\]$/, "$1");
    await once(this.#server.listen(port, plain(bindAddress)), "listening");
    this.#server.on("error", () => {});
    const address = this.#server.address() as AddressInfo;
    return { host: plain(host), port: address.port, key: this.#key };
  }

  /** Tells the runners that the job has ended, and waits until they have closed its resources. */
  async endJob(): Promise<void> {
    const closed = [...this.#runners].map((socket) => {
      socket.write("ended\n");
      return new Promise((resolve) => socket.once("close", resolve));
    });
    await endsWithin(Promise.all(closed), CLOSE_MS_MAX + ANSWER_MS);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #read(socket: TLSSocket, listener: StatusListener): void {
    this.wasReached = true;
    this.#runners.add(socket);
    let runner: string | undefined;
    const lines = createInterface({ input: socket });
    for (const emitter of [socket, lines]) emitter.on("error", () => socket.destroy());
    lines.on("line", (line) => {
      const message = wholeMessage(line);
      if (message === undefined) return;
      if (message.type === "warning") return listener.warned?.(message.message);
      runner = message.sparkTask.runner.id;
      listener.received(message);
    });
    socket.once("close", () => {
      this.#runners.delete(socket);
      if (runner !== undefined) listener.runnerEnded(runner);
    });
  }
}

/** Undefined for the half line that a runner may leave when it dies. */
function wholeMessage(line: string): StatusMessage | RunnerWarning | undefined {
  try {
    return decode<StatusMessage | RunnerWarning>(line);
  } catch {
    return undefined;
  }
}

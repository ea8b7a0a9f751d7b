/**
 * A master that a test controls: a real server of the WorkerService on loopback, at which real
 * workers register. By itself it only answers requests for bundles, and pings the workers that the
 * test has admitted.
 */

import { createHash } from "node:crypto";
import { SheafError } from "../../src/base/error.ts";
import { type Incarnation, type Term, term } from "../../src/base/ids.ts";
import { OutgoingQueue } from "../../src/cluster/rpc/outgoing-queue.ts";
import type { RpcServer, RpcServerOptions } from "../../src/cluster/rpc/server/rpc-server.ts";
import { service } from "../../src/cluster/rpc/server/serve.ts";
import { workerService } from "../../src/cluster/rpc/services/worker-service.ts";
import type { FromMaster, MasterMessage } from "../../src/cluster/rpc/wire/from-master.ts";
import type {
  FromWorker,
  Register,
  WorkerMessage,
} from "../../src/cluster/rpc/wire/from-worker.ts";
import { ChangeSignal } from "./change-signal.ts";
import { RpcNodes } from "./rpc-nodes.ts";

type TypeOf = WorkerMessage["type"];
type MessageOf<T extends TypeOf> = Extract<WorkerMessage, { readonly type: T }>;

/** `await using` ends it. */
export class ScriptedMaster {
  /** The term in its messages. */
  term: Term = term(1);
  pingIntervalMs = 100;
  pingTimeoutMs = 10_000;
  /** Hashes of the bundles that were asked for. */
  readonly bundleRequests: string[] = [];
  readonly #nodes = new RpcNodes();
  readonly #bundles = new Map<string, Uint8Array>();
  readonly #sessions: ScriptedSession[] = [];
  readonly #bell = new ChangeSignal();
  #server: RpcServer | undefined;

  static async start(options: Partial<RpcServerOptions> = {}): Promise<ScriptedMaster> {
    const master = new ScriptedMaster();
    const spoken = service(workerService, {
      session: (requests) => master.#converse(requests),
      getBundle: (hash) => master.#sendBundle(hash),
    });
    master.#server = await master.#nodes.listen([spoken], options);
    return master;
  }

  /** Errors that are bugs. */
  get bugs(): readonly unknown[] {
    return this.#nodes.bugs;
  }

  /** "host:port". */
  get address(): string {
    return this.#server!.addressText;
  }

  get port(): number {
    return this.#server!.address.port;
  }

  /** Has a bundle to send; gives its hash. */
  addBundle(bytes: Uint8Array): string {
    const hash = createHash("sha256").update(bytes).digest("hex");
    this.#bundles.set(hash, bytes);
    return hash;
  }

  /** Sends the bundle with bytes that do not match its hash. */
  damageBundle(hash: string): void {
    this.#bundles.set(hash, new Uint8Array([1]));
  }

  /** The next registered worker that no earlier call has returned. It is not admitted yet. */
  async session(): Promise<ScriptedSession> {
    for (;;) {
      const session = this.#sessions.shift();
      if (session !== undefined) return session;
      await this.#bell.until(() => this.#sessions.length > 0);
    }
  }

  /** The next worker that registers, admitted. */
  async worker(): Promise<ScriptedSession> {
    const session = await this.session();
    session.admit();
    return session;
  }

  async close(): Promise<void> {
    await this.#nodes.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async *#converse(requests: AsyncIterable<FromWorker>): AsyncGenerator<FromMaster> {
    const session = new ScriptedSession(this);
    void session.listen(requests, () => {
      this.#sessions.push(session);
      this.#bell.notify();
    });
    try {
      yield* session.outgoing;
    } finally {
      session.stop();
    }
  }

  async *#sendBundle(hash: string): AsyncGenerator<Uint8Array> {
    this.bundleRequests.push(hash);
    const bytes = this.#bundles.get(hash);
    if (bytes === undefined) throw new SheafError("NOT_FOUND", "There is no such bundle.");
    const pieceBytes = 100_000;
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      yield bytes.subarray(at, at + pieceBytes);
    }
  }
}

/** One stream of a worker, as its master has it. */
export class ScriptedSession {
  readonly outgoing = new OutgoingQueue<FromMaster>(100_000);
  /** All messages of the worker except pongs. */
  readonly heard: FromWorker[] = [];
  pongs = 0;
  readonly #master: ScriptedMaster;
  readonly #unheard: FromWorker[] = [];
  readonly #bell = new ChangeSignal();
  #first: FromWorker | undefined;
  #pings: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(master: ScriptedMaster) {
    this.#master = master;
  }

  /** What it registered with. */
  get register(): Register {
    return this.#first!.message as Register;
  }

  get incarnation(): Incarnation {
    return this.#first!.incarnation;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Admits the worker, and pings it from now on. */
  admit(): void {
    const { pingIntervalMs, pingTimeoutMs } = this.#master;
    this.say({ type: "registered", pingIntervalMs, pingTimeoutMs });
    let sequence = 0;
    this.#pings = setInterval(
      () => this.say({ type: "ping", sequence: ++sequence }),
      pingIntervalMs,
    );
  }

  /** Stops the pings. */
  stopPings(): void {
    clearInterval(this.#pings);
  }

  say(message: MasterMessage, as: Partial<Omit<FromMaster, "message">> = {}): void {
    this.outgoing.push({ term: this.#master.term, incarnation: this.incarnation, ...as, message });
  }

  /** The next message of a kind that matches and that no earlier call has returned. */
  async hears<T extends TypeOf>(
    type: T,
    fits: (message: MessageOf<T>) => boolean = () => true,
  ): Promise<MessageOf<T>> {
    const find = () =>
      this.#unheard.findIndex(
        ({ message }) => message.type === type && fits(message as MessageOf<T>),
      );
    for (;;) {
      await this.#bell.until(() => this.#hasEnded || find() >= 0);
      const [said] = this.#unheard.splice(find() >>> 0, 1);
      if (said !== undefined) return said.message as MessageOf<T>;
      if (this.#hasEnded) {
        const said = this.heard
          .map(({ message }) => JSON.stringify(message).slice(0, 600))
          .join("\n");
        throw new Error(`The worker left without "${type}". It said:\n${said}`);
      }
    }
  }

  /** Resolves when the worker has answered one more ping. */
  async pong(): Promise<void> {
    const before = this.pongs;
    await this.#bell.until(() => this.pongs > before || this.#hasEnded);
  }

  /** Ends the stream, as a master does that has lost the lead. */
  end(): void {
    this.stopPings();
    this.outgoing.end();
  }

  /** Resolves when the stream has ended, whoever ended it. */
  async ended(): Promise<void> {
    await this.#bell.until(() => this.#hasEnded);
  }

  async listen(requests: AsyncIterable<FromWorker>, onRegister: () => void): Promise<void> {
    try {
      for await (const request of requests) {
        if (this.#first === undefined) {
          this.#first = request;
          onRegister();
          continue;
        }
        if (request.message.type === "pong") this.pongs++;
        else if (request.message.type === "leaving") this.end();
        else {
          this.heard.push(request);
          this.#unheard.push(request);
        }
        this.#bell.notify();
      }
    } catch {
      // The worker has disconnected. The test decides whether that is an error.
    }
    this.end();
    this.stop();
  }

  stop(): void {
    this.#hasEnded = true;
    this.stopPings();
    this.#bell.notify();
  }
}

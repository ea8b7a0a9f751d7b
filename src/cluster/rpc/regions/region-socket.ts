/**
 * The client's side of a region socket (`socket-protocol.ts`). It runs one fetch at a time.
 *
 * All sockets read into one buffer, and pass its bytes on at once. With a new buffer for each read,
 * garbage collection would take a fifth of the time of a sort.
 */

import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { checkRole, TLS_SERVER_NAME } from "../client/channel.ts";
import type { Address } from "../security/address.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import { type RegionRequest, regionRequestCodec, requestedBytes } from "../wire/region-calls.ts";
import { GREETING, LENGTH_BYTES, REGION_PROTOCOL } from "./socket-protocol.ts";

const READ_BYTES = 256 * 1024;
let readBuffer: Buffer | undefined;

/**
 * Takes bytes, which are valid only during the call. If it returns a promise, which must not
 * reject, the socket stops reading until then. If it throws, the fetch ends.
 */
export type TakeBytes = (bytes: Uint8Array) => Promise<void> | undefined;

interface RunningFetch {
  readonly take: TakeBytes;
  readonly end: (isComplete: boolean) => void;
  bytesLeft: number;
}

export class RegionSocket {
  readonly #socket: Socket;
  /** How many bytes of the server's greeting have arrived. */
  #greetedBytes = 0;
  #fetch: RunningFetch | undefined;
  /** How many promises of `take` have not resolved. */
  #waits = 0;
  #hasTimedOut = false;

  /** Connects. The socket closes if the other worker sends nothing for `silenceMs`. */
  constructor({ host, port }: Address, tls: TlsIdentity | undefined, silenceMs: number) {
    readBuffer ??= Buffer.allocUnsafeSlow(READ_BYTES);
    const callback = (length: number, buffer: Uint8Array): boolean => {
      this.#received(buffer.subarray(0, length));
      return true;
    };
    const options = { host, port, onread: { buffer: readBuffer, callback } };
    const socket =
      tls === undefined
        ? connect(options)
        : connectTls({
            ...options,
            secureContext: tls.context,
            servername: TLS_SERVER_NAME,
            // A former version takes "h2", and logs no failure. Its answer is not the greeting.
            ALPNProtocols: [REGION_PROTOCOL, "h2"],
            checkServerIdentity: (_host, certificate) => checkRole(certificate, "worker"),
          });
    socket.on("error", () => this.close()).on("close", () => this.close());
    socket.setTimeout(silenceMs).on("timeout", () => {
      if (this.#waits > 0) return;
      this.#hasTimedOut = true;
      this.close();
    });
    socket.setNoDelay(true).write(GREETING);
    this.#socket = socket;
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Whether the other worker knows the protocol, and has not been silent for too long. */
  get isAnswering(): boolean {
    return this.#greetedBytes === GREETING.length && !this.#hasTimedOut;
  }

  /** Resolves to whether all bytes have arrived. If not, the socket is closed. */
  fetch(request: RegionRequest, take: TakeBytes): Promise<boolean> {
    const encoded = regionRequestCodec.encode(request);
    const message = Buffer.concat([Buffer.allocUnsafe(LENGTH_BYTES), encoded]);
    message.writeUInt32LE(encoded.length);
    return new Promise((end) => {
      this.#fetch = { take, end, bytesLeft: requestedBytes(request) };
      if (this.isOpen) this.#socket.write(message);
      else this.close();
    });
  }

  /** Also ends a running fetch. */
  close(): void {
    this.#socket.destroy();
    this.#fetch?.end(false);
    this.#fetch = undefined;
  }

  #received(all: Uint8Array): void {
    const greeting = GREETING.subarray(this.#greetedBytes, this.#greetedBytes + all.length);
    if (!greeting.equals(all.subarray(0, greeting.length))) return this.close();
    this.#greetedBytes += greeting.length;
    const bytes = all.subarray(greeting.length);
    if (bytes.length === 0) return;
    const fetch = this.#fetch;
    if (fetch === undefined || bytes.length > fetch.bytesLeft) return this.close();
    try {
      const wait = fetch.take(bytes);
      if (wait !== undefined) void this.#pauseUntil(wait);
    } catch {
      return this.close();
    }
    fetch.bytesLeft -= bytes.length;
    if (fetch.bytesLeft > 0) return;
    this.#fetch = undefined;
    fetch.end(true);
  }

  async #pauseUntil(wait: Promise<void>): Promise<void> {
    this.#waits++;
    this.#socket.pause();
    await wait;
    // The time limit starts again: the other worker could send nothing meanwhile.
    if (--this.#waits === 0) this.#socket.resume().setTimeout(this.#socket.timeout!);
  }
}

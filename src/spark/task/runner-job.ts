/**
 * The state that a task runner keeps between the tasks of a job: the thread that runs them (a
 * *slot*), and the connection on which it sends progress to the client.
 */

import { randomUUID } from "node:crypto";
import { connect, type TLSSocket } from "node:tls";
import { unpackParams } from "../../api/packed-params.ts";
import { settingOf } from "../../base/settings.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { jobEnvironment } from "../../engine/slot/job-environment.ts";
import { Slot } from "../../engine/slot/slot.ts";
import { heapMiBFor } from "../../engine/slot/v8-settings.ts";
import {
  encode,
  type RunnerWarning,
  type SparkJobSetup,
  STATUS_TLS,
  type StatusAddress,
  type StatusMessage,
} from "../messages.ts";

/** The connection is closed if more than this many bytes wait to be sent. */
const UNSENT_BYTES_MAX = 8 * 1024 * 1024;

export class RunnerJob {
  readonly id = randomUUID();
  readonly setup: Omit<SparkJobSetup, "bundle">;
  readonly slot: Slot;
  readonly #status: TLSSocket | undefined;
  #closed: Promise<void> | undefined;

  constructor(setup: Omit<SparkJobSetup, "bundle">, bundle: JobBundle) {
    const { settings, executorSlots, status } = setup;
    this.setup = setup;
    this.slot = new Slot({
      heapMiB: heapMiBFor(executorSlots, settingOf(settings, "memoryBytes")),
    });
    this.slot.load({
      bundle,
      params: unpackParams(setup.params),
      hasCache: settings.cache !== undefined,
      taskTimeoutMs: settingOf(settings, "taskTimeoutMs"),
      environment: jobEnvironment(setup.environment, { ...setup.defaults, ...process.env }),
    });
    this.#status = status && connectTo(status);
    // The client sends nothing but the end of the job.
    this.#status?.once("data", () => void this.close());
  }

  /** Sends a message if the client can be reached. A task never waits for that. */
  sendStatus(message: StatusMessage | RunnerWarning): void {
    const socket = this.#status;
    if (socket === undefined || socket.destroyed) return;
    if (socket.writableLength > UNSENT_BYTES_MAX) socket.destroy();
    else socket.write(`${encode(message)}\n`);
  }

  /** Resolves when the job's resources are closed. The thread may still be ending then. */
  close(): Promise<void> {
    this.#closed ??= this.slot.closeResources().then((message) => {
      if (message !== undefined) this.sendStatus({ type: "warning", message });
      this.#status?.end();
      void this.slot.close();
    });
    return this.#closed;
  }
}

function connectTo({ host, port, key }: StatusAddress): TLSSocket {
  const socket = connect({
    ...STATUS_TLS,
    host,
    port,
    pskCallback: () => ({ psk: key, identity: "runner" }),
    // The key proves who the server is. It has no certificate with a name.
    checkServerIdentity: () => undefined,
  });
  // Errors are ignored: each task's final report repeats the starts and ends of its attempts.
  socket.on("error", () => {});
  return socket.setNoDelay();
}

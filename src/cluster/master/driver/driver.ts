/**
 * The leader's handle on a driver: a thread that plans and publishes one job. The job's code may
 * crash or block that thread without harm to other jobs. Another thread, which runs none of the
 * job's code, then cleans up before the job is reported as ended.
 */

import type { JobEnded } from "../../../api/results/report.ts";
import { type ErrorCode, messageOf } from "../../../base/error.ts";
import type { DriverData, FromDriver, ToDriver } from "./driver-message.ts";
import type { DriverThread, DriverThreads, ThreadEvents } from "./driver-threads.ts";

/** How long a driver may take to stop. The job's own functions may block it. */
const STOP_MS = 10_000;
/** How long the cleanup may take. The next job with the same output removes any leftovers. */
const CLEANUP_MS = 30_000;

export class Driver {
  readonly #data: DriverData;
  readonly #threads: DriverThreads;
  readonly #onMessage: (message: FromDriver) => void;
  /** Undefined if the system could not start a thread. */
  #thread: DriverThread | undefined;
  /** How the job will end, once the cleanup is done. */
  #failed: JobEnded | undefined;
  #hasEnded = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(data: DriverData, threads: DriverThreads, onMessage: (message: FromDriver) => void) {
    // The cleanup needs no bundle, which may be large.
    this.#data = { ...data, bundle: new Uint8Array(0) };
    this.#threads = threads;
    this.#onMessage = onMessage;
    this.#start(data, {
      onMessage: (message) => this.#take(message),
      onDeath: (how) => this.#fail("THREAD_DIED", `The job failed while it was planned: ${how}`),
    });
  }

  send(message: ToDriver): void {
    if (this.#failed === undefined) this.#thread?.send(message);
  }

  /**
   * Asks the driver to cancel the job. The driver reports when that is done. If it does not answer,
   * it is ended by force.
   */
  stop(): void {
    this.send({ type: "stop" });
    this.#timer ??= setTimeout(() => this.#fail("CANCELLED", "The run was cancelled."), STOP_MS);
  }

  /** Ends the thread at once, because this master no longer leads. */
  async close(): Promise<void> {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    await this.#thread?.close();
  }

  #start(data: DriverData, on: ThreadEvents): void {
    this.#thread = undefined;
    try {
      this.#thread = this.#threads.drive(data, on);
    } catch (error) {
      on.onDeath(`no thread could be started for its driver: ${messageOf(error)}.`);
    }
  }

  #take(message: FromDriver): void {
    if (this.#hasEnded || this.#failed !== undefined) return;
    const ended = jobEndIn(message);
    if (ended === undefined) this.#onMessage(message);
    else this.#end(ended);
  }

  /** Fails the job, because its thread has died or must be ended. */
  #fail(code: ErrorCode, message: string): void {
    if (this.#hasEnded || this.#failed !== undefined) return;
    const failed: JobEnded = { type: "job-ended", ok: false, error: { code, message } };
    this.#failed = failed;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#end(failed);
      void this.#thread?.close();
    }, CLEANUP_MS);
    void this.#cleanUp(failed);
  }

  /**
   * Lets another thread clean up. It may find that the output was published, and then the job has
   * succeeded.
   */
  async #cleanUp(failed: JobEnded): Promise<void> {
    await this.#thread?.close();
    if (this.#hasEnded) return;
    // A driver that resumes a cancelled job runs none of the job's code.
    const data = { ...this.#data, isResumed: true, isCancelled: true };
    this.#start(data, {
      onMessage: (message) => {
        const ended = jobEndIn(message);
        this.#end(ended?.ok === true ? ended : failed);
      },
      onDeath: () => this.#end(failed),
    });
  }

  #end(event: JobEnded): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    this.#onMessage({ type: "event", event });
  }
}

function jobEndIn(message: FromDriver): JobEnded | undefined {
  if (message.type !== "event" || message.event.type !== "job-ended") return undefined;
  return message.event;
}

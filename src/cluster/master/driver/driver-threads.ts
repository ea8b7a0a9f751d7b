/**
 * The threads in which a master plans and publishes jobs. Starting a thread takes much of the time
 * between a job's submission and its first task. So after its first job, a master keeps a spare
 * thread ready.
 */

import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { type Clock, REAL_CLOCK } from "../../../base/clock.ts";
import { messageOf, systemCodeOf } from "../../../base/error.ts";
import { jobEnvironment } from "../../../engine/slot/job-environment.ts";
import { startJobThread } from "../../../engine/slot/job-thread.ts";
import { WarmThreads } from "../../../engine/slot/warm-threads.ts";
import type { DriverMemory } from "./driver-memory.ts";
import type { DriverData, FromDriver, ToDriver } from "./driver-message.ts";

const THREAD_URL = new URL("../cluster/master/driver/cached-driver-thread.cjs", import.meta.url);

/** A larger bundle is moved to its thread. */
const COPIED_BYTES_MAX = 1024 * 1024;

/** What a driver's thread reports. All events after `onDeath` are ignored. */
export interface ThreadEvents {
  readonly onMessage: (message: FromDriver) => void;
  readonly onDeath: (how: string) => void;
}

/** The threads of all drivers of a process. */
export class DriverThreads {
  readonly #memory: DriverMemory;
  readonly #filesParent: string;
  readonly #warm: WarmThreads<DriverThread>;
  /** How many threads drive a job now. */
  #driving = 0;

  /** The files of jobs go below `filesParent`. */
  constructor(
    memory: DriverMemory,
    clock: Pick<Clock, "after"> = REAL_CLOCK,
    filesParent = tmpdir(),
  ) {
    this.#filesParent = filesParent;
    this.#memory = memory;
    this.#warm = new WarmThreads(1, () => new DriverThread(memory), clock);
  }

  /** Lets a thread drive a job. Throws if the system cannot start another thread. */
  drive(data: DriverData, on: ThreadEvents): DriverThread {
    const ready = this.#warm.take();
    const thread = ready.hasEnded ? new DriverThread(this.#memory) : ready;
    this.#warm.busy();
    this.#driving++;
    const filesFolder = join(this.#filesParent, `job-${randomUUID()}`);
    thread.drive({ ...data, filesFolder }, on, () => {
      rm(filesFolder, { recursive: true, force: true }).catch(() => {});
      if (--this.#driving === 0) this.#warm.idle();
    });
    return thread;
  }

  /** Ends the thread that has no job yet. */
  async close(): Promise<void> {
    await this.#warm.close();
  }
}

/** One thread, for one job. */
export class DriverThread {
  readonly #memory: DriverMemory;
  readonly #worker: Worker;
  #on: ThreadEvents | undefined;
  hasEnded = false;

  constructor(memory: DriverMemory) {
    this.#memory = memory;
    const env = jobEnvironment({}, process.env);
    const worker = startJobThread(THREAD_URL, memory.v8LimitMiB, { env });
    this.#worker = worker;
    worker.on("message", (message: FromDriver) => this.#on?.onMessage(message));
    worker.on("error", (error) => {
      const isFull = systemCodeOf(error) === "ERR_WORKER_OUT_OF_MEMORY";
      this.#on?.onDeath(isFull ? memory.exceededWords : `its driver died: ${messageOf(error)}.`);
    });
    worker.on("exit", (code) => {
      this.hasEnded = true;
      this.#on?.onDeath(`its driver ended with code ${code}.`);
    });
  }

  /** Gives the thread its job. `ended` is called when the thread has ended, for whatever reason. */
  drive(data: DriverData, on: ThreadEvents, ended: () => void): void {
    this.#on = on;
    const forget = this.#memory.watch(this.#worker, () => on.onDeath(this.#memory.exceededWords));
    this.#worker.once("exit", () => {
      forget();
      ended();
    });
    const { buffer, length } = data.bundle;
    const moved = length > COPIED_BYTES_MAX ? [buffer as ArrayBuffer] : [];
    this.#worker.postMessage({ type: "drive", data } satisfies ToDriver, moved);
  }

  send(message: ToDriver): void {
    this.#worker.postMessage(message);
  }

  /** Ends the thread at once. */
  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}

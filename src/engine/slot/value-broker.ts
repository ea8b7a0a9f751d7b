/**
 * Lets the slots of a process share a value, such as the table of a broadcast join. The first
 * thread that asks makes it, and the others wait. It copies the value to shared memory unless no
 * other thread has asked by then. If it fails or dies first, the next one makes the value. This is
 * the main thread's half.
 */

import process from "node:process";
import type { Worker } from "node:worker_threads";
import type { SharedValue } from "../task/step-code.ts";
import { SharedGarbage } from "./share-once.ts";
import type { SlotRequest, ThreadReport } from "./slot-message.ts";

type Thread = { postMessage(request: SlotRequest): void };
type Report = Extract<ThreadReport, { readonly key: string }>;

interface Entry {
  value?: SharedValue | undefined;
  /** The slots that have asked. */
  readonly users: Set<object>;
  /** Those that lack the value. The first one makes it. */
  readonly waiting: Map<object, Thread>;
}

/** Two threads that both make a value are done sooner than if one makes it and copies it. */
const THREADS_MIN = 3;

export class ValueBroker {
  #threads = 0;
  readonly #entries = new Map<string, Entry>();
  readonly #garbage = new SharedGarbage();

  /** Never in Bun or Deno, where `SharedGarbage` has no collector. */
  get isWorthwhile(): boolean {
    return this.#threads >= THREADS_MIN && !process.versions.bun && !process.versions.deno;
  }

  count(thread: Worker): void {
    this.#threads++;
    thread.once("exit", () => this.#threads--);
  }

  handle(slot: object, report: Report, thread: Thread): void {
    if (report.type === "shared-failed") return this.release(slot);
    const { key } = report;
    const entry: Entry = this.#entries.get(key) ?? { users: new Set(), waiting: new Map() };
    const { users, waiting } = entry;
    this.#entries.set(key, entry);
    users.add(slot);
    if (report.type === "shared-wanted") {
      if (entry.value === undefined) waiting.set(slot, thread);
      if (waiting.size <= 1) answer(thread, key, entry);
      this.#garbage.collect();
    } else if (report.type === "shared-offered") {
      if (users.size === 1) waiting.clear();
      thread.postMessage({ type: "shared", key, value: undefined, isWanted: users.size > 1 });
    } else if (report.type === "shared-made") {
      entry.value = report.value;
      this.#garbage.bytes += report.value.bytes;
      for (const other of waiting.values()) if (other !== thread) answer(other, key, entry);
      waiting.clear();
    }
  }

  /** The slot needs its values no longer, and makes none. One without users is dropped. */
  release(slot: object): void {
    for (const [key, entry] of this.#entries) {
      const [maker] = entry.waiting.keys();
      entry.users.delete(slot);
      entry.waiting.delete(slot);
      const [next] = entry.waiting.values();
      if (entry.users.size === 0) this.#entries.delete(key);
      else if (maker === slot && next !== undefined) answer(next, key, entry);
    }
  }
}

function answer(thread: Thread, key: string, { value }: Entry): void {
  thread.postMessage({ type: "shared", key, value });
}

export const valueBroker: ValueBroker = new ValueBroker();

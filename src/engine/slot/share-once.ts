/** A thread's half of `value-broker.ts`. */

import { MIB } from "../../base/limits.ts";
import type { ProgressCells } from "../task/progress.ts";
import type { SharedValue } from "../task/step-code.ts";
import type { ThreadReport } from "./slot-message.ts";
import { garbageCollector } from "./v8-settings.ts";

/** A waiting thread makes progress as long as the one that it waits for does. */
const ALIVE_INTERVAL_MS = 100;
const GARBAGE_BYTES_MAX = 64 * MIB;

/**
 * Shared memory is freed once each thread that has seen it has collected its garbage. V8 does not
 * count this memory, so a thread would see no reason to, and a loop would keep that of all rounds.
 */
export class SharedGarbage {
  /** What the thread has seen since it last collected. */
  bytes = 0;
  #collector: (() => void) | undefined;

  collect(): void {
    if (this.bytes < GARBAGE_BYTES_MAX) return;
    this.bytes = 0;
    this.#collector ??= garbageCollector();
    this.#collector();
  }
}

export class Sharing {
  isOn = false;
  readonly #garbage = new SharedGarbage();
  readonly #send: (report: ThreadReport) => void;
  readonly #progress: ProgressCells;
  readonly #waiting = new Map<string, (value: SharedValue | undefined) => void>();

  constructor(send: (report: ThreadReport) => void, progress: ProgressCells) {
    this.#send = send;
    this.#progress = progress;
  }

  /** See `AttemptHost.shareOnce`. */
  readonly once = async <V extends SharedValue>(
    key: string,
    make: () => Promise<V>,
  ): Promise<V> => {
    this.#garbage.collect();
    const alive = setInterval(() => this.#progress.showAlive(), ALIVE_INTERVAL_MS);
    const given = await new Promise((resolve) => {
      this.#waiting.set(key, resolve);
      this.#send({ type: "shared-wanted", key });
    });
    clearInterval(alive);
    const value = (given as V | undefined) ?? (await this.#made(key, make));
    this.#garbage.bytes += value.bytes;
    return value;
  };

  async #made<V extends SharedValue>(key: string, make: () => Promise<V>): Promise<V> {
    const value = await make().catch((error: unknown) => {
      this.#send({ type: "shared-failed", key });
      throw error;
    });
    this.#send({ type: "shared-made", key, value });
    return value;
  }

  answer(key: string, value: SharedValue | undefined): void {
    this.#waiting.get(key)?.(value);
    this.#waiting.delete(key);
  }
}

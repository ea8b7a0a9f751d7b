/** A thread's half of `value-broker.ts`. */

import { MIB } from "../../base/limits.ts";
import type { ProgressCells } from "../task/progress.ts";
import type { Shareable, SharedValue } from "../task/step-code.ts";
import type { SlotRequest, ThreadReport } from "./slot-message.ts";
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

type Answer = Extract<SlotRequest, { readonly type: "shared" }>;

export class Sharing {
  isOn = false;
  readonly #garbage = new SharedGarbage();
  readonly #send: (report: ThreadReport) => void;
  readonly #progress: ProgressCells;
  readonly #waiting = new Map<string, (answer: Answer) => void>();

  constructor(send: (report: ThreadReport) => void, progress: ProgressCells) {
    this.#send = send;
    this.#progress = progress;
  }

  /** See `AttemptHost.shareOnce`. */
  readonly once = async <T, V extends SharedValue>(
    key: string,
    how: Shareable<T, V>,
  ): Promise<T> => {
    this.#garbage.collect();
    let value = (await this.#ask("shared-wanted", key)).value as V | undefined;
    try {
      if (value === undefined) {
        const own = await how.make();
        if (!(await this.#ask("shared-offered", key)).isWanted) return own;
        value = how.share(own);
        this.#send({ type: "shared-made", key, value });
      }
    } catch (error) {
      this.#send({ type: "shared-failed", key });
      throw error;
    }
    this.#garbage.bytes += value.bytes;
    return how.adopt(value);
  };

  #ask(type: "shared-wanted" | "shared-offered", key: string): Promise<Answer> {
    const alive = setInterval(() => this.#progress.showAlive(), ALIVE_INTERVAL_MS);
    return new Promise<Answer>((resolve) => {
      this.#waiting.set(key, resolve);
      this.#send({ type, key });
    }).finally(() => clearInterval(alive));
  }

  answer(answer: Answer): void {
    this.#waiting.get(answer.key)?.(answer);
    this.#waiting.delete(answer.key);
  }
}

/** A thread's half of `value-broker.ts`. */

import type { ProgressCells } from "../task/progress.ts";
import type { SharedValue } from "../task/step-code.ts";
import type { ThreadReport } from "./slot-message.ts";

/** A waiting thread makes progress as long as the one that it waits for does. */
const ALIVE_INTERVAL_MS = 100;

export class Sharing {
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
    const alive = setInterval(() => this.#progress.showAlive(), ALIVE_INTERVAL_MS);
    const given = await new Promise((resolve) => {
      this.#waiting.set(key, resolve);
      this.#send({ type: "shared-wanted", key });
    });
    clearInterval(alive);
    if (given !== undefined) return given as V;
    const value = await make().catch((error: unknown) => {
      this.#send({ type: "shared-failed", key });
      throw error;
    });
    this.#send({ type: "shared-made", key, value });
    return value;
  };

  answer(key: string, value: SharedValue | undefined): void {
    this.#waiting.get(key)?.(value);
    this.#waiting.delete(key);
  }
}

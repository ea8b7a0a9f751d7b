/** Lets a long series of blocking calls share its thread with other events, such as Ctrl-C. */

import { setImmediate } from "node:timers/promises";

const TURN_MS = 10;

export class Turns {
  #endMs = performance.now() + TURN_MS;
  #pause: Promise<void> | undefined;

  /** Await it between calls. Once a turn is over, all callers wait for the event loop. */
  next(): Promise<void> | undefined {
    if (performance.now() < this.#endMs) return undefined;
    this.#pause ??= setImmediate().then(() => {
      this.#pause = undefined;
      this.#endMs = performance.now() + TURN_MS;
    });
    return this.#pause;
  }
}

/**
 * Lets `flatMap` yield to the event loop among the results of one call, which may be millions. It
 * suspends their iterator, and the record's entry resumes it after a pause.
 *
 * What always holds: records keep their order. So it suspends only in a straight line of operators,
 * where no other record can arrive meanwhile.
 */

import type { Pacer, Sliced } from "../../../base/pacer.ts";
import type { Push } from "./flow-task.ts";

type Take = (key: unknown, value: unknown) => void;

export class PacedResults {
  readonly #pacer: Pacer;
  /** Those that the latest step has suspended, the innermost first. */
  readonly #suspended: Sliced<void>[] = [];
  #maySuspend = false;

  constructor(pacer: Pacer) {
    this.#pacer = pacer;
  }

  pushAll(results: Iterable<unknown>, next: Push): void {
    if (this.#maySuspend) this.#advance(this.#each(results, next));
    else for (const result of results) next(result);
  }

  /** Wraps the function that takes the task's records. */
  around(take: Take): (key: unknown, value: unknown) => Promise<void> | undefined {
    return (key, value) => {
      this.#maySuspend = true;
      take(key, value);
      this.#maySuspend = this.#suspended.length > 0;
      return this.#maySuspend ? this.#resume() : undefined;
    };
  }

  async #resume(): Promise<void> {
    const waiting = this.#suspended.splice(0);
    try {
      while (waiting.length > 0) {
        await this.#pacer.pause();
        this.#advance(waiting.shift()!);
        waiting.unshift(...this.#suspended.splice(0));
      }
    } finally {
      this.#maySuspend = false;
      for (const each of waiting) each.return();
    }
  }

  #advance(pushing: Sliced<void>): void {
    if (pushing.next().done !== true) this.#suspended.push(pushing);
  }

  *#each(results: Iterable<unknown>, next: Push): Sliced<void> {
    for (const result of results) {
      next(result);
      if (this.#suspended.length > 0 || this.#pacer.isDue()) yield;
    }
  }
}

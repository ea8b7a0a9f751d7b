/**
 * Finds the lines of the job's code that call `Math.random()`, `Date.now()` and similar functions,
 * whose results differ each time. It is used only when `--audit` runs a task a second time. Calls
 * by the engine do not count.
 */

import type { JobBundle } from "../bundle/job-bundle.ts";
import { Caller } from "../bundle/observe/caller.ts";
import { intercept } from "../bundle/observe/intercept.ts";

/** A call such as `Math.random()`, and its line as `job.ts:12`. */
export interface NondeterministicCall {
  readonly name: string;
  readonly place: string;
}

export class NondeterminismWatch {
  readonly #calls = new Map<string, NondeterministicCall>();
  readonly #stop: () => void;

  constructor(bundle: JobBundle) {
    this.#stop = intercept(bundle.code, false, (call) => {
      const { kind, name } = call;
      const caller = kind === "volatile" && !this.#calls.has(name) && Caller.of(call, bundle);
      if (caller) this.#calls.set(name, { name, place: caller.place });
    });
  }

  /** Returns the job's first call of each function. */
  stop(): NondeterministicCall[] {
    this.#stop();
    return [...this.#calls.values()];
  }
}

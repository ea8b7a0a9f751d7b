/**
 * What all simulated parts share: one time, random numbers from one seed, a trace, and the events
 * that were seen. One event runs after the other, each to its end: all promises that it settles
 * have had their effects before the next event starts.
 */

import { seededRandom } from "../../raft/support/seeded-random.ts";
import { VirtualTime } from "../../scheduler/support/virtual-time.ts";
import { Chance } from "../../storage/support/chance.ts";
import type { Sometimes } from "../sometimes.ts";
import { Trace, type Word } from "./trace.ts";
import { Turns } from "./turns.ts";

/** Cancels a scheduled event. */
export type Cancel = () => void;

export class World {
  readonly seed: number;
  readonly trace: Trace;
  readonly sometimes: Sometimes;
  readonly #time = new VirtualTime();
  readonly #turns = new Turns();
  #hasCodeRun = false;
  #problem: { readonly thrown: unknown } | undefined;

  constructor(seed: number, sometimes: Sometimes, keepsLines: boolean) {
    this.seed = seed;
    this.sometimes = sometimes;
    this.trace = new Trace(keepsLines);
  }

  /**
   * The true time in milliseconds since the beginning. The clocks of the simulated machines are
   * less exact.
   */
  get nowMs(): number {
    return this.#time.nowMs;
  }

  /**
   * Separate random numbers for each purpose, so that the draws for one do not change the others.
   */
  chance(purpose: string): Chance {
    let seed = Math.imul(this.seed, 0x9e3779b1) ^ 0x5bd1e995;
    for (let i = 0; i < purpose.length; i++) {
      seed = Math.imul(seed ^ purpose.charCodeAt(i), 0x01000193);
      seed ^= seed >>> 13;
    }
    return new Chance(Math.floor(seededRandom(seed)() * 2 ** 32));
  }

  after(ms: number, act: () => void): Cancel {
    let isOff = false;
    this.#time.after(ms, () => {
      if (!isOff) act();
    });
    return () => {
      isOff = true;
    };
  }

  note(...words: readonly Word[]): void {
    this.trace.note(this.nowMs, ...words);
  }

  /** Says that code under test is about to run, whose microtasks must be awaited. */
  noteCodeRun(): void {
    this.#hasCodeRun = true;
  }

  /** Ends the run with an error, wherever it was found. */
  fail(thrown: unknown): void {
    this.#problem ??= { thrown };
  }

  /** Throws unless the condition holds. */
  expect(condition: boolean, problem: () => string): void {
    if (!condition) this.fail(new Error(problem()));
  }

  /**
   * Runs events, each with all its effects, until `isOver` returns true, which is called before
   * each event. `onEvent` is called after each. Rejects with the first error, including those that
   * these two throw.
   */
  runEvents(isOver: () => boolean, onEvent: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      let hasHappened = false;
      const runNext = (): void => {
        try {
          for (;;) {
            if (hasHappened) {
              this.#hasCodeRun = false;
              this.throwIfFailed();
              onEvent();
            }
            if (isOver()) return resolve();
            hasHappened = this.#time.step();
            if (!hasHappened) throw new Error("Nothing will ever happen again.");
            if (this.#hasCodeRun) return this.#turns.next(runNext);
          }
        } catch (thrown) {
          reject(thrown);
        }
      };
      runNext();
    });
  }

  /** Throws the error of the run, if there is one. */
  throwIfFailed(): void {
    if (this.#problem !== undefined) throw this.#problem.thrown;
  }
}

/**
 * Controls when a user's function may call `emit`. The gate is open only while the function runs.
 * It also stores errors of the engine, so that a `catch` in the user's code cannot make an
 * incomplete output look complete.
 *
 * Synchronous calls share a gate, because no other code can run between them. An async call may
 * have started operations that still run, so its gate is closed and never reused.
 */

import { SheafError } from "../../../base/error.ts";
import { isPromise } from "../is-promise.ts";
import type { ProgressCells } from "../progress.ts";
import { isCausedByRecord } from "../record-failure.ts";

/** Thrown by `emit` if it is called after the user's function has returned. */
export class LateEmit extends SheafError {
  constructor(functionName: string) {
    super(
      "USER_CODE",
      `emit() was called after ${functionName} had returned. Make the function async, and await ` +
        "everything that it starts. forEach() does not await its callback: use a for loop.",
    );
  }
}

export class EmitGate {
  isOpen = false;
  /** Called before the gate closes, to flush the words that `emit` has buffered (`WordStreak`). */
  beforeClose: (() => void) | undefined;
  readonly #functionName: "map" | "combine" | "reduce";
  readonly #progress: ProgressCells | undefined;
  #failure: unknown;

  /**
   * `progress` counts the calls of `emit` that come too late, because the user's code may catch
   * their errors.
   */
  constructor(functionName: "map" | "combine" | "reduce", progress?: ProgressCells) {
    this.#functionName = functionName;
    this.#progress = progress;
  }

  /**
   * Called with each error that `emit` throws. Unless the input record caused the error, the gate
   * stores it and closes, so later calls fail.
   */
  note(error: unknown): void {
    if (isCausedByRecord(error)) return;
    this.#failure ??= error;
    this.isOpen = false;
  }

  /**
   * Ends the call. If an engine error occurred during the call, throws it, even if the user's code
   * has caught it.
   */
  close(): void {
    try {
      this.beforeClose?.();
    } finally {
      this.isOpen = false;
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Wraps `emit` so that it throws while the gate is closed. */
  through<A extends unknown[]>(emit: (...args: A) => void): (...args: A) => void {
    return (...args) => {
      if (!this.isOpen) throw this.refusal();
      emit(...args);
    };
  }

  /** Makes a call with the gate open. Returns a promise if the call is async. */
  during(call: () => unknown): Promise<void> | undefined {
    this.isOpen = true;
    let returned: unknown;
    try {
      returned = call();
    } finally {
      if (!isPromise(returned)) this.close();
    }
    return isPromise(returned) ? this.#closeAfter(returned) : undefined;
  }

  /** The error that `emit` throws while the gate is closed. */
  refusal(): unknown {
    if (this.#failure !== undefined) return this.#failure;
    this.#progress?.noteLate();
    return new LateEmit(this.#functionName);
  }

  /**
   * Closes the gate as soon as the call's promise settles. So `emit` fails in operations that the
   * call has started but not awaited.
   */
  async #closeAfter(returned: PromiseLike<unknown>): Promise<void> {
    try {
      await returned;
    } finally {
      this.close();
    }
  }
}

/**
 * Handles errors that the job's code throws in this thread outside of any awaited call: in a
 * promise that nothing awaits, or in a timer's callback. The job's module is loaded in this thread
 * to plan the job, and with `inline` the job also runs here. Such an error cancels the run and
 * becomes its error. Errors of other code go to other listeners, or to Node, which ends the
 * process.
 */

import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { displayPath } from "../bundle/job-name.ts";
import { describeUserError, formatUserError, mayComeFrom } from "../bundle/user-error.ts";
import { throwIfCancelled } from "./cancellation.ts";

const EVENT = "uncaughtException";

/** One per run; `close` it when the run has ended. */
export class UncaughtErrors {
  readonly #controller = new AbortController();
  #bundle: JobBundle | undefined;
  #isRunning = false;
  #error: SheafError | undefined;
  readonly #take = (thrown: unknown): void => this.#receive(thrown);

  /** Aborted at the first such error, and when the run has ended, so that loading stops. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** The first such error, as the error of the run. */
  get error(): SheafError | undefined {
    return this.#error;
  }

  /**
   * Starts to listen; call it before the job's module is loaded. Throws `CANCELLED` if the run has
   * ended meanwhile.
   */
  watch(bundle: JobBundle): void {
    throwIfCancelled(this.signal);
    this.#bundle = bundle;
    process.on(EVENT, this.#take);
  }

  /** Later errors may come from map and reduce, and not only from loading the module. */
  running(): void {
    this.#isRunning = true;
  }

  close(): void {
    this.#stop();
    this.#controller.abort();
  }

  #stop(): void {
    process.off(EVENT, this.#take);
  }

  #receive(thrown: unknown): void {
    const bundle = this.#bundle!;
    if (!mayComeFrom(thrown, bundle)) return this.#passOn(thrown);
    this.#error ??= this.#isRunning ? whileRunning(thrown, bundle) : whileLoading(thrown, bundle);
    this.#controller.abort();
  }

  #passOn(thrown: unknown): void {
    if (process.listenerCount(EVENT) > 1) return;
    this.#stop();
    // Thrown again without a listener, the error ends the process, as it would have without this
    // class.
    setImmediate(() => {
      throw thrown;
    });
  }
}

function whileLoading(thrown: unknown, bundle: JobBundle): SheafError {
  const job = displayPath(bundle.entry, bundle.cwd);
  return strayError(
    "JOB_INVALID",
    `Cannot load the job ${job}: it starts an asynchronous operation that fails, and does not await it.`,
    thrown,
    bundle,
  );
}

function whileRunning(thrown: unknown, bundle: JobBundle): SheafError {
  return strayError(
    "USER_CODE",
    "The job's code failed in an operation that it does not await, so its results cannot be trusted.",
    thrown,
    bundle,
  );
}

function strayError(
  code: "JOB_INVALID" | "USER_CODE",
  headline: string,
  thrown: unknown,
  bundle: JobBundle,
): SheafError {
  const text = formatUserError(describeUserError(thrown, bundle));
  return new SheafError(code, `${headline}\n\n${text}`, { data: { isStray: true }, cause: thrown });
}

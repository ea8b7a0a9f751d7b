/**
 * Handles Ctrl-C and other signals that end a run. The first signal makes the run clean up and end;
 * the second ends the process. Signals at almost the same time count as one, because npm forwards a
 * signal that the terminal has sent to this process, too.
 */

import { cancelled } from "../engine/plan/cancellation.ts";
import { signalsDelivered } from "../engine/plan/interruptible.ts";
import type { Dependencies } from "./dependencies.ts";
import { type EndSignal, EXIT_BY_SIGNAL } from "./exit-code.ts";

const SAME_PRESS_MS = 100;
const END_SIGNALS = Object.keys(EXIT_BY_SIGNAL) as EndSignal[];

/** What an interrupt does besides aborting `signal`. */
export interface InterruptActions {
  /** Called at the first signal. */
  readonly cancel?: () => void;
  /** Called at the second signal, before the process ends. */
  readonly force?: () => void;
}

export class Interrupts {
  /** The first signal that came. */
  first: EndSignal | undefined;
  readonly #controller = new AbortController();
  /** Aborted at the first signal. */
  readonly signal: AbortSignal = this.#controller.signal;
  #firstMs = 0;
  #isClosed = false;
  readonly #dependencies: Pick<Dependencies, "signals" | "nowMs" | "exit">;
  readonly #actions: InterruptActions;
  readonly #listener: (signal: NodeJS.Signals) => void;

  constructor(
    dependencies: Pick<Dependencies, "signals" | "nowMs" | "exit">,
    actions: InterruptActions = {},
  ) {
    this.#dependencies = dependencies;
    this.#actions = actions;
    this.#listener = (signal) => this.#take(signal as EndSignal);
    this.#listen();
  }

  /** The exit code for the first signal; undefined if none came. */
  get exitCode(): number | undefined {
    return this.first === undefined ? undefined : EXIT_BY_SIGNAL[this.first];
  }

  /**
   * Runs `work` without signal listeners, because it may block this thread so long that they could
   * not run. Meanwhile a signal has its default effect and ends the process. Throws `CANCELLED` if
   * a signal has already arrived.
   */
  async leaveToSystem<T>(work: () => Promise<T>): Promise<T> {
    // A signal that has arrived but is not delivered yet would be lost.
    await signalsDelivered();
    if (this.first !== undefined) throw cancelled();
    this.#ignore();
    try {
      return await work();
    } finally {
      if (!this.#isClosed) this.#listen();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#ignore();
  }

  #listen(): void {
    for (const signal of END_SIGNALS) this.#dependencies.signals.on(signal, this.#listener);
  }

  #ignore(): void {
    for (const signal of END_SIGNALS) this.#dependencies.signals.off(signal, this.#listener);
  }

  #take(signal: EndSignal): void {
    const nowMs = this.#dependencies.nowMs();
    if (this.first === undefined) {
      this.first = signal;
      this.#firstMs = nowMs;
      this.#actions.cancel?.();
      this.#controller.abort();
    } else if (nowMs - this.#firstMs >= SAME_PRESS_MS) {
      this.#actions.force?.();
      this.#dependencies.exit(EXIT_BY_SIGNAL[signal]);
    }
  }
}

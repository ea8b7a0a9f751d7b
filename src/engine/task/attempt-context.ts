/**
 * The context that an attempt passes to the user's functions, and its counters. `save` and
 * `rollback` undo the counts of a record that failed, so that a skipped record is not counted.
 */

import type { AttemptLabel, Context } from "../../api/context.ts";
import { type Counters, tooManyCounters, zeroTaskCounters } from "../../api/results/counters.ts";
import { byName } from "../../base/by-name.ts";
import { SheafError } from "../../base/error.ts";
import { USER_COUNTERS_MAX } from "../../base/limits.ts";

export class AttemptContext implements Context {
  readonly params: unknown;
  readonly previous: Readonly<Record<string, number>>;
  readonly attempt: AttemptLabel;
  /** The engine's own counters, for the engine to add to. */
  readonly task = zeroTaskCounters();
  #user = new Map<string, number>();
  #saved: Map<string, number> | undefined;
  #savedJoinInput = 0;
  #savedJoinOutput = 0;

  constructor(params: unknown, previous: Readonly<Record<string, number>>, attempt: AttemptLabel) {
    this.params = params;
    this.previous = byName(previous);
    this.attempt = attempt;
    // Users destructure the context: map(_key, value, emit, { count }).
    this.count = this.count.bind(this);
  }

  count(name: string, amount = 1): void {
    const sum = (this.#user.get(name) ?? 0) + amount;
    if (typeof name !== "string" || !Number.isSafeInteger(amount) || !Number.isSafeInteger(sum)) {
      throw new SheafError(
        "VALUE_INVALID",
        `count() cannot add ${String(amount)} to the counter "${String(name)}": the name must be a ` +
          "string, the amount and the sum safe integers.",
      );
    }
    if (!this.#user.has(name) && this.#user.size >= USER_COUNTERS_MAX) {
      throw tooManyCounters(name);
    }
    if (this.#user === this.#saved) this.#user = new Map(this.#user);
    this.#user.set(name, sum);
  }

  /**
   * A new context for one record, so that its counts can be dropped if the record fails. Used if
   * several records are mapped at a time. `counts` are those of a call in an earlier run.
   */
  forRecord(counts?: Counters["user"]): AttemptContext {
    const context = new AttemptContext(this.params, this.previous, this.attempt);
    if (counts !== undefined) context.#user = new Map(Object.entries(counts));
    return context;
  }

  /** Adds the counts from a context that `forRecord` made. */
  absorb(other: AttemptContext): void {
    for (const [name, amount] of other.#user) this.count(name, amount);
  }

  /** Remembers the counts of the user and of joins. The user's next count copies the former. */
  save(): void {
    this.#saved = this.#user;
    this.#savedJoinInput = this.task.JOIN_INPUT_RECORDS;
    this.#savedJoinOutput = this.task.JOIN_OUTPUT_RECORDS;
  }

  /** Restores the user's counts to their values at `save`. */
  rollback(): void {
    if (this.#saved !== undefined) this.#user = this.#saved;
  }

  /** Before a second try. A skipped record stays counted, as it does if a batch was joined. */
  rollbackJoins(): void {
    this.task.JOIN_INPUT_RECORDS = this.#savedJoinInput;
    this.task.JOIN_OUTPUT_RECORDS = this.#savedJoinOutput;
  }

  /** Drops the counts of `call` if it throws. An earlier `save` stays in force. */
  countUnlessFailing(call: () => void): void {
    const outer = this.#saved;
    this.#saved = this.#user;
    try {
      call();
    } catch (error) {
      this.rollback();
      throw error;
    } finally {
      this.#saved = outer;
    }
  }

  counters(): Counters {
    return { task: this.task, user: Object.fromEntries(this.#user) };
  }
}

/**
 * Groups the failed and lost attempts of a step by their error message, because a thousand tasks
 * may fail for one reason.
 */

import type { Failure } from "../api/results/failure.ts";
import { cut, cutToEnd } from "../base/wording/cut.ts";
import type { FailedAttempt, FailureGroup } from "./run-record.ts";

/** If there are more messages, the latest ones are kept. */
const GROUPS_MAX = 100;
const ATTEMPTS_MAX = 100;
const TEXT_CHARS_MAX = 8000;

interface Group {
  failure: Failure;
  attempts: FailedAttempt[];
  count: number;
}

export class FailureGroups {
  /** The groups by error code and message. The group with the latest failure comes last. */
  readonly #groups = new Map<string, Group>();

  add(failure: Failure, attempt: FailedAttempt): void {
    const short = shortened(failure);
    const key = `${short.code} ${short.message}`;
    const group = this.#groups.get(key) ?? { failure, attempts: [], count: 0 };
    group.failure = short;
    group.count++;
    group.attempts = [...group.attempts.slice(1 - ATTEMPTS_MAX), attempt];
    this.#groups.delete(key);
    this.#groups.set(key, group);
    if (this.#groups.size <= GROUPS_MAX) return;
    const [oldest] = this.#groups.keys();
    this.#groups.delete(oldest!);
  }

  /** The group with the latest failure comes last. */
  read(): FailureGroup[] {
    return [...this.#groups.values()].map((group) => ({ ...group }));
  }
}

/** Cuts the texts of a failure, because a user's error may have any length. */
function shortened(failure: Failure): Failure {
  const { message, stack, codeFrame, logTail } = failure;
  return {
    ...failure,
    message: cut(message, TEXT_CHARS_MAX),
    stack: cut(stack, TEXT_CHARS_MAX),
    codeFrame: codeFrame === undefined ? undefined : cut(codeFrame, TEXT_CHARS_MAX),
    logTail: cutToEnd(logTail, TEXT_CHARS_MAX),
  };
}

/**
 * Decides whether a slot's thread may run another attempt. The job's module keeps its variables
 * from one attempt to the next, so an attempt whose result is discarded must not precede one that
 * counts.
 */

import type { AnyTaskSpec } from "../task/task-spec.ts";

export class ThreadHistory {
  /** Set after an attempt that has failed. */
  isTainted = false;
  readonly #tasks = new Set<string>();
  #hasAudited = false;

  allows(spec: AnyTaskSpec): boolean {
    // An audit looks for results that depend on such state.
    if (spec.reportsNondeterminism === true) return true;
    const isRepeated = spec.attempt > 0 && this.#tasks.has(nameOf(spec));
    return !(this.isTainted || this.#hasAudited || isRepeated);
  }

  add(spec: AnyTaskSpec): void {
    this.#tasks.add(nameOf(spec));
    this.#hasAudited ||= spec.reportsNondeterminism === true;
  }
}

function nameOf({ step, kind, task }: AnyTaskSpec): string {
  return `${step} ${kind} ${task}`;
}

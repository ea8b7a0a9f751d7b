/**
 * The source of a page's data: the server of the pages or, for a report, the file itself.
 */

import type { AttemptName } from "../../../history/run-source.ts";
import type { AttemptLogView, ClusterView, RunList, SentRun, TaskPage } from "../../api.ts";

/** Names one iteration of a step. */
export type StepName = Pick<AttemptName, "step" | "iteration">;

/** Every method throws a `SourceError`. */
export interface PageSource {
  runs(query: URLSearchParams, signal: AbortSignal): Promise<RunList>;
  run(id: string, signal: AbortSignal): Promise<SentRun>;
  tasks(id: string, step: StepName, query: URLSearchParams, signal: AbortSignal): Promise<TaskPage>;
  log(id: string, attempt: AttemptName, signal: AbortSignal): Promise<AttemptLogView>;
  cluster(signal: AbortSignal): Promise<ClusterView>;
  cancel(id: string): Promise<void>;
  /**
   * Calls `changed` when the run, or the list of runs, has changed. Returns a function that ends
   * these calls.
   */
  watch(run: string | undefined, changed: () => void): () => void;
}

/** The reason why data is not available. */
export class SourceError extends Error {
  override readonly name = "SourceError";
  /** An `ErrorCode`, or `NO_SERVER` if the server of the pages did not answer. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * The log of a worker: one line for each change. The command line decides whether the lines are
 * printed as text or as JSON.
 */

/** The kinds of log lines, as JSON output names them. */
export type WorkerEvent =
  | "listening"
  | "registered"
  | "disconnected"
  | "refused"
  | "new-life"
  | "outputs-found"
  | "job-begun"
  | "job-forgotten"
  | "attempt-failed"
  | "trouble"
  | "ended";

/** The facts of a line as separate fields, for programs. */
export type LogFacts = Readonly<Record<string, string | number | boolean | undefined>>;

export interface WorkerLog {
  info(event: WorkerEvent, words: string, facts?: LogFacts): void;
  warn(event: WorkerEvent, words: string, facts?: LogFacts): void;
}

/**
 * The injected dependencies of the command line: streams, environment, signals, time, and the
 * engine. Tests pass fakes; `processDependencies` returns the real ones.
 */

import type { JobResult } from "../api/results/report.ts";
import type { JobModule } from "../engine/bundle/module-text.ts";
import type { RunOptions } from "../engine/plan/options.ts";
import type { RecordedRun } from "../history/store/recorded-run.ts";
import type { RunHooks } from "../local/plan-job.ts";
import { isDetached } from "./detached.ts";

/** The part of a `WriteStream` that the command line uses. */
export interface OutputStream {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
  write(text: string): unknown;
  on(event: OutputEvent, listener: () => void): unknown;
  off(event: OutputEvent, listener: () => void): unknown;
  /** Why nothing can be written any more; mostly because the reader has ended. */
  readonly errored?: Error | null;
  /** Whether its buffer is full, so that the writer should wait for "drain". */
  readonly writableNeedDrain?: boolean;
}

/** The part of a `ReadStream` that the command line uses. */
export interface InputStream extends AsyncIterable<Uint8Array | string> {
  readonly isTTY?: boolean | undefined;
}

/** The stream events that the command line listens to. */
export type OutputEvent = "resize" | "drain" | "error";

/** Where signals come from: `process`. */
export interface Signals {
  on(signal: NodeJS.Signals, listener: (signal: NodeJS.Signals) => void): unknown;
  off(signal: NodeJS.Signals, listener: (signal: NodeJS.Signals) => void): unknown;
}

/** Calls back at intervals without keeping the process alive. Returns the function to stop it. */
export type Every = (intervalMs: number, callback: () => void) => () => void;

/** The engine's `run`, as the command line calls it. */
export type RunFunction = (
  job: JobModule,
  options: RunOptions,
  hooks: RunHooks,
) => Promise<JobResult>;

export interface Dependencies {
  /** The arguments after `sheaf`. */
  readonly words: readonly string[];
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /** Opens standard input. Only the input `-` reads it. */
  readonly stdin: () => InputStream;
  /** The command line changes it only for `--env`. */
  readonly env: Record<string, string | undefined>;
  readonly cwd: string;
  readonly signals: Signals;
  readonly nowMs: () => number;
  readonly every: Every;
  /** Calls back when the process exits for any reason. Returns the function to cancel this. */
  readonly atExit: (callback: () => void) => () => void;
  /** Ends the process at once. */
  readonly exit: (code: number) => void;
  /** Stops the process until it is continued. */
  readonly suspend: () => void;
  /** Loads the code that records a run. If it is absent, no run is recorded. */
  readonly loadRecordedRun?: (() => Promise<typeof RecordedRun>) | undefined;
  /** Gets the error of a run. If it returns true, it deals with the error, which is not printed. */
  readonly takesFailure?: (thrown: unknown) => boolean;
  /** Loads the engine. Only `sheaf run` needs it. */
  readonly loadRun: () => Promise<RunFunction>;
}

/** The real dependencies of this process. */
export function processDependencies(): Dependencies {
  return {
    words: process.argv.slice(2),
    stdout: process.stdout,
    stderr: process.stderr,
    stdin: () => process.stdin,
    env: process.env,
    cwd: process.cwd(),
    signals: {
      on: (signal, listener) =>
        (signal === "SIGHUP" && isDetached()) || process.on(signal, listener),
      off: (signal, listener) => process.off(signal, listener),
    },
    nowMs: () => performance.now(),
    every(intervalMs, callback) {
      const timer = setInterval(callback, intervalMs);
      timer.unref();
      return () => clearInterval(timer);
    },
    atExit(callback) {
      process.on("exit", callback);
      return () => process.off("exit", callback);
    },
    exit: (code) => process.exit(code),
    suspend: () => process.kill(process.pid, "SIGSTOP"),
    // The build puts `RecordedRun` into the same file as the engine.
    loadRecordedRun: async () => (await import("../local/run.ts")).RecordedRun,
    loadRun: async () => (await import("../local/run.ts")).run,
  };
}

/**
 * Runs spark-submit as a child process in its own process group, so that Ctrl-C reaches only Sheaf.
 * Sheaf then stops Spark first, and afterwards removes the files that Spark's tasks write to.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { messageOf, type SheafError, systemCodeOf, usage } from "../../base/error.ts";
import { noSparkSubmit, notStarted } from "./spark-errors.ts";

/** How much of Spark's output is kept for error messages. */
const LINES_MAX = 500;
/** The time between SIGTERM and SIGKILL. */
const TERMINATE_TIMEOUT_MS = 5000;

export interface SubmitOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** The file of `--spark-log`. */
  readonly logPath: string | undefined;
  readonly onLine: (line: string) => void;
}

export class SparkSubmit {
  /** Resolves with the exit code; 1 if the process was killed or has not started. */
  readonly ended: Promise<number>;
  readonly #child: ChildProcess;
  readonly #lines: string[] = [];
  #error: Error | undefined;

  /** `program` selects another of Spark's scripts, such as `spark-class`. */
  constructor(words: readonly string[], options: SubmitOptions, program = "spark-submit") {
    const { env, cwd, logPath, onLine } = options;
    const log = logPath === undefined ? undefined : openLog(logPath);
    const command = env.SPARK_HOME ? join(env.SPARK_HOME, "bin", program) : program;
    const child = spawn(command, words, {
      env,
      cwd,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#child = child;
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on("line", (line) => {
        if (this.#lines.push(line) > LINES_MAX) this.#lines.shift();
        if (log !== undefined) writeQuietly(log, line);
        onLine(line);
      });
    }
    child.on("error", (error) => {
      this.#error = error;
    });
    // A JVM that was killed leaves its Python process running.
    child.once("exit", () => this.#signal("SIGKILL"));
    this.ended = new Promise((resolve) => {
      child.once("close", (code) => {
        if (log !== undefined) closeSync(log);
        resolve(code !== null && code >= 0 ? code : 1);
      });
    });
  }

  /** The last lines of Spark's output. */
  get printed(): string {
    return this.#lines.join("\n");
  }

  /** The error for a process that has ended before Spark was ready. */
  whyNotStarted(): SheafError {
    if (systemCodeOf(this.#error) === "ENOENT") return noSparkSubmit();
    return notStarted(this.#error?.message ?? this.printed);
  }

  /** Waits for the process to end by itself, and ends it after `graceMs`. */
  async end(graceMs: number): Promise<void> {
    if (await endsWithin(this.ended, graceMs)) return;
    for (const signal of ["SIGTERM", "SIGKILL"] as const) {
      this.#signal(signal);
      if (await endsWithin(this.ended, TERMINATE_TIMEOUT_MS)) return;
    }
  }

  #signal(signal: NodeJS.Signals): void {
    const { pid } = this.#child;
    try {
      if (pid !== undefined) process.kill(-pid, signal);
    } catch {
      // All processes of the group have ended.
    }
  }
}

export async function endsWithin(ended: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<false>((resolve) => {
    timer = setTimeout(resolve, timeoutMs, false);
  });
  return await Promise.race([ended.then(() => true), late]).finally(() => clearTimeout(timer));
}

function openLog(path: string): number {
  try {
    return openSync(path, "a", 0o600);
  } catch (cause) {
    const message = `Cannot write the file of --spark-log: ${messageOf(cause)}.`;
    throw usage(message, cause);
  }
}

function writeQuietly(descriptor: number, line: string): void {
  try {
    writeSync(descriptor, `${line}\n`);
  } catch {
    // The job continues even if the log's disk is full.
  }
}

/** A call of `sheaf run --on spark` in the folder of a test, and what it has left. */

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { JobEvent, JobResult } from "sheaf";
import { type AttemptRow, unpackAttempts } from "../../../src/history/attempt-table.ts";
import type { RunRecord } from "../../../src/history/run-record.ts";
import { localRuns } from "../../../src/history/store/local-runs.ts";
import { Command, type Ended } from "../../integration/support/command.ts";
import type { RunFolder } from "../../integration/support/run-folder.ts";

export interface SparkOutcome extends Ended {
  readonly events: readonly JobEvent[];
  readonly result: JobResult | undefined;
  /** The bytes of each part, in latin1; none if there is no output folder. */
  readonly parts: readonly string[];
  /** From the history. */
  readonly record: RunRecord;
  readonly attempts: readonly AttemptRow[];
}

export class SparkRun {
  readonly command: Command;
  readonly output: string;
  readonly history: string;

  /** `words` begin with the job. Its flags replace the usual ones, and `--map-tasks` also `-R`. */
  constructor(folder: RunFolder, words: readonly string[], env: NodeJS.ProcessEnv) {
    this.output = folder.freshOutput();
    this.history = `${this.output}-history`;
    const partitions = words.includes("--map-tasks") ? [] : ["-R", "2"];
    const usual = ["-o", this.output, ...partitions, "--split-size", "8KB", "--memory", "16MB"];
    const flags = [...usual, "--work-dir", folder.at("work"), "--json", "--on", "spark"];
    const own = { ...env, SHEAF_HISTORY: this.history };
    this.command = new Command(folder.path, ["run", ...flags, ...words], false, own);
  }

  async ended(): Promise<SparkOutcome> {
    const ended = await this.command.ended();
    const lines = ended.stdout.split("\n").slice(0, -1);
    const events = lines.map((line) => JSON.parse(line) as JobEvent);
    const result = events.find((event) => event.type === "job-ended")?.result;
    const { signal } = new AbortController();
    const runs = localRuns(this.history);
    const [summary] = await runs.list(signal);
    if (summary === undefined) throw new Error(`The run has left no history: ${ended.stderr}`);
    const record = (await runs.read(summary.id, signal))!;
    const attempts = record.steps.flatMap((step) => unpackAttempts(step.attempts));
    return { ...ended, events, result, parts: partsIn(this.output), record, attempts };
  }

  /** Like `ended`, for a run that must succeed. */
  async succeeded(): Promise<SparkOutcome> {
    const outcome = await this.ended();
    if (outcome.code === 0) return outcome;
    throw new Error(`The run has ended with ${outcome.code}: ${outcome.stderr}`);
  }
}

/** The parts of an output folder, in latin1. */
export function partsIn(output: string): string[] {
  const names = existsSync(output) ? readdirSync(output).sort() : [];
  const parts = names.filter((name) => name.startsWith("part-"));
  return parts.map((name) => readFileSync(join(output, name), "latin1"));
}

/** Whether a process runs. One that has ended and waits for its parent does not. */
export function isRunning(pid: number): boolean {
  const { stdout } = spawnSync("ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" });
  return /^\s*[^Z\s]/.test(stdout);
}

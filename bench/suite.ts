/**
 * The terms of the benchmark. A suite is one task with one right answer, or a list of such tasks.
 * Its contenders, which are Sheaf and its peers, solve it in turn, each in a process of its own. A
 * comparison divides the time of one contender by that of another.
 */

import type { Answer } from "./measure/answers.ts";
import type { Command, Measurement } from "./measure/run-process.ts";

export interface Suite {
  /** The heading of its section in the report. It is unique. */
  readonly title: string;
  /** A description of the input, for the report. */
  readonly input: string;
  /**
   * Files that are read once before the first run, so that no measurement includes the time of the
   * disk.
   */
  readonly inputPaths: readonly string[];
  /** In the order of their turns. A contender is left out if its tool is not installed. */
  readonly contenders: readonly Contender[];
  /** Computes a digest of an answer. Two answers are the same if their digests are. */
  readonly answer: Answer;
  readonly comparisons: readonly Comparison[];
  /** The maximum number of rounds, if one is enough or many would take too long. */
  readonly roundsMax?: number;
  /** Figures besides the times of contenders. */
  readonly probes?: readonly Probe[];
}

/** A program that solves the task of a suite. */
export interface Contender {
  /** Unique within the suite. */
  readonly id: string;
  /** Its name in the report: `mawk, 1 thread`. */
  readonly label: string;
  readonly tool: Tool;
  /** Set if it solves one of a list of tasks. The first contender of a task is Sheaf. */
  readonly task?: { readonly name: string; readonly answer: Answer };
  command(run: RunFolder): Command;
  /** Set if its time is not that of its whole process. `runCommand` measures a process. */
  measure?(run: RunFolder, runCommand: () => Promise<Measurement>): Promise<Measurement>;
  /** The files that contain the answer after the run, in order. */
  output(run: RunFolder): readonly string[];
}

/** The paths to which one run may write. */
export interface RunFolder {
  /**
   * The path for the output. It does not exist yet. The contender makes a file or a folder there.
   */
  readonly output: string;
  /** An empty folder for temporary files. */
  readonly scratch: string;
}

/** A program that may not be installed. */
export interface Tool {
  readonly name: string;
  /** Looks for the program. Some tools install it in the benchmark's own folder. */
  find(): FoundTool;
}

/** The version of a tool, or the reason why it cannot be used. */
export type FoundTool = { readonly version: string } | { readonly absent: string };

/** A row of the report: the time of `ours` divided by that of `peer`. Both are ids of contenders. */
export interface Comparison {
  /** The name of our job. In the whole report, a name means one job. */
  readonly name: string;
  readonly ours: string;
  readonly peer: string;
  /** Shows the inverse ratio: how many times as fast ours is. */
  readonly isSpeedUp?: true;
}

/** A figure that a suite measures in its own way, because it is not the time of one process. */
export interface Probe {
  readonly name: string;
  /** The tool that it needs. The probe is left out if the tool is not installed. */
  readonly tool: Tool;
  /** Resolves to the figure, in words. */
  run(scratch: string): Promise<string>;
}

/** The results of a suite. They have nothing of a contender or a probe whose tool is absent. */
export interface SuiteResult {
  readonly suite: Suite;
  /** How many rounds were run. */
  readonly rounds: number;
  readonly contenders: readonly ContenderResult[];
  readonly probes: readonly ProbeResult[];
}

/** The measurements of a contender, one for each round. */
export interface ContenderResult {
  readonly id: string;
  readonly label: string;
  /** The name of `Contender.task`. */
  readonly task?: string | undefined;
  readonly measurements: Measurement[];
  /** Why it failed, in a few words: its process failed, or its answer differs from the others. */
  failed?: string;
}

export interface ProbeResult {
  readonly name: string;
  readonly found: string;
  /** The probe threw an error. */
  readonly failed?: true;
}

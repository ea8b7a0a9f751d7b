/**
 * The message of a failed job: what failed and how often, the line of the user's code, the record
 * with its file and offset, and what to do.
 */

import type { Split } from "../../../api/input.ts";
import type { Failure, RecordOrigin } from "../../../api/results/failure.ts";
import { SheafError } from "../../../base/error.ts";
import type { WorkerName } from "../../../base/ids.ts";
import { cutToEnd } from "../../../base/wording/cut.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { JobFailure, Phase } from "../../scheduler/state.ts";
import type { StepPlan } from "../executor.ts";
import { findRecord } from "./find-record.ts";

/** Only this much of the console output is shown, so that it does not hide the error. */
const CONSOLE_CHARS_MAX = 8192;

const SKIP_FILES =
  "pass --skip-bad-records N: each counts as one record, and _bad/ of the output names it.";

/** Facts about a failed task that depend on where it ran. */
export interface TaskPlace {
  /** The regions that a reduce task has read, if they are on this machine. */
  readonly regionsOf?: (partition: number) => readonly RunRegion[];
  /** The worker that ran the last attempt; undefined if all attempts ran on this machine. */
  readonly worker?: WorkerName | undefined;
  /** The command that runs the task again; undefined if it is not kept. */
  readonly replay?: string | undefined;
}

/** Turns the failure of a job into the error that users see. */
export async function describeJobFailure(
  jobFailure: JobFailure,
  plan: StepPlan,
  { regionsOf, worker, replay }: TaskPlace,
): Promise<SheafError> {
  const { phase, task, failure } = jobFailure;
  const record = await recordOf(jobFailure, plan, regionsOf);
  const last = lastAttempt(jobFailure.attempt, worker);
  const paragraphs = [headline(jobFailure, last), describeFailure(failure)];
  if (record !== undefined) {
    const split = phase === "map" ? plan.splits[task] : undefined;
    paragraphs.push(describeRecord(record, split, split && plan.code.formatOf(split).offsetUnit));
  }
  if (failure.logTail !== "") {
    const lines = cutToEnd(failure.logTail, CONSOLE_CHARS_MAX);
    paragraphs.push(`Its last lines on the console:\n${indent(lines)}`);
  }
  const advice = adviceFor(jobFailure, record, plan);
  if (advice !== undefined) paragraphs.push(advice);
  if (replay !== undefined) paragraphs.push(replayAdvice(jobFailure, plan, replay));
  const code = jobFailure.reason === "skipped" ? "TOO_MANY_BAD_RECORDS" : failure.code;
  return new SheafError(code, paragraphs.join("\n\n"), {
    data: {
      phase,
      task,
      occurrences: jobFailure.occurrences,
      file: record?.file,
      offset: record?.offset,
    },
  });
}

/**
 * The error of a job whose code failed after its attempt had ended. Its results may be incomplete.
 */
export function describeUncaught(failure: Failure): SheafError {
  const paragraphs = [
    "The job's code failed after map or reduce had returned, so its results cannot be trusted:",
    describeFailure(failure),
  ];
  return new SheafError(failure.code, paragraphs.join("\n\n"));
}

/**
 * The error of a job that called `emit` too late, and whose code caught the errors of those calls.
 */
export function lateEmitError(count: number): SheafError {
  return new SheafError(
    "USER_CODE",
    `emit() was called ${times(count)} after map or reduce had returned, so the output would lack ` +
      "these records. Make the function async, and await everything that it starts.",
  );
}

/** The warning about operations that a function has started and not awaited. */
export function leftRunningWarning(phase: Phase, kinds: readonly string[]): string {
  return (
    `The job's ${phase} functions have returned, but something that they started is still running ` +
    `(${kinds.join(", ")}). What it emits from now on is lost: await everything that the functions ` +
    "start. If it is a connection that you keep open on purpose, ignore this warning."
  );
}

/** A failure as a paragraph: its message, the user's stack frames, and the code frame. */
export function describeFailure(failure: Failure): string {
  const stack = failure.stack === "" ? "" : `\n${indent(failure.stack)}`;
  const frame = failure.codeFrame === undefined ? "" : `\n\n${failure.codeFrame}`;
  return `${failure.message}${stack}${frame}`;
}

/**
 * A record and its origin as a paragraph. `split` is the split that it was read from; undefined for
 * a group. `offsetUnit` comes from the input format.
 */
export function describeRecord(
  record: RecordOrigin,
  split: Split | undefined,
  offsetUnit = "byte",
): string {
  const unit = split?.segments[0]?.run === undefined ? offsetUnit : "record";
  const place = record.file === "" ? "" : `\n  in ${record.file}, at ${unit} ${record.offset}`;
  return `The record: ${record.excerpt}${place}`;
}

/** Names the last attempt and its worker, for a cluster; "" for a run on one machine. */
export function lastAttempt(attempt: number, worker: WorkerName | undefined): string {
  return worker === undefined ? "" : ` (last in attempt ${attempt}, on worker ${worker})`;
}

function headline(
  { phase, task, failures, occurrences, reason }: JobFailure,
  last: string,
): string {
  switch (reason) {
    case "skipped":
      return `Too many bad records: ${phase} task ${task} found one more than may be skipped${last}.`;
    case "fatal":
      return `The ${phase} task ${task} failed${last}:`;
    case "losses":
      return (
        `The ${phase} task ${task} was lost ${times(failures)}${last}, and will not be tried again. ` +
        "The last time:"
      );
    case "attempts":
      return (
        `The ${phase} task ${task} failed ${times(failures)}${last}, and will not be tried again. ` +
        `This failure occurred ${times(occurrences)}${occurrences > failures ? ", also in other tasks" : ""}:`
      );
  }
}

function times(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}

/**
 * The record that failed. If the thread died, only its ordinal is known, and the record is searched
 * for.
 */
async function recordOf(
  { phase, task, failure: { record } }: JobFailure,
  plan: StepPlan,
  regionsOf: TaskPlace["regionsOf"],
): Promise<RecordOrigin | undefined> {
  if (record === undefined || record.excerpt !== "" || record.file !== "") return record;
  return await findRecord({ phase, task, ordinal: record.ordinal }, plan, regionsOf);
}

function adviceFor(
  { reason, phase, task, failure }: JobFailure,
  shown: RecordOrigin | undefined,
  { code, splits, skippedMax }: StepPlan,
): string | undefined {
  const isBrokenFile = failure.code === "INPUT_CORRUPT";
  if (reason === "skipped" || (isBrokenFile && skippedMax > 0)) {
    return "Raise --skip-bad-records if you expect that many.";
  }
  if (isBrokenFile) return `To skip such files, ${SKIP_FILES}`;
  if (failure.record === undefined) return undefined;
  if (phase === "map" && code.formatOf(splits[task]!).wholeFiles === true) {
    return `To skip a whole file when its record fails, ${SKIP_FILES}`;
  }
  // This advice also holds if the record was not found: its ordinal is enough to skip it.
  const one = phase === "map" || code.job === undefined ? "record" : "key";
  const unshownRecord =
    shown === undefined ? `It failed at one ${one}, which cannot be shown. ` : "";
  return `${unshownRecord}To skip such ${one}s, pass --skip-bad-records N: they are kept in _bad/ of the output.`;
}

function replayAdvice({ phase, failure }: JobFailure, { code }: StepPlan, command: string): string {
  const one = phase === "map" || code.job === undefined ? "record" : "key";
  const what = failure.record === undefined ? "this task" : `this ${one} alone`;
  return `To run ${what} again, in a debugger if you like: ${command}`;
}

function indent(text: string): string {
  return text.replace(/^/gm, "  ");
}

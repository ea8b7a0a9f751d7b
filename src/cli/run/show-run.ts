/**
 * Shows a run, on this machine or on a cluster: a display while it runs, then a summary or an
 * error. Handles Ctrl-C and finds the exit code.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { JobEvent, JobResult } from "../../api/results/report.ts";
import { messageOf, usage } from "../../base/error.ts";
import { cancelled } from "../../engine/plan/cancellation.ts";
import type { AroundLoad } from "../../engine/plan/resolve-job.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { RunRecord } from "../../history/run-record.ts";
import type { Dependencies } from "../dependencies.ts";
import { CacheSummary } from "../display/cache-summary.ts";
import { type Display, QUIET_DISPLAY } from "../display/display.ts";
import { divertWrites } from "../display/divert-writes.ts";
import { GraphSummary } from "../display/graph-summary.ts";
import { JsonDisplay } from "../display/json-display.ts";
import { paintLine } from "../display/line.ts";
import { LiveDisplay } from "../display/live-display.ts";
import { PlainDisplay } from "../display/plain-display.ts";
import { incidentLines, type SummaryFacts, summaryLines } from "../display/summary.ts";
import { isLive, paint, themeFor } from "../display/theme.ts";
import { EXIT_DONE, EXIT_FAILED, exitCodeOf } from "../exit-code.ts";
import { readCount } from "../flags/flag-values.ts";
import { Interrupts } from "../interrupts.ts";
import { bugText, expectedErrorText, isExpected } from "../report-error.ts";

/** A run, and how to show it. */
export interface ShownRun {
  /** Its name in the displays. */
  readonly name: string;
  readonly flags: ShownFlags;
  /** How long ago it began; 0 unless given. */
  readonly agoMs?: number;
  /** Replaces the default status text before the first step, for example while Spark starts. */
  readonly preparing?: string | undefined;
  /** What the first interrupt does: cancel the run, or only stop following it. */
  readonly atInterrupt: "cancel" | "leave";
  /** Returns more data for the summary. */
  readonly facts?: (result: JobResult) => MoreFacts | Promise<MoreFacts>;
  /** Reads the record of the run, for `--analyze`. */
  readonly record?: () => Promise<RunRecord | undefined>;
  /** Starts the run, or begins to follow it. */
  readonly start: (hooks: DisplayHooks) => Promise<JobResult>;
}

type MoreFacts = Pick<SummaryFacts, "canReplay" | "audited" | "findings">;

/** The flags that choose the display. */
export interface ShownFlags {
  readonly output?: string;
  readonly json?: boolean;
  readonly analyze?: boolean;
  readonly quiet?: boolean;
  /**
   * Turns off the progress bars: they would disturb a debugger, and stay on the screen after an
   * interrupt, which ends the process at once.
   */
  readonly inline?: boolean;
  /** How many records of the result are printed at the end. */
  readonly show?: string;
}

/** The callbacks for a run, and the signal that ends it. */
export interface DisplayHooks {
  /** Aborted at the first interrupt. */
  readonly signal: AbortSignal;
  readonly onEvent: (event: JobEvent, agoMs?: number) => void;
  /** Shows the user a line that is not an event of the job. */
  readonly note: (text: string) => void;
  /** Wraps the loading of the job's module, which may block this thread: see `leaveToSystem`. */
  readonly aroundLoad: AroundLoad;
  /** Ends the display, because the output is about to be written to the terminal or to a pipe. */
  readonly beforeOutput: () => void;
}

/** What the events have reported so far. */
interface ReportedSoFar {
  started: boolean;
  ended: boolean;
  failures: number;
  readonly graph: GraphSummary;
  readonly cache: CacheSummary;
}

/** Waits for the end of the run and returns the exit code. */
export async function showRun(run: ShownRun, dependencies: Dependencies): Promise<number> {
  const { flags, atInterrupt } = run;
  const shown = readCount("--show", flags.show, 1, 1000);
  if (shown !== undefined && flags.output === "-") {
    throw usage(
      "--show prints the first lines of a result, which -o - already prints in full: use only one.",
    );
  }
  const restoreStdout = flags.output === "-" ? divertStdout(dependencies) : undefined;
  const display = openDisplay(run, dependencies);
  const reported: ReportedSoFar = {
    started: false,
    ended: false,
    failures: 0,
    graph: new GraphSummary(),
    cache: new CacheSummary(),
  };
  const interrupts = new Interrupts(dependencies, {
    cancel: () => {
      if (atInterrupt === "cancel") display.cancelling();
    },
    force: () => display.close(),
  });
  try {
    const result = await run.start({
      signal: interrupts.signal,
      onEvent: (event, agoMs) => {
        record(reported, event);
        display.event(event, agoMs);
      },
      note: (text) => display.note(text),
      beforeOutput: () => display.close(),
      async aroundLoad(load) {
        display.showCursor?.();
        try {
          return await interrupts.leaveToSystem(load);
        } finally {
          display.hideCursor?.();
        }
      },
    });
    display.close();
    if (flags.json !== true && flags.quiet !== true) {
      await printSummary(result, run, reported, dependencies);
    }
    if (flags.analyze === true) await printOperators(run, dependencies);
    if (shown !== undefined) {
      const { showRecords } = await import("./show-records.ts");
      await showRecords(result, shown, dependencies);
    }
    return EXIT_DONE;
  } catch (thrown) {
    const hasLeft = interrupts.first !== undefined && atInterrupt === "leave";
    // Programs that read the events always get a last one, even if nothing has started.
    if (!reported.ended && !hasLeft) display.event(endEvent(thrown));
    display.close();
    if (interrupts.first === undefined && dependencies.takesFailure?.(thrown)) return EXIT_FAILED;
    const words = hasLeft ? LEFT : CANCELLED;
    return reportFailure(thrown, { reported, words, exitCode: interrupts.exitCode }, dependencies);
  } finally {
    interrupts.close();
    restoreStdout?.();
  }
}

/** Keeps standard output free for the result: the job's console output goes to standard error. */
function divertStdout({ stdout, stderr }: Dependencies): () => void {
  return divertWrites(stdout, (chunk) => {
    stderr.write(typeof chunk === "string" ? chunk : Buffer.from(chunk).toString());
  });
}

function record(reported: ReportedSoFar, event: JobEvent): void {
  reported.graph.event(event);
  reported.cache.event(event);
  if (event.type === "job-started") reported.started = true;
  if (event.type === "job-ended") reported.ended = true;
  if (event.type === "attempt-failed") reported.failures++;
}

function openDisplay(
  { name, flags, agoMs = 0, preparing }: ShownRun,
  dependencies: Dependencies,
): Display {
  const { stderr, env, nowMs } = dependencies;
  if (flags.json === true) {
    return new JsonDisplay(dependencies, { nowMs, quiet: flags.quiet === true });
  }
  if (flags.quiet === true) return QUIET_DISPLAY;
  if (isLive(stderr, env) && flags.inline !== true) {
    return new LiveDisplay(dependencies, {
      job: name,
      agoMs,
      preparing,
      theme: themeFor(stderr, env),
    });
  }
  return new PlainDisplay(stderr, { job: name, agoMs, nowMs });
}

async function printSummary(
  result: JobResult,
  { name: job, facts: more }: ShownRun,
  reported: ReportedSoFar,
  { stderr, env, cwd }: Dependencies,
): Promise<void> {
  const theme = themeFor(stderr, env);
  const folder = result.folder ?? result.output;
  // On S3, this check would cost a request.
  const hasPrinted = !isRemoteUrl(folder) && existsSync(join(folder, "_logs"));
  const { failures } = reported;
  const graph = reported.graph.isDataset ? reported.graph : undefined;
  const cached = reported.cache.lines();
  const facts = { job, cwd, failures, graph, cached, hasPrinted, ...(await more?.(result)) };
  const isStream = result.output === "-";
  const lines = isStream ? incidentLines(result, facts) : summaryLines(result, facts, theme);
  for (const line of lines) stderr.write(`${paintLine(line, theme)}\n`);
}

async function printOperators({ record }: ShownRun, { stderr, env }: Dependencies): Promise<void> {
  const { operatorLines } = await import("../display/operator-lines.ts");
  for (const line of operatorLines((await record?.())?.steps ?? []))
    stderr.write(`${paintLine(line, themeFor(stderr, env))}\n`);
}

function endEvent(error: unknown): JobEvent {
  // Some functions throw the reason of the abort signal.
  const thrown = isCancellation(error) ? cancelled() : error;
  const code = isExpected(thrown) ? thrown.code : "BUG";
  return { type: "job-ended", ok: false, error: { code, message: messageOf(thrown) } };
}

/** What the interrupt did, in two sentences. */
type InterruptWords = readonly [what: string, andNow: string];

const CANCELLED: InterruptWords = ["Cancelled.", "The output folder is unchanged."];
const LEFT: InterruptWords = ["Stopped following.", "The job continues."];

/** Prints why the run failed, and returns the exit code. */
function reportFailure(
  thrown: unknown,
  interrupted: {
    readonly reported: ReportedSoFar;
    readonly words: InterruptWords;
    /** Undefined if no signal came. */
    readonly exitCode: number | undefined;
  },
  { stderr, env }: Dependencies,
): number {
  const theme = themeFor(stderr, env);
  const { reported, words, exitCode } = interrupted;
  if (exitCode !== undefined && isCancellation(thrown)) {
    stderr.write(`${paint(theme, "warning", words[0])} ${words[1]}\n`);
    return exitCode;
  }
  if (!isExpected(thrown)) {
    stderr.write(bugText(thrown, theme));
    return EXIT_FAILED;
  }
  stderr.write(expectedErrorText(thrown.message, theme));
  // An uncaught error may come before or after the first task starts. It counts as after.
  const started = reported.started || thrown.data?.isStray === true;
  return exitCode ?? exitCodeOf(thrown.code, started);
}

function isCancellation(thrown: unknown): boolean {
  if (isExpected(thrown)) return thrown.code === "CANCELLED";
  return thrown instanceof Error && thrown.name === "AbortError";
}

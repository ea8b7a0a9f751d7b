/**
 * Finds the task that the arguments of `sheaf replay` name, among the runs that this machine keeps.
 * The arguments are a run and one of its tasks, or a line of a file in `_bad/`.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { SheafError, usage } from "../../base/error.ts";
import type { Phase } from "../../engine/scheduler/state.ts";
import { folderBeside } from "../../files/commit/one-file/folder-beside.ts";
import { folderOutside } from "../../files/stores/disk/manifest-beside.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { ReplayStore } from "../../history/replay/replay-store.ts";
import type {
  ReplayableRecord,
  ReplayableRun,
  ReplayableTask,
} from "../../history/replay/replayable-run.ts";

/** The task and the record to replay. */
export interface ChosenTask {
  readonly run: ReplayableRun;
  readonly task: ReplayableTask;
  /** Undefined if it is not known at which record the task failed. */
  readonly record: ReplayableRecord | undefined;
}

/** The arguments of the command. */
export interface TaskArguments {
  readonly target: string | undefined;
  readonly task: string | undefined;
  readonly step: string | undefined;
}

const RUN = /^r-[0-9a-f]+$/;
const TASK = /^(map|reduce)\/(\d{1,7})$/;
const STEP = /^(\d+)\.(\d+)$/;
const BAD_FOLDER = /(^|[/\\])_bad[/\\]?$/;
/** Matches a path such as `counts/_bad/step-0.1-map-00003.ndjson:2`. */
const BAD_FILE =
  /^(.*?)[/\\]?_bad[/\\](?:step-(\d+)\.(\d+)-)?(map|reduce)-(\d+)\.ndjson(?::(\d+))?$/;

/** Throws `USAGE`, or `NOT_FOUND` if this machine does not keep the task. */
export function chooseTask(words: TaskArguments, runs: ReplayStore, cwd: string): ChosenTask {
  const { task } = words;
  const target = words.target && firstIn(words.target, cwd);
  const bad = target === undefined ? null : BAD_FILE.exec(target);
  if (bad !== null) return chooseBad(target!, bad, runs, cwd);
  if (target !== undefined && task === undefined && TASK.test(target)) {
    return chooseFailed({ ...words, target: undefined, task: target }, runs);
  }
  if (target === undefined || RUN.test(target)) return chooseFailed(words, runs);
  throw usage(
    `"${target}" is neither the id of a run, such as r-0123456789abcdef, nor a file in _bad/ of an ` +
      "output. To run the last failure again: sheaf replay",
  );
}

/** Returns the first file in `target` if that is a `_bad` folder; otherwise `target` itself. */
function firstIn(target: string, cwd: string): string {
  if (!BAD_FOLDER.test(target) || isRemoteUrl(target)) return target;
  try {
    const [name = ""] = readdirSync(resolve(cwd, target)).sort();
    return join(target, name);
  } catch {
    return target;
  }
}

function chooseFailed({ target, task, step }: TaskArguments, runs: ReplayStore): ChosenTask {
  const isWanted = wantedTask(task, step);
  const hasFailed = ({ tasks }: ReplayableRun): boolean =>
    tasks.some(({ error }) => error !== undefined);
  const run = target === undefined ? latest(runs, hasFailed) : runs.read(target);
  if (run === undefined) {
    throw notFound(
      "No failed run is kept on this machine. A failed `sheaf run` can be replayed, unless its " +
        "input was standard input.",
    );
  }
  const found = run.tasks.findLast(isWanted);
  if (found !== undefined) return { run, task: found, record: found.records[0] };
  const names = run.tasks.map(({ spec }) => `${spec.kind}/${spec.task}`);
  throw notFound(
    `Nothing is kept of the task ${task ?? ""}${step === undefined ? "" : ` in step ${step}`} of ` +
      `${run.id}. These tasks are kept: ${[...new Set(names)].slice(-10).join(", ")}.`,
  );
}

function latest(
  runs: ReplayStore,
  isWanted: (run: ReplayableRun) => boolean,
): ReplayableRun | undefined {
  for (const run of runs.all()) if (isWanted(run)) return run;
  return undefined;
}

/** Parses the name of a task, such as `map/3`. Throws `USAGE`. */
export function readTask(
  words: string | undefined,
): { readonly phase: Phase; readonly task: number } | undefined {
  if (words === undefined) return undefined;
  const [, phase, index] = TASK.exec(words) ?? [];
  if (phase === undefined) throw usage(`A task is named like map/3 or reduce/0, not "${words}".`);
  return { phase: phase === "map" ? "map" : "reduce", task: Number(index) };
}

/** Returns a filter for the task and the step with these names. Throws `USAGE`. */
function wantedTask(
  task: string | undefined,
  step: string | undefined,
): (task: ReplayableTask) => boolean {
  const wanted = readTask(task);
  const [, ...label] = (step === undefined ? undefined : STEP.exec(step)) ?? [];
  if (step !== undefined && label.length === 0) {
    throw usage(`--step takes a step and its iteration, such as 0.1, not "${step}".`);
  }
  return ({ spec, label: { step: at, iteration } }) =>
    (wanted === undefined || (spec.kind === wanted.phase && spec.task === wanted.task)) &&
    (step === undefined || (at === Number(label[0]) && iteration === Number(label[1])));
}

/** Finds the record that a line of a file in `_bad/` describes. */
function chooseBad(
  target: string,
  match: RegExpExecArray,
  runs: ReplayStore,
  cwd: string,
): ChosenTask {
  const [, folder = "", step = "0", iteration, phase, task, lineWords = "1"] = match;
  const line = Number(lineWords);
  const output = isRemoteUrl(folder) ? folder : resolve(cwd, folder);
  const written = lineOf(target.replace(/:\d+$/, ""), line, cwd);
  for (const run of runs.all()) {
    if (![run.output, folderBeside(run.output), folderOutside(run.output)].includes(output))
      continue;
    const ofPhase = run.tasks.filter(
      ({ spec, label, error }) =>
        error === undefined &&
        spec.kind === phase &&
        label.step === Number(step) &&
        (iteration === undefined || label.iteration === Number(iteration)),
    );
    const tasks = ofPhase.filter(
      ({ spec }) =>
        spec.task === Number(task) || (spec.kind === "map" && spec.split.index === Number(task)),
    );
    const isSame = ({ record }: { record: ReplayableRecord }): boolean =>
      record.file === written?.file && record.offset === written.offset;
    const found = linesOf(tasks)[line - 1];
    if (found !== undefined && (written === undefined || isSame(found))) return { run, ...found };
    // With a cache, `_bad/` names the tasks of a run without one.
    const moved = linesOf(ofPhase.filter(({ spec }) => spec.kind === "map" && spec.cache)).find(
      isSame,
    );
    if (moved !== undefined) return { run, ...moved };
  }
  throw notFound(
    `Nothing is kept of the run that wrote ${target}. The latest runs are kept for 30 days, on the ` +
      "machine and for the user that ran them, with the first 1,000 bad records of a task.",
  );
}

/**
 * Returns the bad records of these tasks' last iteration, in the order of their lines in `_bad/`.
 * If a split was divided among several tasks, they share one file, in the order of the input.
 */
function linesOf(
  tasks: readonly ReplayableTask[],
): { task: ReplayableTask; record: ReplayableRecord }[] {
  const startOf = ({ spec }: ReplayableTask): number =>
    (spec.kind === "map" && spec.share?.start) || 0;
  return tasks
    .filter(({ label }) => label.iteration === tasks.at(-1)?.label.iteration)
    .sort((a, b) => startOf(a) - startOf(b))
    .flatMap((task) => task.records.map((record) => ({ task, record })));
}

/**
 * The position of the record that a line describes; undefined for a remote file. Throws `USAGE`.
 */
function lineOf(
  path: string,
  line: number,
  cwd: string,
): Pick<ReplayableRecord, "file" | "offset"> | undefined {
  if (isRemoteUrl(path)) return undefined;
  let text: string;
  try {
    text = readFileSync(resolve(cwd, path), "utf8");
  } catch {
    throw usage(`Cannot read ${path}. Name a file in _bad/ of an output.`);
  }
  const lines = text.trimEnd().split("\n");
  const found = lines[line - 1];
  if (found === undefined) {
    throw usage(
      `${path} has ${lines.length === 1 ? "1 line" : `${lines.length} lines`}, not ${line}.`,
    );
  }
  return JSON.parse(found) as ReplayableRecord;
}

function notFound(message: string): SheafError {
  return new SheafError("NOT_FOUND", message);
}

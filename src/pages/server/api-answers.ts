/**
 * Answers the requests of `api.ts` from the source of runs. All signed-in browsers may send them.
 */

import { Buffer } from "node:buffer";
import { SheafError, usage } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { isId } from "../../cluster/rpc/wire/checks.ts";
import type { RunRecord } from "../../history/run-record.ts";
import type { AttemptName, RunSource } from "../../history/run-source.ts";
import type { AttemptLogView, RunList, SentRun, TaskPage } from "../api.ts";
import { pastOf, runPage, runSortOf, runStateOf } from "../run-list.ts";
import { taskPage, taskSortOf } from "../task-page.ts";
import { ATTEMPTS_BYTES_MAX, QUERY_CHARS_MAX } from "./limits.ts";
import { isLiveState, type RunCache } from "./run-cache.ts";

export interface ApiOptions {
  readonly source: RunSource;
  readonly cache: RunCache;
  /** Where the runs are, as text for the pages: `this machine`, or the addresses of the masters. */
  readonly place: string;
  readonly allowCancel: boolean;
  readonly nowMs: () => number;
}

type Parameters = Pick<URLSearchParams, "get">;

export class ApiAnswers {
  readonly #options: ApiOptions;

  constructor(options: ApiOptions) {
    this.#options = options;
  }

  async runs(parameters: Parameters): Promise<RunList> {
    const { cache, source, place, nowMs } = this.#options;
    const { runs, lostSinceMs } = await cache.list();
    const now = nowMs();
    const query = {
      q: textOf(parameters, "q"),
      state: runStateOf(parameters.get("state")),
      sort: runSortOf(parameters.get("sort")),
      page: countOf(parameters, "page", 0),
    };
    return {
      nowMs: now,
      place,
      isCluster: source.cluster !== undefined,
      ...runPage(runs, now, query),
      ...(lostSinceMs !== undefined && { lostSinceMs }),
    };
  }

  async run(word: string): Promise<SentRun> {
    const { cache, source, allowCancel, nowMs } = this.#options;
    const id = runIdOf(word);
    const run = await cache.run(id);
    if (run === undefined) throw noRun(id);
    // If the list cannot be read, the page lacks only the earlier runs.
    const { runs } = await cache.list().catch(() => ({ runs: [] }));
    const past = pastOf(runs, [run])[run.name] ?? [];
    const mayCancel = allowCancel && source.cancel !== undefined && isLiveState(run.state);
    return { nowMs: nowMs(), ...(mayCancel && { mayCancel }), run: sentRun(run), past };
  }

  async tasks(word: string, parameters: Parameters): Promise<TaskPage> {
    const id = runIdOf(word);
    const index = countOf(parameters, "step", 0);
    const iteration = countOf(parameters, "iteration", 1);
    const found = await this.#options.cache.step(id, index, iteration);
    if (found === undefined) {
      throw new SheafError(
        "NOT_FOUND",
        `Run ${id} has no iteration ${iteration} of step ${index}.`,
      );
    }
    return taskPage(found.step.workers, found.rows, {
      sort: taskSortOf(parameters.get("sort")),
      filter: textOf(parameters, "filter"),
      page: countOf(parameters, "page", 0),
    });
  }

  async log(word: string, parameters: Parameters, signal: AbortSignal): Promise<AttemptLogView> {
    const { source } = this.#options;
    const text = await source.readLog(runIdOf(word), attemptOf(parameters), signal);
    return text === undefined ? {} : { text };
  }

  async cluster(signal: AbortSignal): Promise<unknown> {
    const { source } = this.#options;
    if (source.cluster !== undefined) return await source.cluster(signal);
    throw new SheafError(
      "NOT_FOUND",
      "These pages show the runs of one machine, not of a cluster.",
    );
  }

  /** Throws `ACCESS_DENIED` if the pages may not cancel jobs. */
  async cancel(word: string, signal: AbortSignal): Promise<object> {
    const { source, allowCancel } = this.#options;
    if (source.cancel === undefined || !allowCancel) {
      const words = 'These pages change nothing: "sheaf ui" was started without --allow-cancel.';
      throw new SheafError("ACCESS_DENIED", words);
    }
    await source.cancel(runIdOf(word), signal);
    return {};
  }
}

/**
 * Converts a run for JSON. A pipeline may have thousands of steps. If their attempts exceed
 * `ATTEMPTS_BYTES_MAX`, only the last steps keep their attempts.
 */
function sentRun(run: RunRecord): SentRun["run"] {
  let bytesLeft = ATTEMPTS_BYTES_MAX;
  const lastFirst = [...run.steps].reverse().map((step) => {
    bytesLeft -= step.attempts.length;
    const attempts = bytesLeft < 0 ? "" : Buffer.from(step.attempts).toString("base64");
    return { ...step, attempts };
  });
  return { ...run, steps: lastFirst.reverse() };
}

/** Validates the id, because the source may use it as the name of a file. */
function runIdOf(word: string): string {
  if (isId(word)) return word;
  throw usage(`"${word.slice(0, 100)}" is not the id of a run.`);
}

function noRun(id: string): SheafError {
  return new SheafError("NOT_FOUND", `There is no run ${id}, or it is no longer kept.`);
}

function textOf(parameters: Parameters, name: string): string {
  const text = parameters.get(name) ?? "";
  if (text.length <= QUERY_CHARS_MAX) return text;
  const most = withCommas(QUERY_CHARS_MAX);
  throw usage(`The parameter "${name}" takes up to ${most} characters.`);
}

function countOf(parameters: Parameters, name: string, absent: number): number {
  const word = parameters.get(name);
  if (word === null || word === "") return absent;
  if (/^\d{1,9}$/.test(word)) return Number(word);
  throw usage(`The parameter "${name}" takes an integer.`);
}

function attemptOf(parameters: Parameters): AttemptName {
  const [, phase, task, attempt] = /^(map|reduce)\/(\d{1,9})\/(\d{1,9})$/.exec(
    parameters.get("task") ?? "",
  ) ?? [undefined, undefined];
  if (phase !== "map" && phase !== "reduce") {
    throw usage('The parameter "task" takes an attempt, such as reduce/17/0.');
  }
  return {
    step: countOf(parameters, "step", 0),
    iteration: countOf(parameters, "iteration", 1),
    phase,
    task: Number(task),
    attempt: Number(attempt),
  };
}

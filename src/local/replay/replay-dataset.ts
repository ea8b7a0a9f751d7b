/**
 * Runs one record of a dataset's task again, or all of them, in this thread. It is an ordinary
 * attempt, whose files go to a temporary folder. The watcher is told what each call gives.
 */

import type { RawParams } from "../../api/params.ts";
import type { RecordOrigin } from "../../api/results/failure.ts";
import { jobInvalid } from "../../base/error.ts";
import type { LoadedJob } from "../../engine/bundle/load-bundle.ts";
import { userLineOf } from "../../engine/bundle/user-line.ts";
import { resolvePlan } from "../../engine/query/logical/resolve.ts";
import { flowCode, graphOf } from "../../engine/query/operators/flow-code.ts";
import type { FlowWatcher } from "../../engine/query/operators/flow-task.ts";
import { movedWork } from "../../engine/query/operators/moved-work.ts";
import { adoptArrays } from "../../engine/query/operators/planned-arrays.ts";
import { GROUP } from "../../engine/query/operators/shuffle/results-reader.ts";
import { exchangedBy, parseWork } from "../../engine/query/operators/work.ts";
import { projectionsHash } from "../../engine/query/physical/projections.ts";
import { maySkipRecords } from "../../engine/task/map/record-guard.ts";
import { OpenResources } from "../../engine/task/open-resources.ts";
import { ProgressCells } from "../../engine/task/progress.ts";
import { RecordFailure } from "../../engine/task/record-failure.ts";
import type { StepCode } from "../../engine/task/step-code.ts";
import type { KeptSpec } from "./kept-regions.ts";
import type { ReplayWatcher } from "./replay-watcher.ts";

export interface DatasetReplay {
  readonly loaded: LoadedJob;
  readonly params: RawParams;
  /** With its regions and sides in place. */
  readonly spec: KeptSpec;
  /** The record that runs alone; undefined for the whole task. */
  readonly ordinal: number | undefined;
  readonly directory: string;
  readonly warn: (message: string) => void;
}

/**
 * Returns the function that runs the task, and throws `RecordFailure` if a record fails.
 *
 * @throws SheafError `JOB_INVALID` if the program now has other calls.
 */
export async function datasetReplay(
  replay: DatasetReplay,
  watcher: ReplayWatcher,
): Promise<() => Promise<void>> {
  const { loaded, params, spec, ordinal, directory } = replay;
  const work = movedWork(parseWork(spec.work!), directory);
  const placeOf = (site: object): string => userLineOf(site, loaded.bundle).place;
  const tracer = new Tracer(watcher, ordinal, placeOf);
  const { exported, steps, bundle } = loaded;
  const graph =
    steps.length === 0 && (await graphOf(await resolvePlan(exported, params), work, bundle, true));
  if (!graph || !adoptArrays(graph, work)) {
    throw jobInvalid(
      "Cannot replay the task with this code: calls of the dataset were added, removed or moved " +
        "since the run, or a function that the optimizer has moved was changed. Only changes within " +
        "its other functions can be tried this way. Run the job again.",
    );
  }
  const isPruned =
    work.projections !== undefined &&
    (spec.kind !== "map" || work.sides.length > 0 || work.inputs.some((it) => it.isStored));
  if (isPruned && projectionsHash(graph, exchangedBy(work)) !== work.projections)
    replay.warn(
      "This code reads other fields than the run did. Earlier steps kept only the fields that " +
        "the run read, so any other one is missing here. To see it, run the job again.",
    );
  const code = flowCode(graph, work, placeOf, tracer);
  return () => runTask(code, { ...spec, work: JSON.stringify(work), directory }, ordinal, tracer);
}

async function runTask(
  code: StepCode,
  spec: KeptSpec,
  ordinal: number | undefined,
  tracer: Tracer,
): Promise<void> {
  const progress = new ProgressCells();
  progress.reset();
  const resources = new OpenResources();
  const host = { progress, onResource: resources.add };
  const own = { fileName: "replay", skip: [], skipsLeft: 0 };
  try {
    if (spec.kind === "map") {
      const share = ordinal === undefined ? spec.share : { start: ordinal, end: ordinal + 1 };
      progress.endAt(share?.end ?? Number.POSITIVE_INFINITY);
      await code.map({ ...spec, ...own, ...(share && { share }) }, host);
      return;
    }
    // The ordinals of a reduce task count groups and their results. They are those of the run only
    // if the groups before give the same results, and the same groups are skipped.
    const skips = ordinal !== undefined &&
      maySkipRecords(spec) && {
        skip: spec.skip.filter((record) => record.ordinal !== ordinal),
        skipsLeft: Number.MAX_SAFE_INTEGER,
      };
    const { lastFailure } = await code.reduce({ ...spec, ...own, ...skips }, host);
    const failure = tracer.failure ?? lastFailure;
    if (failure !== undefined && failure.origin.ordinal === ordinal) throw failure;
  } finally {
    await resources.close();
  }
}

/** Lets only the wanted record, or the results of the wanted group, into the flow. */
class Tracer implements FlowWatcher {
  /** Why the wanted record has failed. A task that skips records would hide that. */
  failure: RecordFailure | undefined;
  readonly #watcher: ReplayWatcher;
  readonly #ordinal: number | undefined;
  readonly #placeOf: (site: object) => string;
  #isInGroup = false;

  constructor(
    watcher: ReplayWatcher,
    ordinal: number | undefined,
    placeOf: (site: object) => string,
  ) {
    this.#watcher = watcher;
    this.#ordinal = ordinal;
    this.#placeOf = placeOf;
  }

  readonly before: FlowWatcher["before"] = (take, current) => (key, value) => {
    if (this.#ordinal === undefined) {
      this.#watcher.next();
      return take(key, value);
    }
    const origin = current();
    if (origin.ordinal === this.#ordinal)
      return this.#takeWanted(current, value, () => take(key, value));
    if (value === GROUP) this.#isInGroup = false;
    if (value === GROUP ? origin.ordinal < this.#ordinal : this.#isInGroup) take(key, value);
  };

  #takeWanted(current: () => RecordOrigin, value: unknown, take: () => void): void {
    // A task that skips records tries each several times.
    if (this.failure !== undefined) return;
    this.#isInGroup = value === GROUP;
    if (!this.#isInGroup) this.#watcher.begin(current());
    try {
      // A debugger stops here. A breakpoint in one of the program's functions comes next.
      // biome-ignore lint/suspicious/noDebugger: it does nothing without a debugger.
      debugger;
      take();
    } catch (error) {
      this.failure = new RecordFailure(current(), error);
      throw error;
    } finally {
      // The key of a group is known once its function was called.
      if (this.#isInGroup) this.#watcher.begin(current());
    }
  }

  readonly after: FlowWatcher["after"] = ({ kind, calls }, next) => {
    const call = calls.at(-1);
    if (call === undefined || kind === "write") return next;
    const name = `${this.#placeOf(call.site)} ${call.method}`.trim();
    return (record) => {
      this.#watcher.gives(name, record);
      next(record);
    };
  };
}

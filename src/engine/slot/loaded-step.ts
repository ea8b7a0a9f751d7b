/** Finds the code of a task's step in the job that this thread has loaded. */

import type { Site } from "../../api/dataset/nodes.ts";
import { type RawParams, validateParams } from "../../api/params.ts";
import { assert } from "../../base/assert.ts";
import { noteUseOfCode, saveCodeCache } from "../../base/cache/code-cache.ts";
import { type JobBundle, mayMakeDataset } from "../bundle/job-bundle.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { compileAhead } from "../bundle/program/cached-script.ts";
import { currentFolderOf } from "../bundle/shipped/shipment.ts";
import { userLineOf } from "../bundle/user-line.ts";
import type { StreamJob } from "../stream/stream-job.ts";
import { codeOfJob, type StepCode } from "../task/step-code.ts";
import type { AnyTaskSpec, TaskSpec } from "../task/task-spec.ts";
import type { SlotJob } from "./slot-message.ts";

/** Loads what every task of a dataset needs. */
export async function loadOperators(): Promise<void> {
  await import("../query/operators/flow-attempts.ts");
}

/** The thread has time while the main thread loads the job. */
export async function loadAhead(bundle: JobBundle): Promise<void> {
  if (mayMakeDataset(bundle.code)) await loadOperators();
  if (bundle.shipment === undefined) await compileAhead(bundle);
}

/** The thread has time while the main thread plans. The first task meets any error again. */
export async function prepareAhead(
  { exported, bundle }: LoadedJob,
  { params, firstFiles }: Pick<SlotJob, "params" | "firstFiles">,
): Promise<void> {
  if (exported.kind !== "dataset" && exported.kind !== "output") return;
  const { prepareGraph } = await import("../query/operators/flow-code.ts");
  await prepareGraph(exported, params, bundle, firstFiles);
}

/** Keeps the thread's compiled code, once it has called most of the functions that the job needs. */
export function saveCodeAfter(
  spec: AnyTaskSpec,
  { features = [], isIntermediate }: StepCode,
): void {
  for (const it of [spec.kind, ...features]) noteUseOfCode(it);
  if (!isIntermediate && (spec.kind === "reduce" || spec.partitions === 0)) saveCodeCache();
}

export async function loadedStep(
  { exported, steps, bundle }: LoadedJob,
  params: RawParams,
  { step, work }: Pick<TaskSpec, "step" | "work">,
): Promise<StepCode> {
  if (exported.kind === "stream") {
    const { streamCode } = await import("../stream/stream-code.ts");
    const folders = { cwd: bundle.cwd, shared: currentFolderOf(bundle) };
    return streamCode(exported as StreamJob, JSON.parse(work!), folders);
  }
  if (work !== undefined) {
    await loadOperators();
    const { codeOfWork } = await import("../query/operators/flow-code.ts");
    const placeOf = (site: Site) => userLineOf(site, bundle).place;
    return await codeOfWork(exported, params, work, placeOf, bundle);
  }
  const definition = steps[step]?.job.definition;
  assert(definition !== undefined, "the step of a task exists in its job");
  // A step without a schema gets no params, because others of its pipeline may have one.
  const checked = await validateParams(definition.params, definition.params ? params : {});
  const loadBatches = async () =>
    (await import("../query/operators/batches/job-map.ts")).jobBatches;
  return codeOfJob({ definition, params: checked }, { loadBatches });
}

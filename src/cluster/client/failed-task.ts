/**
 * Fetches a job's code, its params and the position of its failed record from the masters, so that
 * the record can be replayed. The input is read from the same place as on the cluster, so this
 * machine must have access to it.
 */

import type { InputFile } from "../../api/input.ts";
import { unpackParams } from "../../api/packed-params.ts";
import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import { bundleHash } from "../../engine/bundle/packed-bundle.ts";
import { planInput } from "../../engine/plan/input/plan-input.ts";
import type { Phase } from "../../engine/scheduler/state.ts";
import { taskSpec } from "../../engine/task/task-spec.ts";
import { LeftOutNames } from "../../files/find/left-out-names.ts";
import { REPLAY_FILE_FORMAT, type ReplayableRun } from "../../history/replay/replayable-run.ts";
import { joinChunks } from "../rpc/bundle-pieces.ts";
import { stub } from "../rpc/client/stub.ts";
import { workerService } from "../rpc/services/worker-service.ts";
import type { JobReport } from "../rpc/wire/job.ts";
import type { Cluster } from "./cluster.ts";

/** The time limit for downloading the code of a job. */
const BUNDLE_MS = 120_000;

/** A task of a job. */
export interface TaskName {
  readonly phase: Phase;
  readonly task: number;
}

/**
 * Returns a run that holds the latest failure of the task `wanted`; by default, of any task. Throws
 * `NOT_FOUND` if the cluster has not stored enough to replay it, and `INPUT_MISSING` if this
 * machine cannot find the input file.
 */
export async function fetchFailedTask(
  cluster: Cluster,
  job: JobId,
  wanted: TaskName | undefined,
): Promise<ReplayableRun> {
  const report = await cluster.jobs((jobs, bounds) => jobs.getJob(job, bounds));
  const { failed, summary } = report;
  const failure = report.failures.find(
    ({ phase, task }) => wanted === undefined || (phase === wanted.phase && task === wanted.task),
  );
  const record = failure?.failure.record;
  if (failed === undefined) throw notKept(job, whyNot(report));
  if (failed.isDataset) {
    throw notKept(
      job,
      "the masters do not keep the steps of a dataset. Run it on this machine, with the input " +
        "file that the error names, and replay that run",
    );
  }
  if (failure === undefined) throw notKept(job, "this task has not failed");
  const isInput = failure.phase === "map" && failure.step === 0 && (record?.file ?? "") !== "";
  if (record === undefined || !isInput) {
    throw notKept(
      job,
      "only records of its input can run again here, and only if it is not a dataset. Run the " +
        "job on this machine, with a part of the input, to replay any failure",
    );
  }
  const file = await findFile(failed.inputs, record.file);
  const segment = { file, start: 0, end: file.sizeBytes };
  const [error] = failure.failure.message.split("\n", 1);
  const { step, task, attempt } = failure;
  // The job's memory was chosen for the workers, not for this machine.
  const settings = { ...failed.settings, memoryBytes: undefined };
  const partitions = Math.max(1, summary.reduce.tasks);
  const spec = taskSpec(
    { step, settings, previous: {}, partitions, boundaries: undefined, run: job },
    { task, attempt, directory: "", fileName: "", skip: [], skipsLeft: 0 },
    { kind: "map", split: { index: 0, segments: [segment], sizeBytes: file.sizeBytes } },
  );
  return {
    format: REPLAY_FILE_FORMAT,
    id: job,
    savedMs: summary.endedMs ?? summary.submittedMs,
    output: summary.output,
    bundle: await fetchBundle(cluster, job, failed.bundle),
    definitionIndex: undefined,
    params: unpackParams(failed.params),
    variables: [],
    tasks: [
      {
        label: { step, iteration: failure.iteration },
        spec,
        offsetUnit: undefined,
        error,
        records: [record],
        content: undefined,
        isOneRecord: false,
      },
    ],
  };
}

function whyNot({ summary }: JobReport): string {
  return summary.state === "failed"
    ? "its inputs and params are too large, or another version of Sheaf ran it"
    : `it is ${summary.state}`;
}

function notKept(job: JobId, why: string): SheafError {
  return new SheafError("NOT_FOUND", `Cannot replay a task of the job ${job}: ${why}.`);
}

/**
 * Finds the input file of a record, with the name that the job sees. `path` may point into an
 * archive.
 */
async function findFile(inputs: readonly string[], path: string): Promise<InputFile> {
  const files = await planInput(inputs, process.cwd(), new LeftOutNames());
  const found = files.find((file) => path === file.path || path.startsWith(`${file.path}/`));
  if (found !== undefined) return found;
  throw new SheafError(
    "INPUT_MISSING",
    `Cannot replay the record: ${path} is no longer among the inputs of the job.`,
    { data: { path } },
  );
}

async function fetchBundle(cluster: Cluster, job: JobId, hash: string): Promise<Uint8Array> {
  const leader = await cluster.leader((jobs, bounds) => jobs.getJob(job, bounds));
  const options = { deadlineMs: BUNDLE_MS };
  const bytes = await joinChunks(stub(workerService, leader).getBundle(hash, options));
  if (bundleHash(bytes) === hash) return bytes;
  throw new SheafError(
    "MESSAGE_INVALID",
    "The job's code was corrupted in transit from the master.",
  );
}

/**
 * The contract of the WorkerService, by which workers and their leader communicate.
 */

import { contract } from "../contract.ts";
import { WorkerServiceDefinition } from "../generated/sheaf/v1/worker.ts";
import { bundleChunkCodec, getBundleCodec } from "../wire/bundle.ts";
import { fromMasterCodec } from "../wire/from-master.ts";
import { fromWorkerCodec } from "../wire/from-worker.ts";

export const workerService = contract(WorkerServiceDefinition, ["worker"], {
  session: {
    request: fromWorkerCodec,
    answer: fromMasterCodec,
    // Pings detect a dead worker, so the stream needs no time limit.
    requestTimeoutMs: Number.POSITIVE_INFINITY,
  },
  getBundle: {
    // A new leader may lack the code bundles of some jobs, and fetches them from other masters. A
    // client needs the code to replay a failed task. That gives it no new access, because its jobs
    // can read everything that workers can read.
    callers: ["worker", "master", "client"],
    request: getBundleCodec,
    answer: bundleChunkCodec,
    answersPendingMax: 4,
  },
});

/**
 * The contract of the JobService, by which clients run jobs. A leader also calls it, to copy the
 * bundles of new jobs to the other masters.
 */

import { contract } from "../contract.ts";
import { JobServiceDefinition, PutBundleResponse } from "../generated/sheaf/v1/job.ts";
import { bundlePieceCodec, bundlePresentCodec, hasBundleCodec } from "../wire/bundle.ts";
import * as calls from "../wire/job-calls.ts";
import { emptyMessageCodec } from "../wire/message-codec.ts";

/** The time limit between two pieces of a bundle. */
const BUNDLE_PIECE_TIMEOUT_MS = 30_000;

export const jobService = contract(JobServiceDefinition, ["client"], {
  hasBundle: { request: hasBundleCodec, answer: bundlePresentCodec, callers: ["client", "master"] },
  putBundle: {
    callers: ["client", "master"],
    request: bundlePieceCodec,
    answer: emptyMessageCodec(PutBundleResponse, {}),
    requestTimeoutMs: BUNDLE_PIECE_TIMEOUT_MS,
  },
  submitJob: { request: calls.submitCodec, answer: calls.submittedCodec },
  watchJob: { request: calls.watchCodec, answer: calls.eventCodec },
  listJobs: { request: calls.pageRequestCodec, answer: calls.pageCodec },
  getJob: { request: calls.getJobCodec, answer: calls.reportCodec },
  cancelJob: { request: calls.cancelCodec, answer: calls.cancelledCodec },
  readLogs: { request: calls.readLogsCodec, answer: calls.logPieceCodec, answersPendingMax: 4 },
});

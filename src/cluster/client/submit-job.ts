/**
 * Submits a job: uploads its bundle if the masters do not have it, and then sends the job itself.
 * Each submission has its own id, so that repeated requests, even to different leaders, create only
 * one job.
 */

import { randomBytes } from "node:crypto";
import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import type { PackedBundle } from "../../engine/bundle/packed-bundle.ts";
import { throwIfCancelled } from "../../engine/plan/cancellation.ts";
import { bundlePieces } from "../rpc/bundle-pieces.ts";
import type { Cluster } from "./cluster.ts";
import type { PreparedJob } from "./prepare-job.ts";

const SUBMISSION_BYTES = 16;
/**
 * How many times to submit. A newly elected leader may lack the bundle that was uploaded to its
 * predecessor.
 */
const SUBMISSIONS_MAX = 3;
/** The time limit for the upload of an empty bundle. Each byte adds to it. */
const BUNDLE_MS = 15_000;
/** The least upload speed to expect: 1 MB per second. */
const BUNDLE_BYTES_PER_MS = 1024;
/** The submission of a larger bundle gets more time. */
const LARGE_BUNDLE_BYTES = 1024 * 1024;

/**
 * Submits the job, and resolves to its id. After the job itself has been sent, the signal has no
 * effect any more: then only the cluster can cancel the job. Throws `CANCELLED`,
 * `CLUSTER_UNREACHABLE`, or the leader's refusal.
 */
export async function submitJob(
  cluster: Cluster,
  { bundle, spec }: PreparedJob,
  signal?: AbortSignal,
): Promise<JobId> {
  const submission = randomBytes(SUBMISSION_BYTES).toString("hex");
  for (let submissions = 1; ; submissions++) {
    await provideBundle(cluster, bundle, signal);
    throwIfCancelled(signal);
    try {
      // The leader copies the bundle to other masters before it answers.
      const answerMs = cluster.timeouts.answerMs + bundle.bytes.length / BUNDLE_BYTES_PER_MS;
      const { job } = await cluster.jobs(
        (jobs, options) => jobs.submitJob({ submission, spec }, options),
        bundle.bytes.length > LARGE_BUNDLE_BYTES ? { answerMs } : {},
      );
      return job;
    } catch (thrown) {
      const isMissing = thrown instanceof SheafError && thrown.code === "NOT_FOUND";
      if (!isMissing || submissions === SUBMISSIONS_MAX) throw thrown;
    }
  }
}

async function provideBundle(
  cluster: Cluster,
  { bytes, hash }: PackedBundle,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (await cluster.jobs((jobs, options) => jobs.hasBundle(hash, options), { signal })) return;
  const tryMs = BUNDLE_MS + bytes.length / BUNDLE_BYTES_PER_MS;
  const answerMs = cluster.timeouts.answerMs + tryMs;
  await cluster.jobs((jobs, options) => jobs.putBundle(bundlePieces(bytes, hash), options), {
    signal,
    tryMs,
    answerMs,
  });
}

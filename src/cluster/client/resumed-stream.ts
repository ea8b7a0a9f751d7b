/**
 * A stream from the leader that resumes after a break: it finds the leader again, which may be
 * another master by now, and opens the stream again. The stream's own `take` skips repeated items.
 */

import {
  pause,
  REAL_RETRY_CLOCK,
  type RetryClock,
  type RetryPolicy,
  waitMs,
} from "../../base/backoff.ts";
import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import { failureReason, isRetryable } from "../rpc/client/masters.ts";
import { type RpcOptions, type Stub, stub } from "../rpc/client/stub.ts";
import { jobService } from "../rpc/services/job-service.ts";
import type { Cluster } from "./cluster.ts";

/** The leader was lost, and a leader was found again, which may be the same one. */
export interface LeaderChange {
  readonly lost: string;
  /** Why it was lost, as text that follows its name. */
  readonly reason: string;
  readonly following: string;
}

export interface FollowOptions {
  /** Ends the stream with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called when the stream resumes after a break. */
  readonly onChange?: ((change: LeaderChange) => void) | undefined;
  /** Tests replace the random numbers and the waits. */
  readonly retryClock?: RetryClock;
}

/** A stream of events or logs of one job. */
export interface JobStream<T> {
  /** Opens the stream, at the place where it should resume. */
  open(jobs: Stub<typeof jobService>, options: RpcOptions): AsyncIterable<T>;
  /** The new part of an item; undefined if nothing is new. */
  take(item: T): T | undefined;
  /** Whether a stream that ends now without an error is complete. */
  isComplete(): boolean;
}

/** Limits the retries if the leader answers calls, but streams break before any new item. */
const EMPTY_STREAM_RETRIES: RetryPolicy = { triesMax: 10, firstWaitMs: 200, waitMsMax: 3000 };
/**
 * A stream that has lasted this long does not count as failed: there was just nothing new to send.
 */
const STREAM_MS_MIN = 10_000;

/** Throws `NOT_FOUND`, `CLUSTER_UNREACHABLE`, or the signal's reason. */
export async function* resumedStream<T>(
  cluster: Cluster,
  job: JobId,
  stream: JobStream<T>,
  { signal, onChange, retryClock = REAL_RETRY_CLOCK }: FollowOptions,
): AsyncGenerator<T> {
  const { answerMs, failoverMs } = cluster.timeouts;
  let lost: Omit<LeaderChange, "following"> | undefined;
  for (let emptyStreams = 0; ;) {
    const leader = await cluster.leader((jobs, bounds) => jobs.getJob(job, bounds), {
      signal,
      answerMs: lost === undefined ? answerMs : failoverMs,
    });
    if (lost !== undefined) onChange?.({ ...lost, following: leader.peer });
    const startMs = performance.now();
    let isEmpty = true;
    let failure: unknown = STREAM_ENDED_EARLY;
    try {
      for await (const item of stream.open(stub(jobService, leader), signal ? { signal } : {})) {
        const fresh = stream.take(item);
        if (fresh === undefined) continue;
        isEmpty = false;
        yield fresh;
      }
      if (stream.isComplete()) return;
    } catch (thrown) {
      signal?.throwIfAborted();
      if (!isRetryable(thrown)) throw thrown;
      failure = thrown;
    }
    lost = { lost: leader.peer, reason: failureReason(failure) };
    cluster.masters.report(failure, leader);
    emptyStreams = isEmpty && performance.now() - startMs < STREAM_MS_MIN ? emptyStreams + 1 : 0;
    if (emptyStreams >= EMPTY_STREAM_RETRIES.triesMax) throw failure;
    if (emptyStreams > 0)
      await pause(
        retryClock,
        waitMs(emptyStreams, EMPTY_STREAM_RETRIES, retryClock.random()),
        signal,
      );
  }
}

const STREAM_ENDED_EARLY = new SheafError(
  "CLUSTER_UNREACHABLE",
  "A master ended a stream too early.",
  {
    data: { reason: "it ended the stream too early" },
  },
);

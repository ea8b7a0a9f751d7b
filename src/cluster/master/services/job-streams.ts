/**
 * The streams by which clients follow a job: its events, and the console output of its attempts. A
 * stream ends when its leader is deposed, because it would miss later changes. A deposed leader may
 * be cut off from the other masters. If it then receives a snapshot, the state becomes a new
 * object, and these streams would still read the old one.
 */

import { PLAN_INTERVAL_MS } from "../../../engine/scheduler/plan.ts";
import { CHUNK_BYTES_MAX } from "../../rpc/limits.ts";
import { notLeader } from "../../rpc/status.ts";
import type { NumberedEvent } from "../../rpc/wire/event.ts";
import type { LogPiece, LogsRequest, WatchRequest } from "../../rpc/wire/job-calls.ts";
import type { Leader } from "../leader/leader.ts";
import { indexFrom } from "../state/job-events.ts";
import { jobOf } from "./job-report.ts";

/**
 * Slightly shorter than the interval between two ticks of the leader, so that progress can be sent
 * at each tick.
 */
const PROGRESS_INTERVAL_MS = 0.75 * PLAN_INTERVAL_MS;
/** The limit of a piece is in bytes, and a character may take three bytes. */
const LOG_CHARS_MAX = Math.floor(CHUNK_BYTES_MAX / 3);

/**
 * Yields the past events of a job, then the new ones until the job has ended. Only the latest
 * progress is sent, not the earlier progress events. Throws `NOT_LEADER` when the leader no longer
 * leads.
 */
export async function* watchJob(
  leader: Leader,
  { job: id, fromSequence }: WatchRequest,
  signal: AbortSignal,
): AsyncGenerator<NumberedEvent> {
  const job = jobOf(leader, id);
  let sequence = Math.max(1, fromSequence);
  const changes = new LeaderChanges(leader, signal);
  let progressSentMs = Number.NEGATIVE_INFINITY;
  try {
    while (!signal.aborted) {
      const events = job.events.slice(indexFrom(job, sequence));
      if (events.length > 0) {
        sequence = events.at(-1)!.sequence + 1;
        yield* events;
        continue;
      }
      if (job.ended !== undefined) return;
      throwIfDeposed(leader);
      const isDue = leader.nowMs - progressSentMs >= PROGRESS_INTERVAL_MS;
      const progress = isDue ? leader.progressOf(id) : [];
      if (progress.length > 0) {
        progressSentMs = leader.nowMs;
        const timeMs = leader.wallMs;
        // Clients skip a progress event that has the number and the time of the one before.
        yield* progress.map((event, i) => ({
          sequence,
          timeMs: timeMs + i,
          event,
          worker: undefined,
        }));
        continue;
      }
      await changes.next();
    }
  } finally {
    changes.close();
  }
}

/**
 * Yields the console output of attempts so far. With `follow`, it continues until the job has
 * ended. Throws `NOT_LEADER` when the leader no longer leads.
 */
export async function* readLogs(
  leader: Leader,
  request: LogsRequest,
  signal: AbortSignal,
): AsyncGenerator<LogPiece> {
  const job = jobOf(leader, request.job);
  const changes = new LeaderChanges(leader, signal);
  try {
    for (let from = 0; !signal.aborted;) {
      const isLast = !request.follow || job.ended !== undefined;
      const { pieces, next } = leader.logs.read(from, request);
      from = next;
      for (const piece of pieces) yield* inChunks(piece);
      if (isLast) return;
      throwIfDeposed(leader);
      await changes.next();
    }
  } finally {
    changes.close();
  }
}

/** The next leader is usually not known yet, so the error names none. */
function throwIfDeposed(leader: Leader): void {
  if (leader.isClosed) throw notLeader(undefined);
}

function* inChunks(piece: LogPiece): Generator<LogPiece> {
  for (let at = 0; at < piece.text.length; at += LOG_CHARS_MAX) {
    yield { ...piece, text: piece.text.slice(at, at + LOG_CHARS_MAX) };
  }
}

/** Waits for the next change at the leader. A tick counts as one. */
class LeaderChanges {
  readonly #unwatch: () => void;
  #wake = (): void => {};

  constructor(leader: Leader, signal: AbortSignal) {
    this.#unwatch = leader.watch(() => this.#wake());
    signal.addEventListener("abort", () => this.#wake(), { once: true });
  }

  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  close(): void {
    this.#unwatch();
  }
}

/**
 * Reads the console output of a job's attempts. Log streams have no sequence numbers, so after a
 * break the stream is read from the start, and the text that was already yielded is skipped. This
 * works because the log of an attempt does not change.
 */

import type { LogPiece, LogsRequest } from "../rpc/wire/job-calls.ts";
import type { Cluster } from "./cluster.ts";
import { type FollowOptions, resumedStream } from "./resumed-stream.ts";

/** Yields pieces of logs. The pieces of one attempt follow each other. */
export async function* readLogs(
  cluster: Cluster,
  request: LogsRequest,
  options: FollowOptions = {},
): AsyncGenerator<LogPiece> {
  const seen = new SeenLogs();
  yield* resumedStream<LogPiece>(
    cluster,
    request.job,
    {
      open: (jobs, bounds) => {
        seen.startStream();
        return jobs.readLogs(request, bounds);
      },
      take: (piece) => seen.take(piece),
      isComplete: () => true,
    },
    options,
  );
}

/** Tracks how much of each attempt's log was yielded. */
export class SeenLogs {
  readonly #returnedChars = new Map<string, number>();
  /** How much of each log the current stream has sent. */
  readonly #receivedChars = new Map<string, number>();

  /** Call this before each new stream. */
  startStream(): void {
    this.#receivedChars.clear();
  }

  /** The part of a piece that is new. */
  take(piece: LogPiece): LogPiece | undefined {
    const { job, phase, task, attempt } = piece.attempt;
    const key = `${job} ${phase} ${task} ${attempt}`;
    const start = this.#receivedChars.get(key) ?? 0;
    const end = start + piece.text.length;
    this.#receivedChars.set(key, end);
    const returned = this.#returnedChars.get(key) ?? 0;
    if (end <= returned) return undefined;
    this.#returnedChars.set(key, end);
    return { ...piece, text: piece.text.slice(Math.max(0, returned - start)) };
  }
}

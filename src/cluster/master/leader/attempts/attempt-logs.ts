/**
 * The console output of attempts, for `sheaf logs`. Only the latest output is kept here. The folder
 * `_logs/` of a job's output has all of it in the end.
 */

import { type JobId, ownerOf } from "../../../../base/ids.ts";
import type { LogPiece, LogsRequest } from "../../../rpc/wire/job-calls.ts";

/** The limit on the kept output of all jobs together, in characters. */
const CHARS_MAX = 64 * 1024 * 1024;

export class AttemptLogs {
  readonly #pieces: LogPiece[] = [];
  #chars = 0;
  /** How many pieces were dropped. Positions count them too, so that a position stays valid. */
  #forgotten = 0;

  add(piece: LogPiece): void {
    if (piece.text === "") return;
    this.#pieces.push(piece);
    this.#chars += piece.text.length;
    while (this.#chars > CHARS_MAX) {
      this.#chars -= this.#pieces.shift()!.text.length;
      this.#forgotten++;
    }
  }

  /** The job's pieces from a position on, and the position to continue at. */
  read(from: number, wanted: LogsRequest): { readonly pieces: LogPiece[]; readonly next: number } {
    const start = Math.max(0, from - this.#forgotten);
    const pieces = this.#pieces.slice(start).filter((piece) => isWanted(piece, wanted));
    return { pieces, next: this.#forgotten + this.#pieces.length };
  }
}

function isWanted({ attempt }: LogPiece, { job, phase, task }: LogsRequest): boolean {
  if ((ownerOf(attempt.job) as JobId) !== job) return false;
  if (phase !== undefined && attempt.phase !== phase) return false;
  return task === undefined || attempt.task === task;
}

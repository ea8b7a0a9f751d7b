/**
 * Records a run of `sheaf run` on this machine, and keeps the record in the history.
 */

import { randomBytes } from "node:crypto";
import { basename, extname, resolve } from "node:path";
import { messageOf, SheafError } from "../../base/error.ts";
import { slotSizes } from "../../base/machine.ts";
import { allPathsOf } from "../../engine/plan/input/given-inputs.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { HistoryPlace } from "../history-folder.ts";
import type { RunRecord } from "../run-record.ts";
import { RunRecorder } from "../run-recorder.ts";
import { typedCommand } from "../typed-command.ts";
import { HistoryWriter } from "./history-writer.ts";

const ID_BYTES = 8;

/** The command that started the run. */
export interface RecordedCall {
  /** The path of the job's file. */
  readonly job: string;
  readonly options: RunOptions;
  /** The arguments after `sheaf`. */
  readonly words: readonly string[];
  /** The folder against which relative paths are resolved. */
  readonly cwd: string;
  readonly on?: RunRecord["on"];
}

/** A run that is being recorded. */
export class RecordedRun {
  /** `read()` returns the record at any time, during the run and after it. */
  readonly recorder: RunRecorder;
  readonly #writer: HistoryWriter | undefined;

  /** If `place` is undefined, the record is kept only in memory. */
  constructor({ job, options, words, cwd, on }: RecordedCall, place: HistoryPlace | undefined) {
    const { output } = options;
    const inputs = allPathsOf(options.inputs);
    const { memoryBytes } = slotSizes(options);
    this.recorder = new RunRecorder({
      id: `r-${randomBytes(ID_BYTES).toString("hex")}`,
      name: basename(job, extname(job)),
      command: typedCommand(words),
      inputs,
      output: output === "-" || isRemoteUrl(output) ? output : resolve(cwd, output),
      memoryBytes,
      isLocal: true,
      ...(on !== undefined && { on }),
    });
    this.#writer = place && new HistoryWriter(this.recorder, place);
  }

  /** Records that the run has thrown an error, perhaps before its first task. */
  fail(thrown: unknown): void {
    if (this.recorder.hasEnded) return;
    const isAborted = thrown instanceof Error && thrown.name === "AbortError";
    const code = thrown instanceof SheafError ? thrown.code : isAborted ? "CANCELLED" : "BUG";
    const error = { code, message: messageOf(thrown) };
    this.recorder.event({ type: "job-ended", ok: false, error });
  }

  /** Writes the record into the history, if this machine keeps one. Never throws. */
  async close(): Promise<void> {
    await this.#writer?.close();
  }
}

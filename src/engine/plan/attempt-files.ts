/**
 * The side files of attempts: skipped records in `_bad/`, and the console output of the user's code
 * in `_logs/`. Both are published with the output.
 */

import type { AttemptLabel } from "../../api/context.ts";
import type { StepLabel } from "../../api/results/report.ts";
import type { OutputCommitter } from "../../files/commit/output-committer.ts";
import type { AttemptSideFiles, SideFileLabel } from "../../files/commit/side-files.ts";

type Hold = (attempt: AttemptLabel, files: AttemptSideFiles) => AttemptSideFiles;

/** Stores the side files of attempts in the output that a committer prepares. */
export class AttemptFiles {
  readonly #committer: OutputCommitter;
  readonly #isPipeline: boolean;
  readonly #hold: Hold | undefined;

  constructor(committer: OutputCommitter, isPipeline: boolean, hold?: Hold) {
    this.#hold = hold;
    this.#committer = committer;
    this.#isPipeline = isPipeline;
  }

  /** The same files, but `keep` writes only what `hold` returns. */
  holding(hold: Hold): AttemptFiles {
    return new AttemptFiles(this.#committer, this.#isPipeline, hold);
  }

  /**
   * Writes the side files of an attempt that has won, under their final names. Most attempts have
   * none.
   */
  keep(step: StepLabel, attempt: AttemptLabel, files: AttemptSideFiles): void {
    const written = this.#hold?.(attempt, files) ?? files;
    if (written.bad.length === 0 && written.log === "") return;
    this.#committer.sideFiles.write(this.#labelOf(step, attempt), written);
    this.commit(step, attempt);
  }

  /**
   * Writes the side files of an attempt that has not won yet, under temporary names. If another
   * process takes over the output, such as a new leader, it can find them.
   */
  async preserve(step: StepLabel, attempt: AttemptLabel, files: AttemptSideFiles): Promise<void> {
    await this.#committer.preserve(this.#labelOf(step, attempt), files);
  }

  /** Gives the side files of an attempt their final names, because the attempt has won. */
  commit(step: StepLabel, attempt: AttemptLabel): void {
    this.#committer.sideFiles.commit(this.#labelOf(step, attempt));
  }

  #labelOf(step: StepLabel, attempt: AttemptLabel): SideFileLabel {
    return this.#isPipeline ? { step, ...attempt } : attempt;
  }
}

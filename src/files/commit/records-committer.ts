/**
 * The output of a run that returns its records to the program. Nobody else knows its folder, so it
 * needs no staging, lock or atomic publication, which would be half the time of a small query.
 */

import { renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Manifest, manifestText, SUCCESS_FILE } from "../../api/results/manifest.ts";
import { BaseCommitter, type PartMove, type SettledAttempt } from "./base-committer.ts";
import { makeFolder } from "./folders.ts";
import type { OutputCommitter, StepRuns } from "./output-committer.ts";
import { outputError } from "./output-error.ts";
import type { SideFiles } from "./side-files.ts";
import { FolderStepRuns } from "./step-runs.ts";

export class RecordsCommitter extends BaseCommitter implements OutputCommitter {
  stepRuns!: StepRuns;

  /** The caller has made the folder on the disk of the work folder, and removes it. */
  constructor(folder: string) {
    super(folder, { compression: "none" });
  }

  override get partsFolder(): string {
    return this.output;
  }

  override get sideFiles(): SideFiles {
    if (!this.isPrepared) this.useFolders(this.output);
    return super.sideFiles;
  }

  prepare(workDirectory: string): void {
    this.stepRuns = new FolderStepRuns(workDirectory);
  }

  protected settle({ partition, attempt, won }: SettledAttempt): void {
    if (won !== undefined) this.moveParts([{ ...won, from: this.partPath(partition, attempt) }]);
  }

  protected moveParts(moves: readonly PartMove[]): void {
    for (const { from, name } of moves) {
      // Named outputs, which can only be sinks here, have folders.
      if (name.includes("/")) makeFolder(dirname(join(this.output, name)));
      renameSync(from, join(this.output, name));
    }
  }

  commitJob(manifest: Manifest): void {
    try {
      if (this.isPrepared) this.sideFiles.finish();
      writeFileSync(join(this.output, SUCCESS_FILE), manifestText(manifest));
    } catch (error) {
      throw outputError("complete the output in", this.output, error);
    }
  }

  // The folder is new, and no other process takes the run over.
  readonly check = (): undefined => undefined;
  readonly abort = (): undefined => undefined;
  readonly published = (): undefined => undefined;
  readonly keptInput = (): undefined => undefined;
  readonly uploadTarget = (): undefined => undefined;
  readonly resume = (): boolean => false;
  readonly keepInput = (): boolean => false;
}

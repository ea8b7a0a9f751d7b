/**
 * Describes where the reduce attempts of a step write, as plain data for other machines. An attempt
 * writes into a folder that all machines share, or writes a local file and uploads it.
 */

import { join } from "node:path";
import { attemptPartName } from "../../files/commit/part/part-name.ts";
import { stepRunPath } from "../../files/commit/step-runs.ts";
import { type UploadTarget, uploadTargetAt } from "../../files/stores/remote-stores.ts";
import type { StepPlan } from "./executor.ts";

export interface StepOutput {
  readonly kind: StepPlan["output"]["kind"];
  /**
   * The folder that attempts write to. For a remote store, it is the URL of the job's output or of
   * the step's runs. Empty for "files", whose folders `StepPlan.work` names.
   */
  readonly path: string;
  /** For parts in a remote store: the upload target of each partition. */
  readonly uploads: readonly UploadTarget[] | undefined;
}

interface ReduceAttempt {
  readonly task: number;
  readonly attempt: number;
}

export function stepOutputOf({ output, partitions }: StepPlan): StepOutput {
  if (output.kind === "step") return { kind: "step", path: output.location, uploads: undefined };
  if (output.kind === "files") return { kind: "files", path: "", uploads: undefined };
  const { committer } = output;
  const first = committer.uploadTarget(0, 0);
  if (first === undefined) {
    return { kind: "part", path: committer.partsFolder, uploads: undefined };
  }
  const uploads = Array.from({ length: partitions }, (_, partition) =>
    partition === 0 ? first : committer.uploadTarget(partition, 0)!,
  );
  return { kind: "part", path: committer.output, uploads };
}

/** Where an attempt uploads its file. Undefined if it writes to `sharedPathOf` instead. */
export function uploadOf(
  { kind, path, uploads }: StepOutput,
  { task, attempt }: ReduceAttempt,
): UploadTarget | undefined {
  if (kind === "part") return uploads?.[task];
  return kind === "step" ? uploadTargetAt(stepRunPath(path, task, attempt)) : undefined;
}

/** The file of an attempt in a folder that all machines share. */
export function sharedPathOf(
  { kind, path }: Pick<StepOutput, "kind" | "path">,
  { task, attempt }: ReduceAttempt,
): string {
  return kind === "part"
    ? join(path, attemptPartName(task, attempt))
    : stepRunPath(path, task, attempt);
}

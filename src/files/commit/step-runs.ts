/**
 * Stores the sorted runs that pass from one pipeline step to the next: in a folder on a disk that
 * all tasks can reach, or in the remote store of the output. Each iteration of a step has its own
 * folder or prefix there, and each attempt its own file name. So no attempt overwrites a file that
 * a reader may have opened.
 */

import { join } from "node:path";
import type { StepLabel } from "../../api/results/report.ts";
import { isRemoteUrl } from "../stores/remote-stores.ts";
import { makeFolder, removeQuietly } from "./folders.ts";
import type { StepRuns } from "./output-committer.ts";
import { stepRunName, stepRunsName } from "./part/part-name.ts";
import type { TaskFile } from "./part/written.ts";
import type { RunRegion } from "./region.ts";

/** The path or URL of an attempt's run. `location` comes from `StepRuns.open`. */
export function stepRunPath(location: string, task: number, attempt: number): string {
  return taskFilePath(location, stepRunName(task, attempt));
}

/** The path or URL of a file that an attempt has written to a location of `StepRuns.open`. */
export function taskFilePath(location: string, name: string): string {
  return isRemoteUrl(location) ? `${location}/${name}` : join(location, name);
}

/** The paths of all that a step has stored. `outputs` has the location of each file's output. */
export function storedPaths(
  { runs, files = [] }: StoredByStep,
  outputs: readonly { readonly location: string }[] = [],
): string[] {
  const paths = files.map(({ output, name }) => taskFilePath(outputs[output]!.location, name));
  return [...runs.map(({ path }) => path), ...paths];
}

export interface StoredByStep {
  readonly runs: readonly RunRegion[];
  readonly files?: readonly TaskFile[] | undefined;
}

/** Stores runs in subfolders of a folder that the caller removes. */
export class FolderStepRuns implements StepRuns {
  readonly remove: (location: string) => void;
  readonly #parent: string;

  constructor(parent: string, remove: (location: string) => void = removeQuietly) {
    this.#parent = parent;
    this.remove = remove;
  }

  open(step: StepLabel): string {
    const location = join(this.#parent, stepRunsName(step));
    makeFolder(location);
    return location;
  }
}

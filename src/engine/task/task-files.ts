/**
 * The files that an attempt writes for a step whose output is "files": runs for later steps, and
 * parts of the run's output. In a folder that all machines share they are written in place. For a
 * remote store they are written to this machine, and uploaded at the end.
 *
 * What always holds: no two attempts use the same name, so a reader never sees a file change.
 */

import { join } from "node:path";
import { whileWriting } from "../../base/attempt-use.ts";
import { removeQuietly } from "../../files/commit/folders.ts";
import type { TaskFile } from "../../files/commit/part/written.ts";
import { uploadRun } from "../../files/commit/run-transfer.ts";
import { taskFilePath } from "../../files/commit/step-runs.ts";
import { uploadTargetAt } from "../../files/stores/remote-stores.ts";
import type { MapTaskSpec, ReduceTaskSpec } from "./task-spec.ts";

/** What is known of a file when it is complete. */
export type FileFacts = Pick<TaskFile, "records" | "bytes"> &
  Partial<Pick<TaskFile, "blockBytesMax" | "crc32" | "folder">>;

/** A file that is being written. */
export interface OpenFile {
  /** Where to write it, on this machine. */
  readonly path: string;
  /** Call this when the file is complete and closed. */
  complete(facts: FileFacts): void;
}

type Attempt = Pick<
  MapTaskSpec | ReduceTaskSpec,
  "kind" | "task" | "attempt" | "fileNumber" | "directory" | "fileName"
>;

export class TaskFiles {
  readonly #attempt: Attempt;
  readonly #paths: string[] = [];
  readonly #complete: { file: TaskFile; path: string; place: string }[] = [];

  constructor(attempt: Attempt) {
    this.#attempt = attempt;
  }

  /** Names a new file of one of the step's outputs. `location` comes from `StepRuns.open`. */
  open(output: number, location: string): OpenFile {
    const { kind, task, attempt, fileNumber = attempt, directory, fileName } = this.#attempt;
    const number = this.#paths.length;
    const name = `${kind}-${task}-${fileNumber}-${number}`;
    const place = taskFilePath(location, name);
    const isRemote = uploadTargetAt(place) !== undefined;
    const path = isRemote ? join(directory, `${fileName}.file-${number}`) : place;
    this.#paths.push(path);
    const complete = (facts: FileFacts): void => {
      const file = { output, name, blockBytesMax: 0, crc32: "", folder: "", ...facts };
      this.#complete.push({ file, path, place });
    };
    return { path, complete };
  }

  /**
   * Uploads what belongs in a remote store. Returns the files, in the order of their completion.
   */
  async finish(onAlive: () => void): Promise<TaskFile[]> {
    for (const { file, path, place } of this.#complete) {
      const upload = { outputPath: path, upload: uploadTargetAt(place) };
      await whileWriting(uploadRun({ lengthBytes: file.bytes }, upload, onAlive));
    }
    return this.#complete.map(({ file }) => file);
  }

  /** Removes the files on this machine. Their writers must be closed. */
  discard(): void {
    for (const path of this.#paths) removeQuietly(path);
  }
}

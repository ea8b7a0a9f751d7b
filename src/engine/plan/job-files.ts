/**
 * The copies of a job's files on the machine that starts it. The job reads these as it would on a
 * cluster, and they do not change while it runs. They are removed at the end, or at the exit of the
 * process.
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { hasGivenFiles } from "../bundle/shipped/shipment.ts";
import {
  clearWorkDirectories,
  makeWorkDirectory,
  removeWorkDirectory,
  type WorkDirectory,
} from "./work-directory.ts";

export class JobFiles {
  /** The paths of `--file`. */
  readonly given: readonly string[] | undefined;
  readonly #parent: string;
  readonly #made: WorkDirectory[] = [];
  #isClosed = false;

  constructor(given?: readonly string[], parent = tmpdir()) {
    this.given = given;
    this.#parent = parent;
  }

  /** The bundle with its files in a folder, unless it can use the originals. */
  async place(bundle: JobBundle): Promise<JobBundle> {
    const { shipment } = bundle;
    if (shipment === undefined || !(shipment.contents || hasGivenFiles(shipment))) return bundle;
    const { withFilesIn } = await import("../bundle/shipped/shipment-folder.ts");
    await clearWorkDirectories(this.#parent);
    if (this.#isClosed) throw new SheafError("CANCELLED", "The run was cancelled.");
    const made = makeWorkDirectory(this.#parent);
    if (this.#made.push(made) === 1) process.once("exit", this.close);
    try {
      return await withFilesIn(bundle, join(made.path, "job"));
    } finally {
      if (this.#isClosed) removeWorkDirectory(made);
    }
  }

  readonly close = (): void => {
    this.#isClosed = true;
    process.off("exit", this.close);
    for (const made of this.#made.splice(0)) removeWorkDirectory(made);
  };
}

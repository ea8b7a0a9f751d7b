/** Picks the front for a loaded job. The code of datasets and of scripts is loaded when needed. */

import type { RawParams } from "../../api/params.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { noteReads } from "../bundle/observe/load-reads.ts";
import type { StreamJob } from "../stream/stream-job.ts";
import { pipelineProgram } from "./pipeline-program.ts";
import type { Program } from "./program.ts";

/**
 * Checks the params, and calls what depends on them. Throws `USAGE`, `JOB_INVALID` and `USER_CODE`.
 */
export async function programOf(loaded: LoadedJob, params: RawParams): Promise<Program> {
  if (loaded.steps.length > 0)
    return await noteReads(loaded.bundle, () => pipelineProgram(loaded, params));
  if (loaded.exported.kind === "stream") {
    const { streamProgram } = await import("./stream-program.ts");
    return streamProgram(loaded.exported as StreamJob, loaded.bundle);
  }
  const { datasetProgram } = await import("./dataset/dataset-program.ts");
  // The function of `withParams` may read what its params name.
  return await noteReads(loaded.bundle, () => datasetProgram(loaded, params));
}

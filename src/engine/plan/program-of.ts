/** Picks the front for a loaded job. The code of datasets is loaded only for a dataset. */

import type { RawParams } from "../../api/params.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { pipelineProgram } from "./pipeline-program.ts";
import type { Program } from "./program.ts";

/**
 * Checks the params, and calls what depends on them. Throws `USAGE`, `JOB_INVALID` and `USER_CODE`.
 */
export async function programOf(loaded: LoadedJob, params: RawParams): Promise<Program> {
  if (loaded.steps.length > 0) return await pipelineProgram(loaded, params);
  const { datasetProgram } = await import("./dataset/dataset-program.ts");
  return await datasetProgram(loaded, params);
}

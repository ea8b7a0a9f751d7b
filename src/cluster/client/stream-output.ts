/**
 * Implements `-o -` on a cluster. The cluster's machines cannot write to the standard output of the
 * client, so the job writes a file that the client can read. When the job is done, the client
 * copies the file to its standard output, and removes it.
 */

import { randomUUID } from "node:crypto";
import { createReadStream, existsSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import type { OutputFormat } from "../../api/output.ts";
import type { JobResult } from "../../api/results/report.ts";
import { SheafError } from "../../base/error.ts";
import { folderBeside } from "../../files/commit/one-file/folder-beside.ts";
import {
  STANDARD_STREAM,
  showSideFiles,
  streamFileName,
  writeToStandardOutput,
} from "../../files/commit/one-file/standard-output.ts";

/**
 * Returns a path in the working directory. The name begins with a dot, so jobs do not read the file
 * as input.
 */
export function fileForStream(
  cwd: string,
  format: Pick<OutputFormat<unknown, unknown>, "compression">,
): string {
  const ending = format.compression === "gzip" ? ".gz" : "";
  return resolve(cwd, streamFileName(randomUUID()) + ending);
}

/**
 * Copies the output of a finished job to standard output. Returns the result in the form that a
 * local run has.
 */
export async function streamOutput(
  result: JobResult,
  beforeOutput: (() => void) | undefined,
  signal: AbortSignal | undefined,
): Promise<JobResult> {
  const { output } = result;
  const folder = folderBeside(output);
  if (!existsSync(output)) {
    throw new SheafError(
      "OUTPUT_FAILED",
      `Cannot write the result to standard output: the cluster wrote it to ${output}, which this ` +
        "machine does not see. Name an output that both see, such as a shared folder or S3.",
      { data: { file: output } },
    );
  }
  try {
    beforeOutput?.();
    await writeToStandardOutput(createReadStream(output), signal);
    showSideFiles(folder);
  } finally {
    rmSync(output, { force: true });
    rmSync(folder, { recursive: true, force: true });
  }
  return { ...result, output: STANDARD_STREAM };
}

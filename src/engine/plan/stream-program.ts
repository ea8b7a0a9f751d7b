/**
 * Plans a job of `sheaf stream` as one step. A script may keep state from line to line, so the
 * splits follow from the files and the options alone, and each has one file, as in Hadoop.
 */

import { type InputFile, type Split, sizeOf } from "../../api/input.ts";
import { countersOfRuns } from "../../api/results/counters.ts";
import { usage } from "../../base/error.ts";
import { SPLIT_BYTES_DEFAULT } from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { taskFilePath } from "../../files/commit/step-runs.ts";
import { OUTPUT_FILES_MAX } from "../../formats/records/destination.ts";
import { textOutput } from "../../formats/text/text-output.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { currentFolderOf } from "../bundle/shipped/shipment.ts";
import { LINE_BLOCKS } from "../stream/lines.ts";
import { streamCode } from "../stream/stream-code.ts";
import type { StreamJob } from "../stream/stream-job.ts";
import { placesOf } from "./input/input-places.ts";
import { planSplits } from "./input/plan-splits.ts";
import type { ResolvedOptions } from "./options.ts";
import { endingOf, isOneFile, joinOf } from "./output-plan.ts";
import type { Program } from "./program.ts";
import type { ReadyRun, StepRunner } from "./run-steps.ts";

/** The size of splits grows with the input, from this size, if there would be more than these. */
const SPLIT_BYTES_LEAST = 16 * 1024 * 1024;
const SPLITS_USUAL = 16;

export function streamProgram(job: StreamJob, bundle: JobBundle): Program {
  return {
    bundle,
    inputs: [{ format: LINE_BLOCKS, name: undefined, paths: [] }],
    async writingTo({ output, oneFile, partEndings }) {
      const { compression } = job;
      if (oneFile === true && /\.gz$/i.test(output) !== (compression === "gzip")) {
        throw usage(
          `Cannot write ${output}: the name must end with .gz if and only if the output is ` +
            "compressed, by -D mapreduce.output.fileoutputformat.compress=true.",
        );
      }
      const format = textOutput({ gzip: compression === "gzip" });
      const join = isOneFile(output, format, oneFile) ? joinOf(format) : undefined;
      const ending = endingOf(format, partEndings);
      const suffix = (ending ? `.${ending}` : "") + (compression === "gzip" ? ".gz" : "");
      return { join, compression, ending, run: (run, runner) => runStep(job, run, runner, suffix) };
    },
  };
}

async function runStep(
  job: StreamJob,
  { bundle, files: [files = []], options, committer, stepRuns }: ReadyRun,
  runner: StepRunner,
  ending: string,
): Promise<void> {
  // A reducer may expect all keys, so the default is Hadoop's.
  const partitions = job.isMapOnly ? 0 : (options.partitions ?? 1);
  const splits = splitsOf(files, options);
  if (job.isMapOnly && splits.length > OUTPUT_FILES_MAX) {
    throw usage(
      `Cannot write a part for each of ${withCommas(splits.length)} map tasks: an output may have ` +
        `${withCommas(OUTPUT_FILES_MAX)}. Give the job a reducer, such as cat.`,
    );
  }
  await runner.start({
    inputs: [{ format: LINE_BLOCKS, files }],
    partitions: partitions || splits.length,
    steps: 1,
    namesSteps: false,
    warnings: job.warnings,
  });
  const format = await runner.located(LINE_BLOCKS, files);
  const label = { step: 0, iteration: 1 };
  const location = job.isMapOnly ? stepRuns.open(label) : "";
  const work = { maps: splits.length, partitions, location };
  const [outcome] = await runner.run([
    {
      label,
      code: streamCode(job, work, { cwd: bundle.cwd, shared: currentFolderOf(bundle) }),
      work: JSON.stringify(work),
      splits,
      mayDivide: false,
      windows: [],
      partitions,
      runs: undefined,
      places: () => placesOf(bundle, format, splits),
      inputBytes: sizeOf(splits),
      previous: {},
      output: job.isMapOnly ? { kind: "files" } : { kind: "part", committer, asRecords: false },
    },
  ]);
  runner.counters = countersOfRuns(runner.ended);
  if (!job.isMapOnly) return;
  const parts = outcome!.files!.map(({ name, records, bytes, crc32 }) => {
    return { path: taskFilePath(location, name), records, bytes, crc32, folder: "", ending };
  });
  await committer.adoptParts(parts);
}

/** An empty file has a split, too: a script may write lines without reading any. */
function splitsOf(files: readonly InputFile[], options: ResolvedOptions): Split[] {
  const inputBytes = sizeOf(files);
  const evenBytes = Math.ceil(inputBytes / SPLITS_USUAL);
  const usualBytes = Math.min(SPLIT_BYTES_DEFAULT, Math.max(SPLIT_BYTES_LEAST, evenBytes));
  const forTasks = Math.max(1, Math.ceil(inputBytes / (options.mapTasks ?? 1)));
  const splitBytes = Math.min(options.splitBytes ?? usualBytes, forTasks);
  return files
    .flatMap((file) => planSplits([file], { splittable: file.sizeBytes > 0, splitBytes, slots: 1 }))
    .map((split, index) => ({ ...split, index }));
}

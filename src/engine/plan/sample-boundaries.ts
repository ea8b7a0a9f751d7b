/** Finds the boundaries of a range partitioner, which a step needs before its first map task. */

import type { SkippedRecord } from "../../api/results/failure.ts";
import { SheafError } from "../../base/error.ts";
import { SAMPLE_SKIPS_MAX } from "../../base/limits.ts";
import type { SlotAnswer } from "../slot/slot-message.ts";
import type { SampleResult } from "../task/task-spec.ts";
import { describeFailure } from "./report/failure-message.ts";

/** `runSample` runs one attempt of the sample in a slot, without the given records. */
export async function sampleBoundaries(
  runSample: (skip: readonly SkippedRecord[]) => Promise<SlotAnswer>,
): Promise<SampleResult["boundaries"]> {
  const skip: SkippedRecord[] = [];
  for (;;) {
    const answer = await runSample(skip);
    if (answer.type === "succeeded") return (answer.result as SampleResult).boundaries;
    const { failure } = answer;
    if (failure.record === undefined || skip.length === SAMPLE_SKIPS_MAX) {
      throw new SheafError(failure.code, `Cannot sample the input: ${describeFailure(failure)}`);
    }
    // A record crashed the thread. The sample skips it; its map task will report the error.
    skip.push({ ordinal: failure.record.ordinal, error: failure.message });
  }
}

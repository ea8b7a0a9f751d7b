/**
 * Tells whether a driver has planned a step exactly as the driver of an earlier leader did. Only
 * then can the new leader continue the step's tasks, which are in the log.
 */

import type { InputFile } from "../../../../api/input.ts";
import { withCommas } from "../../../../base/wording/numbers.ts";
import { exactSizeInWords } from "../../../../base/wording/size.ts";
import type { JobState } from "../../../../engine/scheduler/state.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import type { ClusterJob } from "../../state/cluster-state.ts";

export const PLANS_DIFFERENTLY =
  "This master plans the job differently from the master that started it. Run the job again.";

/**
 * Returns a message for the client that says how the planned step differs from the step in the log.
 * Returns undefined if they are the same.
 *
 * If an earlier version of Sheaf began the job, there is no stored list of input files, and the
 * driver lists the files again. On this machine they may have other inodes, which changes the hash.
 * In that case the plans count as equal if the input size and the task counts are the same, and no
 * file was modified after the job's submission.
 */
export function planDifference(
  { running, events, submittedMs }: Pick<ClusterJob, "running" | "events" | "submittedMs">,
  step: PlannedStep,
  begunStep: JobState | undefined,
): string | undefined {
  if (begunStep !== undefined && running.some(({ planHash }) => planHash === step.hash))
    return undefined;
  const { label, splits, partitions, inputBytes } = step;
  const advice = "Run the job again.";
  const isFirstOfJob = label.step === 0 && step.work === undefined;
  if (begunStep === undefined || !step.isFoundAgain || !isFirstOfJob) return PLANS_DIFFERENTLY;
  const { map, reduce } = begunStep;
  const written = filesOf(step).find(({ modifiedMs }) => modifiedMs > submittedMs);
  if (written !== undefined) {
    const time = new Date(written.modifiedMs).toISOString();
    return (
      `The input has changed while the job ran: ${written.path} was written to at ${time}, after ` +
      `the job was submitted. ${advice}`
    );
  }
  const begun = events.map(({ event }) => event).find((event) => event.type === "step-started");
  const plannedBytes = begun?.inputBytes ?? inputBytes;
  if (plannedBytes !== inputBytes) {
    return (
      `The input has changed while the job ran: its files had ${exactSizeInWords(plannedBytes)} when ` +
      `the job was planned, and have ${exactSizeInWords(inputBytes)} now. ${advice}`
    );
  }
  if (map.count === splits.length && reduce.count === partitions) return undefined;
  return (
    "The input has changed while the job ran. Its map tasks when the job was planned: " +
    `${withCommas(map.count)}; now: ${withCommas(splits.length)}. ${advice}`
  );
}

function filesOf({ splits }: PlannedStep): InputFile[] {
  return splits.flatMap(({ segments }) => segments.map(({ file }) => file));
}

/**
 * Decides which events of a job are recorded for the clients that watch it. Each is recorded once,
 * although the driver of each new leader reports the earlier ones again. Messages are cut to the
 * length that clients accept.
 */

import type {
  JobEvent,
  JobResult,
  StepDescription,
  StepEnded,
  StepStarted,
} from "../../../../api/results/report.ts";
import { messageOf } from "../../../../base/error.ts";
import type { JobId, WorkerName } from "../../../../base/ids.ts";
import { PARTITIONS_MAX } from "../../../../base/limits.ts";
import { cut } from "../../../../base/wording/cut.ts";
import { withCommas } from "../../../../base/wording/numbers.ts";
import { LINE_CHARS_MAX, LIST_ITEMS_MAX, MESSAGE_CHARS_MAX } from "../../../rpc/limits.ts";
import { type ClusterJob, isSameStep } from "../../state/cluster-state.ts";
import type { LeaderContext } from "../leader-context.ts";
import { progressTogether } from "./running-step.ts";

/** The parts and steps of a result fit a message and an entry of the log if they take this much. */
const RESULT_BYTES_MAX = 7 * 1024 * 1024;
/** How many inputs and outputs a description keeps if it is too long. */
export const DESCRIBED_MAX = 20;

/** Whether an earlier driver of the job has reported the same event. */
export function isRecorded(job: ClusterJob, event: JobEvent): boolean {
  const { events } = job;
  switch (event.type) {
    case "progress":
      return true;
    case "warning":
      return events.some(
        (recorded) => recorded.event.type === "warning" && recorded.event.message === event.message,
      );
    case "job-started":
      return events.some((recorded) => recorded.event.type === "job-started");
    case "step-started":
    case "step-ended":
      return isStepRecorded(job, event);
    default:
      return false;
  }
}

function isStepRecorded({ events, steps }: ClusterJob, event: StepStarted | StepEnded): boolean {
  const has = (type: (typeof event)["type"]): boolean =>
    events.some(({ event: other }) => other.type === type && isSameStep(other, event));
  if (has(event.type)) return true;
  // The start and the end of a step are forgotten together.
  return !has("step-started") && steps.some(({ label }) => isSameStep(label, event));
}

/**
 * Puts an event of a job into the log. It is sent to the clients that watch the job once the log
 * has it.
 */
export function proposeEvent(
  { active, clock, propose }: Pick<LeaderContext, "active" | "clock" | "propose">,
  job: JobId,
  fullEvent: JobEvent,
  worker?: WorkerName,
): void {
  const event = boundedEvent(fullEvent);
  const steps = event.type === "job-ended" ? [...(active.get(job)?.steps.values() ?? [])] : [];
  const totals = progressTogether(steps.map((step) => step.totals()));
  const rest = { timeMs: clock.wallMs(), worker, totals };
  const [listed, all] = [partsIn(event), partsIn(fullEvent)];
  if (listed < all) {
    const message =
      `The output is complete, and has ${withCommas(all)} parts. The result that the masters send ` +
      `lists and counts only the first ${withCommas(listed)}. The output's manifest has all.`;
    propose({ type: "record-event", job, event: { type: "warning", message }, ...rest });
  }
  try {
    propose({ type: "record-event", job, event, ...rest });
  } catch (thrown) {
    if (event.type !== "job-ended") throw thrown;
    // The result may be too large for the log. The job must end all the same.
    const error = { code: "LIMIT_REACHED", message: messageOf(thrown) };
    const failed = { type: "job-ended", ok: false, error } as const;
    propose({ type: "record-event", job, event: failed, ...rest });
  }
}

function partsIn(event: JobEvent): number {
  return event.type === "job-ended" ? (event.result?.parts.length ?? 0) : 0;
}

/** Cuts an event to what clients accept. Workers have cut the messages of attempts already. */
export function boundedEvent(event: JobEvent): JobEvent {
  if (event.type === "warning") return { ...event, message: cut(event.message, MESSAGE_CHARS_MAX) };
  if (event.type === "step-started" && event.description !== undefined) {
    return { ...event, description: boundedDescription(event.description) };
  }
  if (event.type !== "job-ended") return event;
  if (event.result !== undefined) return { ...event, result: boundedResult(event.result) };
  if (event.error === undefined) return event;
  const { code, message } = event.error;
  return { ...event, error: { code, message: cut(message, MESSAGE_CHARS_MAX) } };
}

function boundedDescription(description: StepDescription): StepDescription {
  if (JSON.stringify(description).length <= MESSAGE_CHARS_MAX) return description;
  const inputs = description.inputs.slice(0, DESCRIBED_MAX).map((input) => {
    if (input.kind !== "files") return input;
    const { columns: _, name, ...rest } = input;
    return { ...rest, name: cut(name, LINE_CHARS_MAX) };
  });
  return { ...description, inputs, outputs: description.outputs.slice(0, DESCRIBED_MAX) };
}

/** Keeps the first parts that fit, and then the last steps that fit. */
function boundedResult(result: JobResult): JobResult {
  let roomBytes = RESULT_BYTES_MAX;
  const fits = (bytes: number): boolean => {
    roomBytes -= bytes;
    return roomBytes >= 0;
  };
  // The numbers of a part take at most 40 bytes in a message.
  const parts = result.parts
    .slice(0, PARTITIONS_MAX)
    .filter(({ name }) => fits(Buffer.byteLength(name) + 40));
  const steps = result.steps
    .slice(-LIST_ITEMS_MAX)
    .reverse()
    .filter((step) => fits(Buffer.byteLength(JSON.stringify(step.counters.user)) + 250))
    .reverse();
  return { ...result, parts, steps };
}

/**
 * Decides which events of a job are recorded for the clients that watch it. Each is recorded once,
 * although the driver of each new leader reports the earlier ones again. Messages are cut to the
 * length that clients accept.
 */

import type { JobEvent } from "../../../../api/results/report.ts";
import { messageOf } from "../../../../base/error.ts";
import type { JobId, WorkerName } from "../../../../base/ids.ts";
import { cut } from "../../../../base/wording/cut.ts";
import { MESSAGE_CHARS_MAX } from "../../../rpc/limits.ts";
import type { ClusterJob } from "../../state/cluster-state.ts";
import type { LeaderContext } from "../leader-context.ts";

/** Whether an earlier driver of the job has reported the same event. */
export function isRecorded({ events }: ClusterJob, event: JobEvent): boolean {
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
      return events.some(
        ({ event: recorded }) =>
          recorded.type === event.type &&
          recorded.step === event.step &&
          recorded.iteration === event.iteration,
      );
    default:
      return false;
  }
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
  const totals = event.type === "job-ended" ? active.get(job)?.step?.totals() : undefined;
  const rest = { timeMs: clock.wallMs(), worker, totals };
  try {
    propose({ type: "record-event", job, event, ...rest });
  } catch (thrown) {
    if (event.type !== "job-ended") throw thrown;
    // The totals of thousands of steps may be too large for the log. The job must end all the same.
    const error = { code: "LIMIT_REACHED", message: messageOf(thrown) };
    const failed = { type: "job-ended", ok: false, error } as const;
    propose({ type: "record-event", job, event: failed, ...rest });
  }
}

/**
 * Cuts the event's message to the length that clients accept. Workers have cut the messages of
 * attempts already.
 */
export function boundedEvent(event: JobEvent): JobEvent {
  if (event.type === "warning") return { ...event, message: cut(event.message, MESSAGE_CHARS_MAX) };
  if (event.type !== "job-ended" || event.error === undefined) return event;
  const { code, message } = event.error;
  return { ...event, error: { code, message: cut(message, MESSAGE_CHARS_MAX) } };
}

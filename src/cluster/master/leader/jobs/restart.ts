/**
 * Restarts a job from its inputs when its stored steps are unusable.
 *
 * What always holds: a job that may have written to a sink is never restarted. The sink would skip
 * the parts whose ids it has stored, and those may now hold other records.
 */

import type { StepLabel } from "../../../../api/results/report.ts";
import { buildVersion } from "../../../../base/package-facts.ts";
import type { SinkSteps } from "../../../../engine/plan/program.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import {
  type ClusterJob,
  type ClusterState,
  isSameStep,
  runningSteps,
} from "../../state/cluster-state.ts";
import type { LeaderContext } from "../leader-context.ts";
import { OUTPUT_ID_BYTES } from "./accept-job.ts";
import { DESCRIBED_MAX } from "./recorded-events.ts";

const RESTARTS_MAX = 3;

const CAUSES = {
  build: {
    code: "DATA_MISMATCH",
    why: "another build of Sheaf began it, whose intermediate data may not fit",
  },
  plan: {
    code: "INPUT_CHANGED",
    why: "this master plans it differently from the master that began it",
  },
  damage: {
    code: "REGION_CORRUPT",
    why: "a stored result of an earlier step is damaged or missing",
  },
} as const;

type Cause = keyof typeof CAUSES;

/** Why the steps in the log do not fit a step that this leader's driver has planned. */
export function misfitOf(job: ClusterJob, { label, hash, output }: PlannedStep): Cause | undefined {
  const begun = [...job.steps, ...job.running];
  if (begun.length > 0 && job.build !== buildVersion()) return "build";
  const same = begun.find((step) => isSameStep(step.label, label));
  if (same !== undefined) return (same.planHash ?? hash) === hash ? undefined : "plan";
  // Only steps that write files run beside others.
  return output.kind !== "files" && job.running.length > 0 ? "plan" : undefined;
}

/** Proposes the restart, or fails the job with the reason. `detail` is the error of an attempt. */
export function restartOrFail(
  context: LeaderContext,
  job: ClusterJob,
  step: PlannedStep,
  cause: Cause,
  detail = "",
): void {
  const { code, why } = CAUSES[cause];
  const active = context.active.get(job.id)!;
  const { driver, steps } = active;
  // Assignments of such a step may be on their way to the log.
  const isAssigning = [...steps.values()].some((each) =>
    context.state.scheduler.active.has(each.job.id),
  );
  const refuse = (obstacle: string): void => {
    const message = `The job cannot continue: ${why}. ${obstacle} ${detail}`.trim();
    driver.send({ type: "step-impossible", label: step.label, code, message });
  };
  if (step.sinks !== undefined && (isAssigning || mayHaveWritten(context.state, job, step.sinks))) {
    return refuse(
      "It may have written to its sink, so a restart could lose or repeat records. Remove what " +
        `the run ${job.id} has written there, and run the job again.`,
    );
  }
  if (cause !== "build" && (job.abandoned?.length ?? 0) >= RESTARTS_MAX)
    return refuse(`It has restarted ${RESTARTS_MAX} times already.`);
  active.isRestarting = true;
  context.propose({
    type: "restart-job",
    job: job.id,
    abandoned: job.outputId,
    outputId: context.randomHex(OUTPUT_ID_BYTES),
    message: `The job restarts from its inputs: ${why}.`,
  });
}

function mayHaveWritten(state: ClusterState, job: ClusterJob, sinks: SinkSteps): boolean {
  const running = runningSteps(state, job);
  if ("step" in sinks) {
    // A reduce may start early, but writes only when it has the outputs of all maps.
    return running.some(
      ({ step, tasks: { map, reduce } }) =>
        step.label.step === sinks.step &&
        reduce.attempts > 0 &&
        map.tasks.filter((task) => task?.wasCompleted).length === map.count,
    );
  }
  // The steps may be those of another planner, so only their own events say what they write.
  const writes = ({ label }: { readonly label: StepLabel }): boolean => {
    const start = job.events
      .map(({ event }) => event)
      .filter((event) => event.type === "step-started")
      .find(({ step }) => step === label.step);
    const names = start?.description?.outputs;
    return (
      names === undefined ||
      names.length >= DESCRIBED_MAX ||
      names.some((name) => sinks.outputs.includes(name))
    );
  };
  const attempted = running.filter(({ tasks }) => tasks.map.attempts + tasks.reduce.attempts > 0);
  return [...job.steps, ...attempted.map(({ step }) => step)].some(writes);
}

/**
 * The executor of a driver. It sends each step's plan to the leader, which runs the step on the
 * cluster, and gets the results of attempts back. If the step has already ended under an earlier
 * leader, the leader sends its outcome at once. Several steps may wait for their outcomes.
 */

import { assert } from "../../../base/assert.ts";
import { SheafError } from "../../../base/error.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { cancelled } from "../../../engine/plan/cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "../../../engine/plan/executor.ts";
import { describeJobFailure } from "../../../engine/plan/report/failure-message.ts";
import { findRecord } from "../../../engine/plan/report/find-record.ts";
import { stepOutputOf } from "../../../engine/plan/step-output.ts";
import { labelKey } from "../../../history/step-graph.ts";
import { WORK_BYTES_MAX } from "../../rpc/limits.ts";
import { unpackFiles } from "../state/packed-files.ts";
import type { FromDriver, PlannedStep, ToStep } from "./driver-message.ts";
import { planHash } from "./plan-hash.ts";

/** A step that is running. */
interface DrivenStep {
  readonly plan: StepPlan;
  readonly resolve: (outcome: StepOutcome) => void;
  readonly reject: (reason: unknown) => void;
}

export class DriverExecutor implements Executor {
  readonly #send: (message: FromDriver) => void;
  /** By `labelKey`. */
  readonly #steps = new Map<string, DrivenStep>();
  #hasStopped = false;
  sinks: PlannedStep["sinks"];

  constructor(send: (message: FromDriver) => void, signal: AbortSignal) {
    this.#send = send;
    signal.addEventListener("abort", () => this.#stop(), { once: true });
  }

  async runStep(plan: StepPlan): Promise<StepOutcome> {
    const key = labelKey(plan.label);
    assert(!this.#steps.has(key), "steps that run at the same time have different labels");
    try {
      if (this.#hasStopped) throw cancelled();
      refuseLargeWork(plan);
      const { byLabel, endsAt } = plan.places(plan.splits);
      if (endsAt !== undefined) this.#warn(placesLeftOutWarning(endsAt, plan.splits.length));
      this.#send({ type: "plan", plan: this.#planned(plan, byLabel) });
      return await new Promise<StepOutcome>((resolve, reject) => {
        this.#steps.set(key, { plan, resolve, reject });
      });
    } catch (error) {
      this.#stop();
      throw error;
    } finally {
      this.#steps.delete(key);
    }
  }

  #stop(): void {
    this.#hasStopped = true;
    for (const { reject } of this.#steps.values()) reject(cancelled());
  }

  #planned(plan: StepPlan, mapHosts: PlannedStep["mapHosts"]): PlannedStep {
    const { label, splits, windows, partitions, runs, inputBytes, previous } = plan;
    return {
      label,
      work: plan.work,
      cache: plan.cache,
      splits,
      windows,
      partitions,
      runs,
      inputBytes,
      previous,
      mapHosts,
      skippedMax: plan.skippedMax,
      skipped: plan.skipped,
      hash: planHash(plan),
      sinks: this.sinks,
      output: stepOutputOf(plan),
    };
  }

  #warn(message: string): void {
    this.#send({ type: "event", event: { type: "warning", message } });
  }

  /** Takes a message of the leader about a running step. */
  take(message: ToStep): void {
    const step = this.#steps.get(labelKey(message.label));
    // The step has already failed, so the message no longer matters.
    if (step === undefined) return;
    try {
      this.#take(step, message);
    } catch (error) {
      step.reject(error);
    }
  }

  #take({ plan, resolve, reject }: DrivenStep, message: ToStep) {
    switch (message.type) {
      case "keep":
        plan.files
          .preserve(plan.label, message.attempt, message)
          .then(() => this.#send({ type: "kept", id: message.id }), reject);
        return;
      case "won": {
        const { attempt, attempts, written } = message;
        if (written?.kind === "part" && plan.output.kind === "part") {
          const { committer } = plan.output;
          // Planning has registered only the upload target of the first attempt. The committer must
          // know the targets of all attempts, because each may have uploaded something.
          for (let more = 1; more < attempts; more++) committer.uploadTarget(attempt.task, more);
          committer.commitTask(attempt.task, attempt.attempt, written.part);
        }
        return plan.files.commit(plan.label, attempt);
      }
      case "step-done": {
        const { files, ...outcome } = message.outcome;
        return resolve({ ...outcome, files: files && unpackFiles(files) });
      }
      case "step-failed":
        describeJobFailure(message.jobFailure, plan, message).then(reject, reject);
        return;
      case "find-record":
        // The input of a reduce is on its worker, where this process cannot read it.
        findRecord(message.record, plan, undefined).then(
          (record) => this.#send({ type: "found-record", label: plan.label, record }),
          reject,
        );
        return;
      case "step-impossible":
        return reject(new SheafError(message.code, message.message));
    }
  }
}

function refuseLargeWork({ work = "" }: StepPlan): void {
  const sizeBytes = Buffer.byteLength(work);
  if (sizeBytes <= WORK_BYTES_MAX) return;
  throw new SheafError(
    "LIMIT_REACHED",
    `Cannot send a step to the workers: its plan takes ${sizeInWords(sizeBytes)}, and the limit ` +
      `is ${sizeInWords(WORK_BYTES_MAX)}. The plan names each file of the step's sides, so ask ` +
      "for fewer tasks, with a larger --split-size.",
  );
}

function placesLeftOutWarning(endsAt: number, splits: number): string {
  return (
    `The masters cannot store where all of the input is: ${withCommas(splits - endsAt)} of ` +
    `${withCommas(splits)} map tasks may run far from their input.`
  );
}

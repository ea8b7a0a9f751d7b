/**
 * The attempts of one incarnation of a worker: those that run in a slot, and a few that wait for
 * one. It starts and kills attempts, and reports how each ended. It repeats a report in each new
 * session until the leader has recorded it.
 */

import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import { attemptInWords, attemptKey } from "../rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import type { LostRegions, RegionLocations } from "../rpc/wire/from-master.ts";
import type { AttemptProgress } from "../rpc/wire/from-worker.ts";
import type { Assignment } from "../rpc/wire/task.ts";
import type { IncarnationContext } from "./attempt.ts";
import { Attempt } from "./attempt.ts";
import { lostEnd } from "./attempt-result.ts";
import { type AttemptEnd, EndedAttempts } from "./ended-attempts.ts";
import type { ReusableSlot, ReusableSlots } from "./reusable-slots.ts";
import type { WorkerJob } from "./worker-job.ts";
import type { WorkerLog } from "./worker-log.ts";

export interface AttemptsOptions {
  readonly context: IncarnationContext;
  readonly slots: ReusableSlots;
  /** How many attempts may wait for a slot. */
  readonly queuedMax: number;
  readonly log: WorkerLog;
  /** Called with an error that is a bug. */
  readonly onBug: (thrown: unknown) => void;
}

export class Attempts {
  readonly ended: EndedAttempts;
  readonly #options: AttemptsOptions;
  /** The running and the waiting attempts, in the order of their assignment. */
  readonly #unfinished = new Map<string, Attempt>();
  readonly #runs = new Map<Attempt, Promise<void>>();
  /** Maps that wait while the output of a former incarnation is verified. They take no slot. */
  readonly #reusing = new Set<Attempt>();
  /** The last reported progress of each attempt. */
  readonly #reported = new WeakMap<Attempt, string>();
  #isClosed = false;

  constructor(options: AttemptsOptions) {
    this.#options = options;
    this.ended = new EndedAttempts(options.context.clock);
  }

  /**
   * Starts or queues the assigned attempt. An attempt that is already known does not start again.
   */
  assign(assignment: Assignment, job: WorkerJob | undefined): void {
    const { context, queuedMax } = this.#options;
    const { attempt: ref } = assignment;
    if (this.#isClosed) return;
    if (this.#unfinished.has(attemptKey(ref))) return;
    const earlierEnd = this.ended.of(ref);
    if (earlierEnd !== undefined) return context.send(earlierEnd);
    if (job === undefined) {
      const words = `The worker has not received the job ${ref.job}.`;
      return this.#reportEnd(lostEnd(ref, new SheafError("NOT_FOUND", words)));
    }
    // An attempt that must skip records cannot use an output that may contain them.
    if (context.finished.has(ref) && assignment.skip.length === 0) {
      return void this.#reuse(new Attempt(assignment, job, context)).catch(this.#options.onBug);
    }
    const queued = [...this.#unfinished.values()].filter((it) => this.#awaitsSlot(it)).length;
    if (queued >= queuedMax) {
      const words = `The worker has ${queued} attempts waiting for a slot already.`;
      return this.#reportEnd(lostEnd(ref, new SheafError("LIMIT_REACHED", words)));
    }
    const attempt = new Attempt(assignment, job, context);
    this.#unfinished.set(attemptKey(ref), attempt);
    this.#startNext();
    if (attempt.slot === undefined) attempt.fetchAhead();
  }

  /** Kills an attempt, and reports that it has ended. */
  kill(ref: AnyAttemptRef): void {
    const { context } = this.#options;
    const attempt = this.#unfinished.get(attemptKey(ref));
    if (attempt === undefined) {
      context.send(this.ended.of(ref) ?? { type: "attempt-killed", attempt: ref });
    } else if (attempt.slot === undefined) {
      attempt.kill();
      this.#unfinished.delete(attemptKey(ref));
      this.#reportEnd({ type: "attempt-killed", attempt: ref });
    } else {
      attempt.kill();
    }
  }

  /** Kills all attempts of a job. Resolves when none of them runs any more. */
  async forget(job: JobId): Promise<void> {
    const runs: Promise<void>[] = [];
    for (const attempt of this.#attemptsOf(job)) {
      this.kill(attempt.ref);
      const run = this.#runs.get(attempt);
      if (run !== undefined) runs.push(run);
    }
    await Promise.all(runs);
    this.ended.forget(job);
  }

  locate({ job, partition, locations }: RegionLocations): void {
    for (const attempt of this.#attemptsOf(job)) {
      if (attempt.ref.phase === "reduce" && attempt.ref.task === partition) {
        attempt.locate(locations);
      }
    }
  }

  lose(lost: LostRegions): void {
    for (const attempt of this.#attemptsOf(lost.job)) attempt.lose(lost);
  }

  /** Whether this worker has a reduce attempt of the partition that has not ended. */
  reduces(job: JobId, partition: number): boolean {
    return this.#attemptsOf(job).some(
      ({ ref }) => ref.phase === "reduce" && ref.task === partition,
    );
  }

  /** Repeats the reports that the leader may have missed when the last session broke. */
  reportAgain(): void {
    for (const end of this.ended.all()) this.#options.context.send(end);
    for (const attempt of this.#unfinished.values()) attempt.reportAgain();
  }

  /** The attempts that have not ended, both running and waiting. */
  unfinished(): AnyAttemptRef[] {
    return [...this.#unfinished.values()].map(({ ref }) => ref);
  }

  /** The progress of the attempts that have advanced since the last call. */
  progress(): AttemptProgress[] {
    return [...this.#unfinished.values()].flatMap((attempt) => {
      const reading = attempt.slot?.progress();
      if (reading === undefined) return [];
      const { records, bytes, spills } = reading;
      const summary = `${records} ${bytes} ${spills}`;
      if (this.#reported.get(attempt) === summary) return [];
      this.#reported.set(attempt, summary);
      return [{ attempt: attempt.ref, records, bytes, spills }];
    });
  }

  /**
   * Kills all attempts without a report, and starts no more. Resolves when none of them runs any
   * more.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    const runs = [...this.#runs.values()];
    for (const attempt of this.#unfinished.values()) attempt.kill();
    this.#unfinished.clear();
    await Promise.all(runs);
  }

  #attemptsOf(job: JobId): Attempt[] {
    return [...this.#unfinished.values()].filter(({ ref }) => ref.job === job);
  }

  /**
   * Reports this attempt as succeeded, with the map output that a former incarnation has written.
   * If that output is damaged, the map runs.
   */
  async #reuse(attempt: Attempt): Promise<void> {
    const key = attemptKey(attempt.ref);
    this.#unfinished.set(key, attempt);
    this.#reusing.add(attempt);
    const end = await this.#options.context.finished.reuse(attempt.ref);
    this.#reusing.delete(attempt);
    if (this.#unfinished.get(key) !== attempt) return;
    if (end === undefined) return this.#startNext();
    this.#unfinished.delete(key);
    this.#reportEnd(end);
  }

  #awaitsSlot(attempt: Attempt): boolean {
    return attempt.slot === undefined && !this.#reusing.has(attempt);
  }

  #startNext(): void {
    for (const attempt of this.#unfinished.values()) {
      if (!this.#awaitsSlot(attempt)) continue;
      const slot = this.#options.slots.take(attempt.job.threadKey);
      if (slot === undefined) return;
      this.#runs.set(attempt, this.#run(attempt, slot).catch(this.#options.onBug));
    }
  }

  async #run(attempt: Attempt, slot: ReusableSlot): Promise<void> {
    const end = await attempt.run(slot);
    slot.giveBack();
    this.#runs.delete(attempt);
    // After `close`, no leader expects a report from this incarnation.
    if (!this.#unfinished.delete(attemptKey(attempt.ref))) return;
    this.#reportEnd(end);
    this.#startNext();
  }

  #reportEnd(end: AttemptEnd): void {
    const { context, log } = this.#options;
    this.ended.add(end);
    context.send(end);
    if (end.type !== "attempt-failed") return;
    const { attempt, failure } = end;
    const [headline] = failure.message.split("\n", 1);
    const { job, phase, task } = attempt;
    const how = failure.kind === "lost" ? "was lost" : "failed";
    const words = `The ${attemptInWords(attempt)} ${how}: ${headline}`;
    log.warn("attempt-failed", words, {
      job,
      phase,
      task,
      attempt: attempt.attempt,
      kind: failure.kind,
      code: failure.code,
    });
  }
}

/**
 * One incarnation of a simulated worker, as src/cluster/worker/incarnation.ts and attempts.ts implement it,
 * without threads and files. After the leader has declared it lost, the next incarnation must have
 * none of its data.
 */

import { failureInWords } from "../../../src/api/results/failure.ts";
import type { Incarnation, JobId } from "../../../src/base/ids.ts";
import { attemptKey } from "../../../src/cluster/rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../../../src/cluster/rpc/wire/attempt.ts";
import type { MasterMessage, RegionLocation } from "../../../src/cluster/rpc/wire/from-master.ts";
import type { Register, WorkerMessage } from "../../../src/cluster/rpc/wire/from-worker.ts";
import type { Assignment, JobSetup } from "../../../src/cluster/rpc/wire/task.ts";
import { type AttemptEnd, EndedAttempts } from "../../../src/cluster/worker/ended-attempts.ts";
import { kept } from "../../support/kept.ts";
import type { Ledger } from "../checks/ledger.ts";
import type { Process } from "../world/host.ts";
import type { MountedFolder } from "../world/mounted-folder.ts";
import type { RegionStore } from "./region-store.ts";
import { WorkerAttempt } from "./worker-attempt.ts";

/** What an incarnation needs. */
export interface WorkerIncarnationOptions {
  readonly process: Process;
  readonly incarnation: Incarnation;
  readonly slots: number;
  readonly folder: MountedFolder;
  readonly store: RegionStore;
  readonly ledger: Ledger;
  readonly send: (message: WorkerMessage) => void;
}

/** A job, and the locations of its regions by map task, for each partition that was announced. */
interface KnownJob {
  readonly setup: JobSetup;
  readonly locations: Map<number, Map<number, RegionLocation>>;
}

const PROGRESS_INTERVAL_MS = 300;

export class WorkerIncarnation {
  readonly id: Incarnation;
  readonly store: RegionStore;
  readonly #options: WorkerIncarnationOptions;
  readonly #jobs = new Map<JobId, KnownJob>();
  readonly #live = new Map<string, WorkerAttempt>();
  readonly #ended: EndedAttempts;
  readonly #stopProgress: () => void;
  #isOver = false;

  constructor(options: WorkerIncarnationOptions) {
    this.#options = options;
    this.id = options.incarnation;
    this.store = options.store;
    this.#ended = new EndedAttempts(options.process);
    this.#stopProgress = options.process.every(PROGRESS_INTERVAL_MS, () => this.#reportProgress());
  }

  get runningCount(): number {
    return this.#live.size;
  }

  /** Whether an attempt is writing to the shared folder. */
  get isWriting(): boolean {
    return [...this.#live.values()].some(({ isWriting }) => isWriting);
  }

  registrationFacts(): Pick<Register, "running" | "ended" | "jobs" | "finishedMaps"> {
    return {
      running: [...this.#live.values()].map(({ ref }) => ref),
      ended: this.#ended.all().map(({ attempt }) => attempt),
      jobs: [...this.#jobs.keys()],
      finishedMaps: this.store.finishedMaps(),
    };
  }

  /** Repeats to a new session the reports that the last one may not have received. */
  repeatReports(): void {
    for (const end of this.#ended.all()) {
      this.#options.process.world.sometimes.saw("end told again");
      this.#options.send(end);
    }
    for (const attempt of this.#live.values()) attempt.reportAgain();
  }

  receive(message: MasterMessage): void {
    switch (message.type) {
      case "job-setup": {
        const { setup } = message;
        if (this.#jobs.has(setup.job)) return;
        this.#jobs.set(setup.job, { setup, locations: new Map() });
        return;
      }
      case "assign":
        return this.#assign(message.assignment);
      case "kill":
        return this.#kill(message.attempt);
      case "region-locations":
        return this.#locate(message.job, message.partition, message.locations);
      case "lost-regions":
        for (const { mapTask, mapAttempt } of message.regions) {
          this.#lose(message.job, mapTask, mapAttempt);
        }
        return;
      case "recorded":
        return this.#ended.recorded(message.attempts);
      case "check-packages":
        throw new Error("No simulated job has a native package.");
      case "forget-job":
        return this.#forget(message.job);
    }
  }

  /** Ends all attempts without a report, because the worker was declared lost. */
  close(): void {
    this.#isOver = true;
    this.#stopProgress();
    for (const attempt of this.#live.values()) attempt.kill();
  }

  #assign(assignment: Assignment): void {
    const { attempt: ref } = assignment;
    const { send, process, incarnation, folder, store, ledger } = this.#options;
    if (this.#live.has(attemptKey(ref))) return;
    const before = this.#ended.of(ref);
    if (before !== undefined) return send(before);
    const job = this.#jobs.get(ref.job);
    if (job === undefined) {
      const failure = failureInWords("lost", "NOT_FOUND", "The worker has not received it.");
      return this.#reportEnd({
        type: "attempt-failed",
        attempt: ref,
        failure,
        fatal: false,
        log: "",
      });
    }
    if (store.has(ref) && assignment.skip.length === 0) {
      const end = store.reuse(ref);
      if (end !== undefined) {
        ledger.finished(incarnation, ref);
        return this.#reportEnd(end);
      }
    }
    const parts = { process, incarnation, folder, store, ledger, report: send };
    this.#live.set(attemptKey(ref), new WorkerAttempt(assignment, job.setup, parts));
    this.#startNext();
  }

  #startNext(): void {
    const live = [...this.#live.values()];
    let free = this.#options.slots - live.filter(({ isRunning }) => isRunning).length;
    for (const attempt of live) {
      if (free <= 0) return;
      if (attempt.isRunning) continue;
      free--;
      const { job, phase, task } = attempt.ref;
      const known = phase === "reduce" ? this.#jobs.get(job)?.locations.get(task)?.values() : [];
      attempt.run(known ?? []).then(
        (end) => this.#handleEnd(attempt, end),
        (thrown: unknown) => this.#options.process.world.fail(thrown),
      );
    }
  }

  #handleEnd(attempt: WorkerAttempt, end: AttemptEnd): void {
    const { ledger, incarnation } = this.#options;
    if (this.#isOver || !this.#live.delete(attemptKey(attempt.ref))) return;
    if (end.type === "attempt-succeeded") {
      ledger.finished(incarnation, attempt.ref);
      if (end.attempt.phase === "map" && attempt.job.partitions > 0) this.store.finished(end);
    }
    this.#reportEnd(end);
    this.#startNext();
  }

  #reportEnd(end: AttemptEnd): void {
    this.#ended.add(end);
    this.#options.send(end);
  }

  #kill(ref: AnyAttemptRef): void {
    const attempt = this.#live.get(attemptKey(ref));
    if (attempt === undefined) {
      this.#options.send(this.#ended.of(ref) ?? { type: "attempt-killed", attempt: ref });
    } else if (attempt.isRunning) {
      attempt.kill();
    } else {
      this.#live.delete(attemptKey(ref));
      this.#reportEnd({ type: "attempt-killed", attempt: ref });
    }
  }

  #locate(id: JobId, partition: number, locations: readonly RegionLocation[]): void {
    const known = this.#jobs.get(id)?.locations;
    if (known === undefined) return;
    const byMap = kept(known, partition, () => new Map<number, RegionLocation>());
    for (const location of locations) byMap.set(location.mapTask, location);
    for (const attempt of this.#attemptsOf(id)) {
      if (attempt.ref.phase === "reduce" && attempt.ref.task === partition) {
        attempt.locate(locations);
      }
    }
  }

  #lose(id: JobId, mapTask: number, mapAttempt: number): void {
    for (const byMap of this.#jobs.get(id)?.locations.values() ?? []) {
      if (byMap.get(mapTask)?.mapAttempt === mapAttempt) byMap.delete(mapTask);
    }
    for (const attempt of this.#attemptsOf(id)) attempt.lose(mapTask, mapAttempt);
  }

  #forget(id: JobId): void {
    this.#jobs.delete(id);
    this.store.forget(id);
    for (const attempt of this.#attemptsOf(id)) this.#kill(attempt.ref);
    this.#ended.forget(id);
  }

  #attemptsOf(id: JobId): WorkerAttempt[] {
    return [...this.#live.values()].filter(({ ref }) => ref.job === id);
  }

  #reportProgress(): void {
    const running = [...this.#live.values()].filter(({ isRunning }) => isRunning);
    if (running.length === 0) return;
    this.#options.send({ type: "progress", attempts: running.map(({ progress }) => progress) });
  }
}

/**
 * Records what really happened on the workers and in the shared folder. The state of the masters is
 * compared with it.
 */

import type { Incarnation, JobId } from "../../../src/base/ids.ts";
import { attemptKey } from "../../../src/cluster/rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../../../src/cluster/rpc/wire/attempt.ts";
import type { Workload } from "../workload/workload.ts";
import type { World } from "../world/world.ts";

export class Ledger {
  readonly #world: World;
  readonly #finished = new Set<string>();
  /** For each published part, the attempt that wrote it. */
  readonly #published = new Map<string, number>();
  /** The cluster's ids of the jobs, by the clients' names. */
  readonly #jobs = new Map<string, JobId>();
  /** The workloads, by the clients' names. Masters forget a workload when its job has ended. */
  readonly #workloads = new Map<string, Workload>();
  readonly #cancelled = new Set<JobId>();
  readonly #givenUp = new Set<string>();

  constructor(world: World) {
    this.#world = world;
  }

  /** An attempt has succeeded on a worker incarnation. */
  finished(incarnation: Incarnation, attempt: AnyAttemptRef): void {
    this.#finished.add(`${incarnation} ${attemptKey(attempt)}`);
  }

  hasFinished(incarnation: string, attempt: AnyAttemptRef): boolean {
    return this.#finished.has(`${incarnation} ${attemptKey(attempt)}`);
  }

  /**
   * A part was published. Each partition is committed by one attempt, even if several leaders
   * publish it.
   */
  publishes(output: string, partition: number, attempt: number): void {
    const key = `${output} ${partition}`;
    const known = this.#published.get(key) ?? attempt;
    this.#world.expect(
      known === attempt,
      () => `Attempts ${known} and ${attempt} are both published as ${key}.`,
    );
    this.#published.set(key, attempt);
  }

  /** The masters have given up a worker incarnation. Nothing that it reports counts any more. */
  givesUp(incarnation: string): void {
    this.#givenUp.add(incarnation);
  }

  isGivenUp(incarnation: string): boolean {
    return this.#givenUp.has(incarnation);
  }

  /** A client is about to submit a job. */
  wants(name: string, workload: Workload): void {
    this.#workloads.set(name, workload);
  }

  workloadOf(name: string): Workload {
    return this.#workloads.get(name)!;
  }

  /** A client was told the id of a job. All clients must always get the same one. */
  submits(name: string, job: JobId): void {
    const known = this.#jobs.get(name) ?? job;
    this.#world.expect(known === job, () => `The job ${name} is called ${known}, and ${job}.`);
    this.#jobs.set(name, job);
  }

  get jobs(): ReadonlyMap<string, JobId> {
    return this.#jobs;
  }

  /** A client has cancelled a job. */
  cancels(job: JobId): void {
    this.#cancelled.add(job);
  }

  wasCancelled(job: JobId): boolean {
    return this.#cancelled.has(job);
  }
}

/**
 * Asks all workers whether they can load a job with native packages, before that job is planned.
 * Otherwise it would end only when the worker that lacks one gets a task, after others have run.
 * A worker that does not answer, or joins later, finds out at its first task.
 */

import { jobInvalid } from "../../../../base/error.ts";
import type { LeaderContext } from "../leader-context.ts";
import type { WorkerRoster } from "./worker-roster.ts";
import type { WorkerSession } from "./worker-session.ts";

/** A worker has to fetch the bundle, which may have 128 MB. */
const WAIT_MS_MAX = 60_000;
/** In a packed bundle, marks a native package. */
const NATIVE = '"isNative":true';

interface Check {
  readonly hash: string;
  readonly waiting: Set<WorkerSession>;
  readonly endMs: number;
  /** Takes the problem, if there is one. */
  readonly end: (problem?: string) => void;
}

export class PackageChecks {
  readonly #checks = new Set<Check>();
  readonly #clock: LeaderContext["clock"];
  readonly #roster: () => WorkerRoster;

  constructor(clock: LeaderContext["clock"], roster: () => WorkerRoster) {
    this.#clock = clock;
    this.#roster = roster;
  }

  /** Throws `JOB_INVALID` if a worker lacks a package. */
  async check(hash: string, bundle: Uint8Array): Promise<void> {
    if (!Buffer.from(bundle.buffer, bundle.byteOffset, bundle.length).includes(NATIVE)) return;
    const waiting = new Set(this.#roster().sessions.values());
    const endMs = this.#clock.nowMs() + WAIT_MS_MAX;
    const problem = await new Promise<string | undefined>((end) => {
      this.#checks.add({ hash, waiting, endMs, end });
      for (const session of waiting) session.send({ type: "check-packages", bundle: hash });
    });
    if (problem !== undefined) throw jobInvalid(problem);
  }

  answered(session: WorkerSession, hash: string, problem: string): void {
    for (const check of this.#checks) {
      if (check.hash !== hash || !check.waiting.delete(session) || problem === "") continue;
      this.#checks.delete(check);
      check.end(`Worker ${session.name} cannot run the job, so no task has run. ${problem}`);
    }
    this.tick();
  }

  /** Ends the checks that wait for no worker any more. */
  tick(): void {
    const isThere = (session: WorkerSession) =>
      this.#roster().sessions.get(session.incarnation) === session;
    for (const check of this.#checks) {
      if ([...check.waiting].some(isThere) && this.#clock.nowMs() < check.endMs) continue;
      this.#checks.delete(check);
      check.end();
    }
  }

  /** Ends all checks, because another master continues the jobs. */
  close(): void {
    for (const { end } of this.#checks) end("This master leads no more.");
    this.#checks.clear();
  }
}

/**
 * The code that the tasks of a step run. A job of `defineJob` and a step of a dataset both become
 * this, so slots and executors need not know which of the two they have.
 */

import type { InputFormat, Split } from "../../api/input.ts";
import type { ErasedDefinition } from "../../api/job.ts";
import type { OperatorMetrics } from "./attempt-metrics.ts";
import { type AttemptEnvironment, runMapAttempt } from "./map/map-attempt.ts";
import { runReduceAttempt } from "./reduce/reduce-attempt.ts";
import { runSampleAttempt } from "./sample-attempt.ts";
import type {
  Attempted,
  MapResult,
  MapTaskSpec,
  ReduceResult,
  ReduceTaskSpec,
  SampleTaskSpec,
} from "./task-spec.ts";

/** Plain data, of which `bytes` are in shared memory. */
export interface SharedValue {
  readonly bytes: number;
}

/** How to make something, copy it to shared memory, and use such a copy. */
export interface Shareable<T, V extends SharedValue> {
  make(): Promise<T>;
  share(own: T): V;
  adopt(shared: V): T;
}

/** What the thread that runs an attempt gives it. */
export type AttemptHost = Omit<AttemptEnvironment, "job" | "params"> & {
  /** Says that the job opens a resource. The thread calls `close` before it ends. */
  readonly onResource?: (close: () => Promise<void>) => void;
  /**
   * Makes what this key stands for in this step, or takes it from another thread. It is absent if
   * the process has few threads.
   */
  readonly shareOnce?: <T, V extends SharedValue>(key: string, how: Shareable<T, V>) => Promise<T>;
  /** Receives what an attempt of a dataset has measured, if it succeeds. */
  readonly onOperators?: (operators: readonly OperatorMetrics[]) => void;
};

/** A job of `defineJob`, with the params that its schema has returned. */
export interface StepJob {
  readonly definition: ErasedDefinition;
  readonly params: unknown;
}

export interface StepCode {
  map(spec: MapTaskSpec, host: AttemptHost): Promise<Attempted<MapResult>>;
  reduce(spec: ReduceTaskSpec, host: AttemptHost): Promise<Attempted<ReduceResult>>;
  /** Returns the boundaries between the partitions of a sorted output. */
  sample(spec: SampleTaskSpec, host: AttemptHost): Promise<Uint8Array[]>;
  /** Whether `sample` is proven to leave no state behind. */
  isSamplePure?(): boolean;
  /** Whether each thread takes a while to load the sides of the step. */
  readonly hasLargeSides?: boolean;
  /** The format that reads a split of the step, to find a record again. */
  formatOf(split: Split): InputFormat<unknown, unknown>;
  /** Steps with the same features call mostly the same functions of Sheaf. */
  readonly features?: readonly string[];
  /** Set if it only stores records for later steps. */
  readonly isIntermediate?: boolean;
  /** Set if the step has codecs, with which its keys and values can be shown. */
  readonly job?: StepJob | undefined;
}

/** The code of a step that is a job. */
export function codeOfJob(job: StepJob, more?: Pick<AttemptEnvironment, "loadBatches">): StepCode {
  const { definition, params } = job;
  return {
    map: (spec, host) => runMapAttempt(spec, { ...host, ...more, job: definition, params }),
    reduce: (spec, host) => runReduceAttempt(spec, { ...host, job: definition, params }),
    sample: (spec, host) => runSampleAttempt(spec, { ...host, job: definition, params }),
    formatOf: () => definition.input(params),
    job,
  };
}

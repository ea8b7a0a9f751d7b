/**
 * Writes a point-in-time snapshot of the scheduler's state, piece by piece, while commands are
 * still applied. If a task is about to change and is not written yet, it is written first. So the
 * snapshot never contains later changes, however long it takes to write.
 */

import type { TaskIndex, WorkerName } from "../../../base/ids.ts";
import {
  type JobState,
  type PastIncarnation,
  type Phase,
  phaseOf,
  type SchedulerState,
  type TaskObserver,
} from "../state.ts";
import { FRAME, FrameWriter, SNAPSHOT_FORMAT } from "./frame.ts";
import { jobHeadOf, workerHeadOf } from "./heads.ts";
import type { ResultCodec } from "./result-codec.ts";
import { TaskWriter } from "./task-bytes.ts";

/** The approximate size of a piece. */
const PIECE_BYTES = 64 * 1024;
/**
 * Tasks are written in blocks of this many, one frame each. Before a command changes a task, the
 * task's whole block is written.
 */
const TASKS_PER_BLOCK = 64;
/** How many live workers, or names of former workers, go into one frame. */
const WORKERS_PER_FRAME = 500;
/** How many task indices go into one `labels` frame. */
const INDICES_PER_FRAME = 10_000;

/**
 * The current state, in pieces of about 64 KiB. Take all of them, or call `return()`: until then,
 * commands are slightly slower.
 */
export function encodeState(
  state: SchedulerState,
  codec: ResultCodec,
): IterableIterator<Uint8Array, undefined> {
  return new Snapshot(state, codec);
}

class Snapshot implements TaskObserver {
  readonly #state: SchedulerState;
  readonly #frames = new FrameWriter();
  readonly #tasks: TaskWriter;
  readonly #jobs: ReadonlyMap<JobState, JobBlocks>;
  readonly #steps: Iterator<void>;

  constructor(state: SchedulerState, codec: ResultCodec) {
    this.#state = state;
    this.#tasks = new TaskWriter(this.#frames, codec);
    const jobs = [...state.jobs.values()];
    this.#jobs = new Map(jobs.map((job, order) => [job, new JobBlocks(job, order)]));
    // From now on, tasks may be written at any time, so the frames that they refer to come first.
    this.#writeHead();
    const workers = [...state.workers.live.values()].map(workerHeadOf);
    for (let i = 0; i < workers.length; i += WORKERS_PER_FRAME) {
      this.#writeJson(FRAME.workers, workers.slice(i, i + WORKERS_PER_FRAME));
    }
    for (const job of jobs) this.#writeJson(FRAME.job, jobHeadOf(job));
    const past = [...state.workers.past].map(
      ([name, incarnations]) => [name, [...incarnations]] as const,
    );
    this.#steps = this.#write(past);
    state.observers.add(this);
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<Uint8Array, undefined> {
    while (this.#frames.sizeBytes < PIECE_BYTES) {
      if (this.#steps.next().done === true) break;
    }
    if (this.#frames.sizeBytes > 0) return { done: false, value: this.#frames.take() };
    return this.return();
  }

  return(): IteratorResult<Uint8Array, undefined> {
    this.#state.observers.delete(this);
    return { done: true, value: undefined };
  }

  willChange(job: JobState, phase: Phase, task: TaskIndex): void {
    const blocks = this.#jobs.get(job);
    // A job that was submitted later is not in this snapshot.
    if (blocks !== undefined) this.#writeBlock(blocks, phase, Math.floor(task / TASKS_PER_BLOCK));
  }

  *#write(past: readonly (readonly [WorkerName, readonly PastIncarnation[]])[]): Generator<void> {
    for (let i = 0; i < past.length; i += WORKERS_PER_FRAME) {
      yield this.#writeJson(FRAME.past, past.slice(i, i + WORKERS_PER_FRAME));
    }
    for (const blocks of this.#jobs.values()) {
      yield* this.#writeLabels(blocks);
      for (const phase of ["map", "reduce"] as const) {
        const count = blocks.written[phase].length;
        for (let block = 0; block < count; block++) yield this.#writeBlock(blocks, phase, block);
      }
    }
    this.#state.observers.delete(this);
    this.#frames.begin(FRAME.end);
    yield this.#frames.end();
  }

  #writeHead(): void {
    this.#frames.begin(FRAME.state);
    this.#frames.count(SNAPSHOT_FORMAT);
    this.#frames.count(this.#state.assignments);
    this.#frames.end();
  }

  #writeJson(kind: number, value: unknown): void {
    this.#frames.begin(kind);
    this.#frames.json(value);
    this.#frames.end();
  }

  /**
   * Writes, for each label (a host or a rack), the maps whose input is there. A long list takes
   * several frames; all but the first are marked as continuations.
   */
  *#writeLabels({ job, order }: JobBlocks): Generator<void> {
    for (const { label, tasks } of job.mapHosts) {
      for (let start = 0; start === 0 || start < tasks.length; start += INDICES_PER_FRAME) {
        this.#frames.begin(FRAME.labels);
        this.#frames.count(order);
        this.#frames.text(label);
        this.#frames.count(start === 0 ? 0 : 1);
        const part = tasks.subarray(start, start + INDICES_PER_FRAME);
        this.#frames.count(part.length);
        for (const task of part) this.#frames.count(task);
        yield this.#frames.end();
      }
    }
  }

  /** Writes a block of tasks once. A block without any attempted task is left out. */
  #writeBlock({ job, order, written }: JobBlocks, name: Phase, block: number): void {
    if (written[name][block] === 1) return;
    written[name][block] = 1;
    const { tasks } = phaseOf(job, name);
    const start = block * TASKS_PER_BLOCK;
    const end = Math.min(start + TASKS_PER_BLOCK, tasks.length);
    let first = start;
    while (first < end && tasks[first] === undefined) first++;
    if (first === end) return;
    this.#frames.begin(FRAME.tasks);
    this.#frames.count(order);
    this.#frames.count(name === "map" ? 0 : 1);
    this.#frames.count(first);
    this.#frames.count(end - first);
    for (let index = first; index < end; index++) this.#tasks.write(tasks[index], name);
    this.#frames.end();
  }
}

/** Which blocks of a job's tasks have been written. */
class JobBlocks {
  readonly job: JobState;
  readonly order: number;
  readonly written: Readonly<Record<Phase, Uint8Array>>;

  constructor(job: JobState, order: number) {
    this.job = job;
    this.order = order;
    const blocks = (count: number) => new Uint8Array(Math.ceil(count / TASKS_PER_BLOCK));
    this.written = { map: blocks(job.map.count), reduce: blocks(job.reduce.count) };
  }
}

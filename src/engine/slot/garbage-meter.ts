/**
 * Measures how long this thread collects garbage. Node queues a report for each collection until
 * the next turn of the event loop, but an attempt may work for hours without a turn. To keep that
 * queue short, the meter observes only the first minute of an attempt, and then samples of one
 * second. It extrapolates each sample to the time until the next one.
 *
 * A thread that has just started is not measured, so that a short run does not pay for it.
 */

import { setImmediate } from "node:timers/promises";

const FIRST_SAMPLE_MS = 60_000;
const SAMPLE_MS = 1000;
/** The next sample starts when the attempt's running time has grown by this factor. */
const PAUSE_FACTOR = 1.2;
/** A shorter attempt is not measured, because that would add half a percent to an empty task. */
const ATTEMPT_MS_MIN = 10;

/** A period in which the meter observed collections. The times come from `performance.now()`. */
interface Sample {
  readonly startMs: number;
  /** Undefined while the sample is running. */
  endMs: number | undefined;
  collectedMs: number;
}

interface Collection {
  readonly startTime: number;
  readonly duration: number;
}

/** The methods that the meter needs from a `PerformanceObserver` for garbage collections. */
export interface CollectionObserver {
  observe(): void;
  disconnect(): void;
  takeRecords(): readonly Collection[];
}

/** One per thread. */
export class GarbageMeter {
  readonly #open: (take: (collections: readonly Collection[]) => void) => CollectionObserver;
  #observer: CollectionObserver | undefined;
  #startMs = 0;
  #samples: Sample[] = [];

  constructor(open = openObserver) {
    this.#open = open;
  }

  /** Starts to measure a new attempt. */
  begin(nowMs: number): void {
    this.#startMs = nowMs;
    this.#samples = this.#observer === undefined ? [] : [sampleFrom(nowMs)];
  }

  /** Called several times a second while an attempt works. */
  tick(nowMs: number): void {
    if (this.#observer === undefined) {
      this.#observer = this.#open((collections) => this.#add(collections));
      return this.#listen(nowMs);
    }
    const last = this.#samples.at(-1)!;
    const workedMs = nowMs - this.#startMs;
    if (last.endMs !== undefined) {
      if (workedMs >= (last.endMs - this.#startMs) * PAUSE_FACTOR) this.#listen(nowMs);
    } else if (workedMs >= FIRST_SAMPLE_MS && nowMs - last.startMs >= SAMPLE_MS) {
      last.endMs = nowMs;
      this.#observer.disconnect();
    }
  }

  /** Call this when the attempt ends. Node delivers the queued reports in the next turn. */
  end(): void {
    if (this.#samples.at(-1)?.endMs !== undefined) this.#observer?.observe();
  }

  /** Waits for the next turn of the event loop, if the meter has an observer. */
  async settle(): Promise<void> {
    if (this.#observer !== undefined) await setImmediate();
  }

  /** Returns the time spent collecting garbage since `begin`, as far as Node has reported it. */
  read(nowMs: number): number {
    if (this.#observer === undefined || nowMs - this.#startMs < ATTEMPT_MS_MIN) return 0;
    this.#add(this.#observer.takeRecords());
    return this.#samples.reduce((sum, { startMs, endMs = nowMs, collectedMs }, index) => {
      const untilMs = this.#samples[index + 1]?.startMs ?? nowMs;
      return sum + (collectedMs * (untilMs - startMs)) / Math.max(1, endMs - startMs);
    }, 0);
  }

  #listen(nowMs: number): void {
    this.#samples.push(sampleFrom(nowMs));
    this.#observer?.observe();
  }

  #add(collections: readonly Collection[]): void {
    for (const { startTime, duration } of collections) {
      const sample = this.#samples.find(
        ({ startMs, endMs = Infinity }) => startTime >= startMs && startTime < endMs,
      );
      if (sample !== undefined) sample.collectedMs += duration;
    }
  }
}

function sampleFrom(startMs: number): Sample {
  return { startMs, endMs: undefined, collectedMs: 0 };
}

function openObserver(take: (collections: readonly Collection[]) => void): CollectionObserver {
  const { PerformanceObserver } = process.getBuiltinModule("node:perf_hooks");
  const observer = new PerformanceObserver((list) => take(list.getEntries()));
  return {
    observe: () => observer.observe({ entryTypes: ["gc"] }),
    disconnect: () => observer.disconnect(),
    takeRecords: () => observer.takeRecords(),
  };
}

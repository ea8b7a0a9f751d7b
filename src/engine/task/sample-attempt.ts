/**
 * Takes the sample for `range()`: it maps some records of the input, sorts the emitted keys, and
 * cuts them into R equal parts. The boundaries decide each key's partition, so they must depend
 * only on the input and R, and not on the number of threads or the split size.
 */

import { setTimeout } from "node:timers/promises";
import type { InputFormat, Split } from "../../api/input.ts";
import { compareBytes } from "../../base/bytes/bytes.ts";
import { isBroken } from "../../files/read/checked-file.ts";
import type { GroupEnd } from "../shuffle/groups/group.ts";
import { AttemptContext } from "./attempt-context.ts";
import { EmitGate } from "./emit/emit-gate.ts";
import { emitFactory } from "./emit/emitter.ts";
import type { RecordSink } from "./emit/record-sink.ts";
import type { AttemptEnvironment } from "./map/map-attempt.ts";
import { groupEndFunction } from "./partition.ts";
import { openReader } from "./read/open-reader.ts";
import { isCausedByRecord } from "./record-failure.ts";
import type { SampleTaskSpec, SampleWindow } from "./task-spec.ts";

/** The usual limit of records that are sampled from one window (a piece of the input). */
export const WINDOW_RECORDS_MAX = 1000;
/** The limit of keys in the sample, because map may emit any number of them. */
export const SAMPLE_KEYS_MAX = 100_000;
/** A compressed file up to this size is first read to its end, to check that it is intact. */
const CHECKED_BYTES_MAX = 1024 * 1024;

/** Returns the R - 1 encoded keys at which partitions 1 to R - 1 begin. */
export async function runSampleAttempt(
  spec: Pick<SampleTaskSpec, "windows" | "partitions" | "previous" | "skip">,
  environment: AttemptEnvironment,
): Promise<Uint8Array[]> {
  const { job, params } = environment;
  const context = new AttemptContext(params, spec.previous, { phase: "map", task: -1, attempt: 0 });
  const sample = new KeySample(groupEndFunction(job.key));
  const gate = new EmitGate("map");
  const emit = emitFactory(job, sample)(gate);
  gate.isOpen = true;
  // No other task of the job runs beside its sample.
  const intervalMs = 1000 / (job.calls?.perSecond ?? Number.POSITIVE_INFINITY);
  const call = (key: unknown, value: unknown) => job.map(key, value, emit, context);
  const spaced = async (key: unknown, value: unknown): Promise<void> => {
    await Promise.all([setTimeout(intervalMs), call(key, value)]);
  };
  const map = intervalMs === 0 ? call : spaced;
  await sampleKeys(spec, environment, { sample, formatOf: () => job.input(params), map });
  return sample.boundaries(spec.partitions);
}

/** How the records of a sample are read, and how their keys get into `sample`. */
export interface Sampling {
  /** A lower `count` drops the latest keys. */
  readonly sample: { count: number };
  /** How many records of a window are mapped at most, if not the usual number. */
  readonly recordsMax?: number;
  /** Called before the records of each window. */
  readonly begin?: (window: SampleWindow) => void;
  readonly formatOf: (split: Split) => InputFormat<unknown, unknown>;
  readonly map: (key: unknown, value: unknown) => void | Promise<void>;
}

/** Maps the records of the windows. */
export async function sampleKeys(
  spec: Pick<SampleTaskSpec, "windows" | "skip">,
  { progress, fetchRun }: Pick<AttemptEnvironment, "progress" | "fetchRun">,
  { sample, recordsMax: wanted = WINDOW_RECORDS_MAX, begin, formatOf, map }: Sampling,
): Promise<void> {
  const skip = new Set(spec.skip.map(({ ordinal }) => ordinal));
  let steps = 0;
  /** Returns whether a record begins in the window. */
  const read = async ({ split, stride }: SampleWindow, recordsMax: number): Promise<boolean> => {
    let left = recordsMax * stride;
    const onAlive = split.sizeBytes <= CHECKED_BYTES_MAX ? () => progress.showAlive() : undefined;
    const reader = openReader(formatOf(split), split, { fetchRun, onAlive });
    const before = sample.count;
    const chunks = split.segments[0]?.run === undefined ? undefined : reader.batches;
    begin?.({ split, stride });
    try {
      while (left > 0 && (await reader.fill())) {
        for (; left > 0; left--) {
          if (progress.pacer?.isDue()) await progress.pacer.pause();
          const gap = (left % stride) - 1;
          const skippedRows = gap > 0 ? (chunks?.nextBatch(gap)?.rows.length ?? 0) : 0;
          left -= skippedRows;
          steps += skippedRows;
          const step = steps++;
          progress.begin(step);
          try {
            if (!reader.next()) break;
            if (left % stride === 0 && !skip.has(step)) await map(reader.key, reader.value);
          } catch (error) {
            // An error that the record caused is ignored: the map attempt of the record will report
            // it, and the sample does not need the record.
            if (!isCausedByRecord(error)) throw error;
          }
        }
      }
    } catch (error) {
      // The map attempt will report a broken file too. Its keys are dropped, because the number of
      // keys read before the error varies from run to run.
      if (!isBroken(error)) throw error;
      sample.count = before;
    } finally {
      reader.close();
    }
    return left < recordsMax * stride;
  };
  const empty: number[] = [];
  for (const [index, window] of spec.windows.entries())
    if (!(await read(window, wanted))) empty.push(index);
  // If records are larger than windows, the first one after each window stands for it.
  for (const index of sample.count < spec.windows.length ? empty : []) {
    const gap = gapAfter(spec.windows[index]!, spec.windows[index + 1]);
    if (gap !== undefined) await read(gap, 1);
  }
}

/** The rest of a window's file, up to the next window. */
function gapAfter(
  { split }: SampleWindow,
  next: SampleWindow | undefined,
): SampleWindow | undefined {
  const [own, other] = [split.segments.at(-1), next?.split.segments[0]];
  if (own === undefined || own.run !== undefined || own.end === 0) return undefined;
  const end = other?.file.index === own.file.index ? other.start : own.file.sizeBytes;
  const segments = [{ ...own, start: own.end, end }];
  return end > own.end
    ? { split: { ...split, segments, sizeBytes: end - own.end }, stride: 1 }
    : undefined;
}

/** Collects the emitted keys instead of writing map output. */
class KeySample implements RecordSink {
  readonly #keys: Uint8Array[] = [];
  readonly #groupEnd: GroupEnd | undefined;

  constructor(groupEnd: GroupEnd | undefined) {
    this.#groupEnd = groupEnd;
  }

  collect(bytes: Buffer, start: number, end: number): void {
    if (this.#keys.length >= SAMPLE_KEYS_MAX) return;
    const keyEnd = this.#groupEnd === undefined ? end : this.#groupEnd(bytes, start, end);
    this.#keys.push(Uint8Array.prototype.slice.call(bytes, start, keyEnd));
  }

  collectNumber(bytes: Buffer, start: number, end: number): void {
    this.collect(bytes, start, end);
  }

  get count(): number {
    return this.#keys.length;
  }

  /** Drops all but the first `count` keys. */
  set count(count: number) {
    this.#keys.length = count;
  }

  boundaries(partitions: number): Uint8Array[] {
    const keys = this.#keys.sort((a, b) => compareBytes(a, 0, a.length, b, 0, b.length));
    const boundaries: Uint8Array[] = [];
    for (let index = 1; index < partitions && keys.length > 0; index++) {
      boundaries.push(keys[Math.floor((index * keys.length) / partitions)]!);
    }
    return boundaries;
  }
}

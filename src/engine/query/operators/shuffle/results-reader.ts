/**
 * Gives the results of a reduce task's shuffles as the records of a reader. So the operators after
 * a shuffle run in the same loop as those before one, and a bad result is named and skipped like a
 * bad input record. The key of a record is the function that takes it.
 */

import {
  type Batch,
  type BatchReader,
  NO_COLUMN,
  rowRange,
  valueAt,
} from "../../../../api/batch.ts";
import type { RecordReader } from "../../../../api/input.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../../../base/limits.ts";
import { show } from "../../../../base/wording/show.ts";
import { contentOf } from "../../../../files/read/record-content.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { KeyCount } from "../../../task/task-spec.ts";
import type { Collector } from "../batches/batch-ways.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import type { Push } from "../flow-task.ts";
import { HELD_RECORDS_MAX, jsonOf, tooManyHeld } from "../record-units.ts";
import { BatchedResults } from "./batched-results.ts";
import type { ChannelReducer } from "./channel.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";

/** A channel, and the function that takes its results. */
export interface ReducedChannel {
  readonly reducer: ChannelReducer;
  readonly push: Push;
  /** False if the functions after it must see one record at a time. */
  readonly takesBatches: boolean;
  /** Whether `loopOverGroups` may run: it has a function of groups, and no operator has to wait. */
  readonly loopsOverGroups: boolean;
  /** They may hold its results until the last group has ended. */
  readonly collectors: readonly Collector[];
}

const LARGEST_KEYS = 10;
/** The value of a record that stands for a group. */
export const GROUP = Symbol("group");

export class ResultsReader implements RecordReader<Push, unknown>, BatchReader {
  key: Push = () => undefined;
  value: unknown = GROUP;
  readonly position = { path: "", fileIndex: 0, offset: 0 };
  /** The keys with the most records, the largest first. */
  readonly largest: KeyCount[] = [];
  readonly #groups: ShuffleGroups;
  readonly #channels: readonly ReducedChannel[];
  readonly #progress: ProgressCells;
  readonly #isGuarded: boolean;
  readonly #bytesRead: () => number;
  readonly #open: Collector[];
  #channel: ReducedChannel | undefined;
  #results: Iterator<unknown> | undefined;
  /**
   * Why the current group's function has failed. Its records are gone, so it cannot be tried again.
   */
  #failure: { readonly error: unknown } | undefined;
  /** How many channels have finished; undefined while there are groups. */
  #finished: number | undefined;
  #ordinal = 0;
  #recordsBefore = 0;
  readonly batches: BatchReader | undefined;
  #batch: Batch | undefined;
  /** Set if the latest batch is for `loopOverGroups`, with a row for each call and each result. */
  span: Int32Array | undefined;
  /** The next result of `#results`, if it was asked for ahead of time. */
  #ahead: IteratorResult<unknown> | undefined;
  /** No batch is tried until `groups.merged` differs from this. */
  #refusedAt = 0;

  constructor(
    groups: ShuffleGroups,
    channels: readonly ReducedChannel[],
    options: { progress: ProgressCells; isGuarded: boolean; bytesRead: () => number },
  ) {
    this.#groups = groups;
    this.#channels = channels;
    this.#progress = options.progress;
    this.#isGuarded = options.isGuarded;
    this.#bytesRead = options.bytesRead;
    const hasBatches = ({ reducer, loopsOverGroups }: ReducedChannel) =>
      loopsOverGroups || reducer.reduceBatch || reducer.givesBatches;
    if (channels.some(hasBatches)) this.batches = this;
    this.#open = channels.flatMap(({ collectors }) => collectors);
    for (const it of this.#open)
      it.open((record) => {
        this.value = record;
      });
  }

  /** `key` is then the function that would take the batch's records. */
  nextBatch(rowsMax: number): Batch | undefined {
    const loopsOverGroups = this.#results !== undefined && this.#channel!.loopsOverGroups;
    this.span = loopsOverGroups ? rowRange(0, rowsMax) : undefined;
    if (this.span !== undefined) return asBatch(NO_COLUMN, this.span);
    if (this.#results instanceof BatchedResults) {
      if (!this.#channel!.takesBatches) return undefined;
      this.#batch = this.#results.nextBatch();
      this.#ordinal += this.#batch?.rows.length ?? 0;
      this.key = this.#channel!.push;
      return this.#batch;
    }
    const groups = this.#groups;
    if (groups.merged === this.#refusedAt || this.#finished !== undefined) return undefined;
    let channel = this.#channel;
    const isInGroup = this.#results !== undefined && channel!.reducer.passesAll === true;
    if (!isInGroup) channel = this.#hasResults() ? undefined : this.#channels[groups.endGroup()];
    if (channel?.reducer.reduceBatch === undefined || !channel.takesBatches) return undefined;
    if (!isInGroup) this.#noteSize();
    // A group that is among the largest is reduced alone, which gives its key.
    const recordsMax = channel.reducer.key ? this.#largeRecords() : Number.POSITIVE_INFINITY;
    const whole = isInGroup ? groups.restOfGroup() : groups.wholeGroups(recordsMax);
    if (whole === undefined || whole.count === 0) return undefined;
    const [batch, count = 0] = channel.reducer.reduceBatch(whole) ?? [];
    if (batch === undefined) this.#refusedAt = groups.merged;
    else groups.skip(whole.starts[count]! - whole.starts[0]!, isInGroup ? 0 : count);
    this.#recordsBefore = groups.records;
    this.#ordinal += batch?.rows.length ?? 0;
    this.#batch = batch;
    this.key = channel.push;
    return batch?.rows.length === 0 ? undefined : batch;
  }

  #hasResults(): boolean {
    if (this.#results === undefined) return false;
    if (this.#channel!.reducer.reduceBatch === undefined) return true;
    this.#ahead ??= this.#results.next();
    if (this.#ahead.done !== true) return true;
    this.#results = this.#ahead = undefined;
    return false;
  }

  /** Does what `next` and its keys would, until the span, the channel or a time slice ends. */
  loopOverGroups(base: number): void {
    const [groups, progress, { reducer, push }] = [this.#groups, this.#progress, this.#channel!];
    const end = base + this.span!.length;
    let [results, ordinal] = [this.#results, base];
    for (; results !== undefined && ordinal < end && !progress.pacer?.isDue(); ordinal++) {
      progress.begin(ordinal);
      this.value = GROUP;
      const { done, value } = results.next();
      if (done !== true) {
        this.value = value;
        push(value);
        continue;
      }
      reducer.skipRest!();
      const hasGroup = groups.nextInMemory();
      this.#noteSize();
      results = hasGroup ? reducer.reduce(groups)[Symbol.iterator]() : undefined;
    }
    this.#results = results;
    this.#ordinal = results === undefined ? ordinal - 1 : ordinal;
    this.span = rowRange(0, this.#ordinal - base);
    noteFastPath("group calls", this.span.length);
  }

  showRow(row: number): void {
    if (this.span === undefined) this.value = valueAt(asColumn(this.#batch!), row);
  }

  laterExcerpt(): (charsMax: number) => string {
    const { value } = this;
    return (charsMax) => show(value, charsMax);
  }

  get bytesRead(): number {
    return this.#bytesRead();
  }

  next(): boolean {
    const ordinal = this.#ordinal++;
    this.value = GROUP;
    for (;;) {
      const results = this.#results;
      if (results !== undefined) {
        // A generator of the user's runs here. If it throws, it is not asked again.
        this.#results = undefined;
        if (this.#channel!.reducer.callsUser) this.#progress.begin(ordinal);
        const { done, value } = this.#ahead ?? results.next();
        this.#ahead = undefined;
        if (done !== true) {
          this.#results = results;
          this.key = this.#channel!.push;
          this.value = value;
          return true;
        }
      }
      if (this.#finished === undefined && this.#nextGroup()) {
        const { reducer } = this.#channel!;
        this.key = this.#callFunction;
        if (reducer.callsUser) return true;
        this.#begin(reducer.reduce(this.#groups));
        continue;
      }
      this.#finished ??= 0;
      const collector = this.#open.shift();
      if (collector !== undefined) {
        this.key = () => collector.close();
        return true;
      }
      this.#channel = this.#channels[this.#finished++];
      if (this.#channel === undefined) return false;
      this.#begin(this.#channel.reducer.finish?.() ?? []);
    }
  }

  #begin(results: Iterable<unknown>): void {
    const iterator = results[Symbol.iterator]();
    const { givesBatches } = this.#channel!.reducer;
    this.#results = givesBatches ? new BatchedResults(iterator as Iterator<Batch>) : iterator;
  }

  #nextGroup(): boolean {
    const groups = this.#groups;
    this.#channel?.reducer.skipRest?.();
    const hasGroup = groups.nextGroup();
    this.#noteSize();
    this.#channel = this.#channels[groups.channel];
    this.#failure = undefined;
    return hasGroup;
  }

  /** A group with more records is among the largest so far. */
  #largeRecords(): number {
    return this.largest[LARGEST_KEYS - 1]?.records ?? 1;
  }

  /** Called when a group has ended. */
  #noteSize(): void {
    const [all, reducer] = [this.#groups.records - this.#recordsBefore, this.#channel?.reducer];
    const hot = all > 0 ? reducer?.hotKey?.() : undefined;
    const records = hot?.records ?? (reducer?.key ? all : 0);
    this.#recordsBefore += all;
    if (records <= this.#largeRecords()) return;
    const charsMax = RECORD_EXCERPT_CHARS_MAX;
    this.largest.push({ key: hot ? show(hot.key, charsMax) : this.#keyText(charsMax), records });
    this.largest.sort((a, b) => b.records - a.records).splice(LARGEST_KEYS);
  }

  /** If the group may be skipped, its function runs to its end before any result goes on. */
  readonly #callFunction: Push = () => {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      const results = this.#channel!.reducer.reduce(this.#groups);
      this.#results = (this.#isGuarded ? allOf(results) : results)[Symbol.iterator]();
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  };

  fill(): boolean {
    return false;
  }

  #keyText(charsMax: number): string | undefined {
    try {
      const key = this.#channel?.reducer.key?.();
      return key === undefined ? undefined : show(key, charsMax);
    } catch {
      return undefined;
    }
  }

  excerpt(charsMax: number): string {
    return this.value === GROUP
      ? `the group ${this.#keyText(charsMax) ?? "of all records"}`
      : show(this.value, charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const json = jsonOf(() =>
      this.value === GROUP ? { key: this.#channel?.reducer.key?.() } : this.value,
    );
    return json && contentOf(json, 0, json.length, bytesMax);
  }

  close(): void {
    for (const { reducer } of this.#channels) reducer.close?.();
  }
}

function allOf(results: Iterable<unknown>): unknown[] {
  const held: unknown[] = [];
  for (const result of results) if (held.push(result) > HELD_RECORDS_MAX) throw tooManyHeld();
  return held;
}

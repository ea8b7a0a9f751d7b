/**
 * Gives the results of a reduce task's shuffles as the records of a reader. So the operators after
 * a shuffle run in the same loop as those before one, and a bad result is named and skipped like a
 * bad input record. The key of a record is the function that takes it.
 */

import type { RecordReader } from "../../../api/input.ts";
import { jsonText } from "../../../api/json/json-text.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../../base/limits.ts";
import { show } from "../../../base/wording/show.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import type { ProgressCells } from "../../task/progress.ts";
import type { KeyCount } from "../../task/task-spec.ts";
import type { Push } from "../flow-task.ts";
import { HELD_RECORDS_MAX, tooManyHeld } from "../record-units.ts";
import type { ChannelReducer } from "./channel.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";

/** A channel, and the function that takes its results. */
export interface ReducedChannel {
  readonly reducer: ChannelReducer;
  readonly push: Push;
}

const LARGEST_KEYS = 10;
/** The value of a record that stands for a group. */
export const GROUP = Symbol("group");

export class ResultsReader implements RecordReader<Push, unknown> {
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
        const { done, value } = results.next();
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
        this.#results = reducer.reduce(this.#groups)[Symbol.iterator]();
        continue;
      }
      this.#finished ??= 0;
      this.#channel = this.#channels[this.#finished++];
      if (this.#channel === undefined) return false;
      this.#results = this.#channel.reducer.finish?.()[Symbol.iterator]();
    }
  }

  #nextGroup(): boolean {
    const groups = this.#groups;
    const hasGroup = groups.nextGroup();
    const records = groups.records - this.#recordsBefore;
    this.#recordsBefore += records;
    const { largest } = this;
    if (this.#channel?.reducer.key && records > (largest[LARGEST_KEYS - 1]?.records ?? 1)) {
      largest.push({ key: this.#keyText(RECORD_EXCERPT_CHARS_MAX), records });
      largest.sort((a, b) => b.records - a.records).splice(LARGEST_KEYS);
    }
    this.#channel = this.#channels[groups.channel];
    this.#failure = undefined;
    return hasGroup;
  }

  /** If the group may be skipped, its function runs to its end before any result goes on. */
  readonly #callFunction: Push = () => {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      const results = this.#channel!.reducer.reduce(this.#groups);
      const held: unknown[] = [];
      for (const result of this.#isGuarded ? results : []) {
        if (held.push(result) > HELD_RECORDS_MAX) throw tooManyHeld();
      }
      this.#results = (this.#isGuarded ? held : results)[Symbol.iterator]();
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
    try {
      const json = Buffer.from(
        jsonText(this.value === GROUP ? { key: this.#channel?.reducer.key?.() } : this.value),
      );
      return contentOf(json, 0, json.length, bytesMax);
    } catch {
      // Within a task, a record may be any value.
      return undefined;
    }
  }

  close(): void {
    for (const { reducer } of this.#channels) reducer.close?.();
  }
}

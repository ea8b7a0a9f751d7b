/**
 * Shows the input and the emitted records of a replayed function. If one record runs alone, they
 * are printed at once, between the lines that the function itself prints. For a whole task, only
 * the record that fails is shown.
 */

import type { RecordOrigin } from "../../api/results/failure.ts";
import { ByteView } from "../../base/bytes/byte-view.ts";
import { counted } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { describeRecord } from "../../engine/plan/report/failure-message.ts";
import type { ReplayableRecord, ReplayableTask } from "../../history/replay/replayable-run.ts";

/** At most this many calls of `emit` are shown for one input record. The rest are counted. */
const EMITS_SHOWN_MAX = 1000;
const VALUE_CHARS_MAX = 2000;

export class ReplayWatcher {
  readonly #task: ReplayableTask;
  /** The record that runs alone. */
  readonly #record: ReplayableRecord | undefined;
  readonly #print: (text: string) => void;
  #isShown = false;
  /** A line for each `emit` of the current record. Empty if the lines are printed at once. */
  #lines: string[] = [];
  #count = 0;
  /** How often `emit` was called for all records. */
  emitted = 0;

  constructor(
    task: ReplayableTask,
    record: ReplayableRecord | undefined,
    print: (text: string) => void,
  ) {
    this.#task = task;
    this.#record = record;
    this.#print = print;
  }

  /** Prints the input record that the function is called with. */
  begin(origin: RecordOrigin): void {
    const { spec, offsetUnit, isOneRecord } = this.#task;
    // A record that was copied alone has lost its position, so the stored position is used.
    const { file, offset } = isOneRecord ? this.#record! : origin;
    const split = spec.kind === "map" ? spec.split : undefined;
    this.#print(`${describeRecord({ ...origin, file, offset }, split, offsetUnit)}\n`);
    this.#isShown = true;
  }

  /** Call this before each call of the job's function. For a reduce, `group` has the key. */
  next(group?: { readonly key: unknown }): void {
    this.#lines = [];
    this.#count = 0;
    if (group === undefined || !this.isAlone) return;
    this.begin({ ordinal: 0, file: "", offset: 0, excerpt: `key ${shown(group.key)}` });
  }

  /** Whether one record runs alone. */
  get isAlone(): boolean {
    return this.#record !== undefined;
  }

  emits(...values: readonly unknown[]): void {
    this.#note(() => `emit(${values.map(shown).join(", ")})`);
  }

  /** A call of a dataset, such as `revenue.ts:14 map`, has given a record. */
  gives(call: string, record: unknown): void {
    this.#note(() => `${call} gives ${shown(record)}`);
  }

  #note(lineOf: () => string): void {
    this.emitted++;
    if (++this.#count > EMITS_SHOWN_MAX) return;
    const line = lineOf();
    if (this.isAlone) this.#print(line);
    else this.#lines.push(line);
  }

  /** Prints the record at which the function has failed, and its `emit` calls until then. */
  failed(origin: RecordOrigin): void {
    if (!this.#isShown) {
      this.#print("");
      this.begin(origin);
    }
    for (const line of this.#lines) this.#print(line);
  }

  end(): void {
    const more = this.#count - EMITS_SHOWN_MAX;
    const isJob = this.#task.spec.work === undefined;
    const words = isJob ? `${counted(more, "more call")} of emit` : counted(more, "more record");
    if (this.#isShown && more > 0) this.#print(`... and ${words}`);
  }
}

function shown(value: unknown): string {
  return show(value instanceof ByteView ? value.toString() : value, VALUE_CHARS_MAX);
}

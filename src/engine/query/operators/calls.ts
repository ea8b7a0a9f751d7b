/**
 * `mapAsync` and `mapBatches`: records wait here until their call has returned, and then go on in
 * their order. The loop of the task reads no further record while calls have to begin.
 *
 * What always holds: a call's results and counts take effect only after it has succeeded, and
 * every record is in a call before the task ends.
 */

import { setTimeout } from "node:timers/promises";
import type { Site } from "../../../api/dataset/nodes.ts";
import { SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import type { AttemptContext } from "../../task/attempt-context.ts";
import type { CallJournal, JournalCall } from "../../task/call-journal.ts";
import { CallRate } from "../../task/call-rate.ts";
import { callAgain } from "../../task/map/retry-wait.ts";
import { RecordSaver, type SavedRecord } from "../../task/map/saved-record.ts";
import { FinalFailure, isCausedByRecord } from "../../task/record-failure.ts";
import type { OperatorOf } from "../physical/operators.ts";
import { type FlowTask, type Push, refusedAt, type Sink } from "./flow-task.ts";
import { settled } from "./narrow.ts";
import { type Origin, type RecordUnits, shownOf } from "./record-units.ts";

/** At most `concurrency` times this many calls are running, or waiting for an earlier one. */
const WINDOW_PER_CALL = 16;
/** How often the attempt shows that it is alive while it waits before a call. */
const ALIVE_MS = 1000;

interface Waiting {
  /** What the latest call got. */
  record: unknown;
  /** Set by the first call. */
  saved?: SavedRecord;
  readonly origin: Origin;
}

interface Call {
  readonly records: readonly Waiting[];
  tries: number;
  /** Set at the moment at which the call stops counting as running. */
  end?: Success | { readonly error: unknown };
}

interface Success {
  readonly results: readonly unknown[];
  readonly context: AttemptContext;
}

export class Calls implements Sink {
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"calls">;
  readonly #sides: object;
  readonly #units: RecordUnits;
  readonly #next: Push;
  readonly #journal: CallJournal | undefined;
  #batch: Waiting[] = [];
  /** Calls that have not begun, and those that have, each in the order of their records. */
  #queued: Call[] = [];
  readonly #begun: Call[] = [];
  #running = 0;
  readonly #rate: CallRate;
  readonly #saver: RecordSaver;
  #wake: () => void = () => undefined;
  readonly #ended = new AbortController();

  constructor(
    task: FlowTask,
    operator: OperatorOf<"calls">,
    sides: object,
    units: RecordUnits,
    next: Push,
  ) {
    this.#task = task;
    this.#operator = operator;
    this.#sides = sides;
    this.#units = units;
    this.#next = next;
    this.#rate = new CallRate(task.spec, operator.id, operator.settings.perSecond);
    const triesAlone = units.isGuarded || operator.otherwise !== undefined;
    this.#saver = new RecordSaver(operator.settings.retries > 0 || triesAlone);
    this.#journal = task.journalOf?.(String(operator.id));
  }

  check(): void {}

  readonly push: Push = (record) => {
    this.#batch.push({ record, origin: this.#units.origin() });
    if (this.#batch.length >= (this.#operator.batchRecords ?? 1)) this.#queueBatch();
  };

  #queueBatch(): void {
    if (this.#batch.length > 0) this.#queued.push({ records: this.#batch, tries: 0 });
    this.#batch = [];
    this.#units.mustWait = true;
  }

  /** Begins all queued calls, and hands on the results that are next in order. */
  async begin(): Promise<void> {
    const { concurrency } = this.#operator.settings;
    const queued = this.#queued;
    this.#queued = [];
    // Results that wait for the window to fill would outlive V8's young generation.
    while (this.#begun[0]?.end !== undefined) await this.#handOn(this.#begun.shift()!);
    for (const call of queued) {
      while (this.#running >= concurrency || this.#begun.length >= concurrency * WINDOW_PER_CALL) {
        await this.#waitForChange();
      }
      if (this.#units.isDone) return;
      this.#begun.push(call);
      void this.#run(call);
    }
  }

  async finish(): Promise<void> {
    this.#queueBatch();
    await this.begin();
    while (this.#begun.length > 0) await this.#waitForChange();
  }

  discard(): void {
    this.#ended.abort();
  }

  async #waitForChange(): Promise<void> {
    const first = this.#begun[0]!;
    if (first.end === undefined) {
      // If a call never returns, the thread that watches this one names its record.
      if (first.records.length === 1) this.#task.progress.begin(first.records[0]!.origin.ordinal);
      else this.#task.progress.skipRecord();
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    while (this.#begun[0]?.end !== undefined) await this.#handOn(this.#begun.shift()!);
  }

  /**
   * Calls the function until it succeeds, or until another call would not help. It never rejects.
   */
  async #run(call: Call): Promise<void> {
    this.#running++;
    try {
      const records = call.records.map(({ record }) => record);
      const known = this.#journal && (await this.#journal(call.records[0]!.origin, records));
      if (known?.earlier === undefined) {
        call.end = await callAgain(
          this.#operator.settings.retries,
          () => this.#callOnce(call, known),
          (ms) => this.#pause(ms),
        );
      } else {
        const { value, counts } = known.earlier;
        call.end = { results: value as unknown[], context: this.#task.context.forRecord(counts) };
      }
    } catch (error) {
      call.end = { error };
    }
    this.#running--;
    this.#wake();
  }

  async #callOnce(call: Call, known: JournalCall | undefined): Promise<Success> {
    const { f, batchRecords, site } = this.#operator;
    const waitMs = this.#rate.reserve();
    if (waitMs > 0) await this.#pause(waitMs);
    call.tries++;
    const context = this.#task.context.forRecord();
    const scope = { count: context.count, ...this.#sides };
    for (const it of call.records) {
      if (call.tries > 1) it.record = it.saved!();
      it.saved ??= this.#saver.save(it.record);
    }
    const records = call.records.map(({ record }) => record);
    const results =
      batchRecords === undefined ? [await f(records[0], scope)] : await f(records, scope);
    const checked = checkBatch(results, call.records.length, site);
    known?.note({ value: checked, counts: context.counters().user });
    return { results: checked, context };
  }

  async #pause(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= ALIVE_MS) {
      await setTimeout(Math.min(leftMs, ALIVE_MS), undefined, { signal: this.#ended.signal });
      this.#task.progress.showAlive();
    }
  }

  async #handOn({ records, tries, end }: Call): Promise<void> {
    const units = this.#units;
    this.#task.progress.showAlive();
    if ("results" in end!) {
      this.#task.context.absorb(end.context);
      for (const [index, { origin }] of records.entries())
        units.resume(origin, this.#next, end.results[index]);
      return;
    }
    const { error } = end!;
    const { origin } = records[0]!;
    if (!isCausedByRecord(error)) throw error;
    // What Sheaf itself refuses is a mistake in the program.
    const otherwise = error instanceof SheafError ? undefined : this.#operator.otherwise;
    if (otherwise !== undefined && records.length === 1) {
      this.#task.onFailedCall?.();
      const { site } = this.#operator;
      const next: Push = (record) =>
        this.#next(settled(otherwise(record, error), "otherwise", site));
      return units.resume(origin, next, records[0]!.record);
    }
    if (!units.isGuarded && otherwise === undefined) {
      const batch =
        records.length === 1 ? "" : `one of a batch of ${records.length}, whose first is `;
      const shown = shownOf(origin);
      throw new FinalFailure({ ...shown, excerpt: batch + shown.excerpt }, error, tries);
    }
    if (records.length === 1) return units.skip(origin, error);
    // Only the bad records of the batch are skipped. A call for each finds them.
    for (const waiting of records) {
      const record = waiting.saved?.() ?? waiting.record;
      const single: Call = { records: [{ ...waiting, record }], tries: 0 };
      await this.#run(single);
      await this.#handOn(single);
    }
  }
}

/** Checks what the function of `mapBatches` has returned for a batch of this size. */
export function checkBatch(results: unknown, size: number, site: Site): readonly unknown[] {
  if (Array.isArray(results) && results.length === size) return results;
  const found = Array.isArray(results) ? `an array of ${results.length}` : show(results);
  throw refusedAt(
    site,
    `The function of mapBatches() returned ${found} for a batch of ${size}. It must return an array ` +
      "with one result for each record.",
  );
}

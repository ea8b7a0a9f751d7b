/**
 * An attempt of a run with a cache: it takes its result from the cache, or computes it and keeps it
 * there. This runs in the slot, so it is the same on one machine, on a worker and on Spark.
 *
 * What always holds: trouble with the cache costs its use, and never the attempt.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { whileWriting } from "../../../base/attempt-use.ts";
import { messageOf } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { uploadPart, uploadRun } from "../../../files/commit/run-transfer.ts";
import { isRemoteUrl } from "../../../files/stores/remote-stores.ts";
import { noteAccess } from "../../bundle/observe/file-access.ts";
import type { AttemptHost, StepJob } from "../../task/step-code.ts";
import { BulkDigest } from "../digest.ts";
import { blocksOf, Entries } from "../store/entries.ts";
import { reduceKeyOf, type Ticket } from "../ticket.ts";
import { CallJournals } from "./call-journals.ts";
import {
  filesOf,
  fits,
  type KeptTask,
  type KeyedSpec,
  keepTask,
  layoutOf,
  restoreTask,
  type TaskResult,
} from "./kept-task.ts";
import { repartition } from "./repartition.ts";
import type { TaskReads } from "./task-reads.ts";

/** A step needs room for its map outputs, for its results, and for the cache's copies of them. */
const ROOM_FACTOR = 3;

/** The slot in which an attempt runs. */
export interface AttemptSlot {
  readonly host: AttemptHost;
  readonly reads: TaskReads;
  /** Undefined for a step of a dataset. */
  readonly job: StepJob | undefined;
  compute(spec: KeyedSpec, host: AttemptHost): Promise<TaskResult>;
}

export async function cachedAttempt(spec: KeyedSpec, slot: AttemptSlot): Promise<TaskResult> {
  const ticket = JSON.parse(spec.cache!) as Ticket;
  const onAlive = (): void => slot.host.progress.showAlive();
  const entries = await Entries.at(ticket.location, onAlive);
  // The cache needs the file that an upload removes.
  const here = spec.kind === "reduce" ? { ...spec, upload: undefined } : spec;
  const result = await new CachedAttempt(here, slot, ticket, entries).run();
  if (spec.kind !== "reduce" || result.kind !== "reduce") return result;
  const { written } = result;
  if (written?.kind === "step") await whileWriting(uploadRun(written.run, spec, onAlive));
  if (written?.kind !== "part") return result;
  const part = await whileWriting(uploadPart(written.part, spec, onAlive));
  return { ...result, written: { kind: "part", part } };
}

class CachedAttempt {
  readonly #spec: KeyedSpec;
  readonly #slot: AttemptSlot;
  readonly #ticket: Ticket;
  readonly #entries: Entries;
  /** See `KeptTask.input`. */
  #input = "";
  readonly #onAlive = (): void => this.#slot.host.progress.showAlive();

  constructor(spec: KeyedSpec, slot: AttemptSlot, ticket: Ticket, entries: Entries) {
    this.#spec = spec;
    this.#slot = slot;
    this.#ticket = ticket;
    this.#entries = entries;
  }

  async run(): Promise<TaskResult> {
    const [spec, ticket] = [this.#spec, this.#ticket];
    // Records that have crashed a thread may not do so in another run.
    const key = spec.skip.length > 0 ? undefined : this.#key();
    const taken = key === undefined || ticket.recompute ? undefined : await this.#take(key);
    if (taken !== undefined) return taken;
    const journals = new CallJournals(this.#entries, ticket, this.#slot.reads);
    let result: TaskResult;
    let failedCalls = 0;
    const onFailedCall = () => void failedCalls++;
    try {
      result = await this.#slot.compute(spec, {
        ...this.#slot.host,
        journalOf: journals.of,
        onFailedCall,
      });
    } finally {
      await journals.close();
    }
    const task = { ...result.counters.task, CACHED_CALLS: journals.taken };
    result = { ...result, counters: { ...result.counters, task } };
    // A call that has failed is made again in the next run. The others are in their journal.
    const isFinal = key !== undefined && !(journals.isUsed && result.skipped + failedCalls > 0);
    const trouble = (isFinal ? await this.#keep(key, result) : undefined) ?? journals.trouble;
    if (trouble === undefined) return result;
    const warning = `Cannot keep all results in the cache ${ticket.location}: ${trouble}. The run continues.`;
    return { ...result, warnings: [...(result.warnings ?? []), warning] };
  }

  #key(): string | undefined {
    const spec = this.#spec;
    const { reduces } = this.#ticket;
    if (spec.kind === "map") return spec.split.cacheKey;
    if (reduces === undefined) return undefined;
    const digest = new BulkDigest();
    try {
      for (const { path, offset, lengthBytes } of spec.regions) {
        // A remote region is the result of an earlier step, which the key covers.
        if (lengthBytes === 0 || isRemoteUrl(path)) continue;
        for (const block of blocksOf(path, offset, offset + lengthBytes)) digest.add(block);
        this.#onAlive();
      }
    } catch {
      // The attempt reports what it cannot read.
      return undefined;
    }
    this.#input = digest.finish();
    return reduceKeyOf(reduces, spec.task);
  }

  async #take(key: string): Promise<TaskResult | undefined> {
    const [spec, onAlive] = [this.#spec, this.#onAlive];
    const entry = await this.#entries.read<KeptTask>(key);
    if (entry?.value.input !== this.#input || !fits(entry.value, spec)) return undefined;
    for (const [path, aspect] of entry.value.reads.files) noteAccess(path, aspect);
    const isAsWanted = entry.value.layout === layoutOf(spec);
    const mapOutput = join(spec.directory, isAsWanted ? spec.fileName : `${spec.fileName}.kept`);
    const result = await restoreTask(this.#entries, entry, spec, { mapOutput, onAlive });
    if (isAsWanted || result?.kind !== "map" || spec.kind !== "map") return result;
    try {
      const output = await repartition(result.output, spec, this.#slot.job, onAlive);
      return { ...result, output };
    } catch {
      // If the job's partitioner fails, the attempt names the record. It must not write through a
      // link into the cache.
      for (const { path } of filesOf(result, spec)) rmSync(path, { force: true });
      return undefined;
    } finally {
      rmSync(mapOutput, { force: true });
    }
  }

  /** Returns why the result was not kept. */
  async #keep(key: string, result: TaskResult): Promise<string | undefined> {
    const spec = this.#spec;
    const { limitBytes, mapTasks, reduceTasks, inputBytes } = this.#ticket;
    const reads = this.#slot.reads.current;
    const files = reads.volatile === undefined ? filesOf(result, spec) : [];
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
    const tasks = spec.kind === "map" ? mapTasks : reduceTasks;
    const sizeBytes = spec.kind === "map" ? spec.split.sizeBytes : 0;
    // About what all tasks of this phase write. The first tasks get the room.
    const allBytes = bytes * (sizeBytes > 0 ? Math.min(tasks, inputBytes / sizeBytes) : tasks);
    try {
      if (Math.max(bytes, (allBytes * (spec.task + 1)) / tasks) > limitBytes)
        return `they take more than its ${sizeInWords(limitBytes)} (--cache-size)`;
      if (ROOM_FACTOR * allBytes > this.#entries.place.roomBytes()) return "its disk is too full";
      await whileWriting(keepTask(this.#entries, key, spec, { result, reads, input: this.#input }));
      return undefined;
    } catch (error) {
      return messageOf(error).replace(/, \w+ '.*/s, "");
    }
  }
}

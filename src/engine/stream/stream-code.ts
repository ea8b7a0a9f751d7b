/**
 * The attempts of a streaming job. Each runs its script once. A combiner runs once, too, on all
 * that the mapper has written, so that the result does not depend on the slot's memory.
 *
 * What always holds: either an attempt returns all its files, or it throws and leaves none.
 */

import { join } from "node:path";
import { assert } from "../../base/assert.ts";
import { whileWriting } from "../../base/attempt-use.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { settingOf } from "../../base/settings.ts";
import { cut } from "../../base/wording/cut.ts";
import { uploadPart } from "../../files/commit/run-transfer.ts";
import type { MapOutput } from "../shuffle/map-output.ts";
import { type MergedRuns, mergeRuns } from "../shuffle/merge/merge-runs.ts";
import { RunReader } from "../shuffle/run-file/run-reader.ts";
import { AttemptContext } from "../task/attempt-context.ts";
import { EndOfShare } from "../task/progress.ts";
import { openReader } from "../task/read/open-reader.ts";
import { ReduceMemory } from "../task/reduce/reduce-memory.ts";
import type { AttemptHost, StepCode } from "../task/step-code.ts";
import { TaskFiles } from "../task/task-files.ts";
import type {
  Attempted,
  MapResult,
  MapTaskSpec,
  ReduceResult,
  ReduceTaskSpec,
} from "../task/task-spec.ts";
import { countLines } from "./keyed-lines.ts";
import { LINE_BLOCKS } from "./lines.ts";
import { RecordLines } from "./record-lines.ts";
import { type LineSink, runScript } from "./script.ts";
import { inScriptFolder, type JobFolders } from "./script-folder.ts";
import { runnable, scriptEnvironment } from "./script-setting.ts";
import type { StreamJob, StreamWork } from "./stream-job.ts";
import { PartLines, ShuffledLines } from "./stream-records.ts";
import { WriteBehind } from "./write-behind.ts";

const COMMAND_CHARS_MAX = 200;

type Write = (lines: Uint8Array) => Promise<void>;

export function streamCode(job: StreamJob, work: StreamWork, folders: JobFolders): StepCode {
  return {
    map: (spec, host) =>
      inScriptFolder(folders, spec, (cwd) =>
        new StreamAttempt({ job, work, cwd }, spec, host).map(spec),
      ),
    reduce: (spec, host) =>
      inScriptFolder(folders, spec, (cwd) =>
        new StreamAttempt({ job, work, cwd }, spec, host).reduce(spec),
      ),
    sample: () => assert(false, "a streaming job has no range partitioner") as never,
    formatOf: () => LINE_BLOCKS,
  };
}

interface StreamStep {
  readonly job: StreamJob;
  readonly work: StreamWork;
  readonly cwd: string;
}

class StreamAttempt {
  readonly #step: StreamStep;
  readonly #spec: MapTaskSpec | ReduceTaskSpec;
  readonly #host: AttemptHost;
  readonly #context: AttemptContext;
  readonly #sums: AttemptContext["task"];
  readonly #warnings: string[] = [];
  /** Each removes files of the attempt. */
  readonly #discards: (() => void)[] = [];
  #spills = 0;

  constructor(step: StreamStep, spec: MapTaskSpec | ReduceTaskSpec, host: AttemptHost) {
    this.#step = step;
    this.#spec = spec;
    this.#host = host;
    const { kind: phase, task, attempt } = spec;
    this.#context = new AttemptContext(undefined, {}, { phase, task, attempt });
    this.#sums = this.#context.task;
  }

  async map(spec: MapTaskSpec): Promise<Attempted<MapResult>> {
    try {
      const written =
        spec.partitions === 0 ? await this.#mapToPart(spec) : await this.#shuffle(spec);
      return { kind: "map", end: this.#sums.MAP_INPUT_RECORDS, ...written, ...this.#facts() };
    } catch (error) {
      throw this.#failed(error);
    }
  }

  async #mapToPart(spec: MapTaskSpec) {
    const { job, work } = this.#step;
    const files = new TaskFiles(spec);
    const file = files.open(0, work.location);
    const lines = new PartLines(file.path, job, job.mapKey);
    this.#discards.push(() => lines.part.discard());
    await this.#runMapper(spec, lines);
    const part = lines.finish();
    file.complete(part);
    this.#sums.REDUCE_OUTPUT_RECORDS = part.records;
    this.#sums.REDUCE_OUTPUT_BYTES = part.bytes;
    const written = await files.finish(() => this.#host.progress.showAlive());
    return { output: { path: "", regions: [] }, files: written };
  }

  async #shuffle(spec: MapTaskSpec): Promise<{ output: MapOutput }> {
    const { job } = this.#step;
    const sums = this.#sums;
    const { combiner } = job;
    const first = combiner === undefined ? spec : { ...spec, fileName: `${spec.fileName}.mapped` };
    const mapped = await this.#collect(first, (sink) => this.#runMapper(spec, sink));
    sums.MAP_OUTPUT_RECORDS = mapped.collector.outputRecords;
    sums.MAP_OUTPUT_BYTES = mapped.collector.outputBytes;
    if (combiner === undefined || sums.MAP_OUTPUT_RECORDS === 0) {
      return { output: { ...mapped.output, path: join(spec.directory, spec.fileName) } };
    }
    const lines = new RecordLines(job, job.inputSeparator);
    const feed = async (write: Write): Promise<void> => {
      for (const region of mapped.output.regions.filter(({ records }) => records > 0)) {
        const reader = new RunReader(mapped.output.path, region);
        try {
          for (const block of lines.of(reader)) await write(block);
        } finally {
          reader.close();
        }
      }
    };
    const combined = await this.#collect(spec, (sink) => this.#run("combiner", feed, sink));
    mapped.collector.discard();
    sums.COMBINE_INPUT_RECORDS = lines.records;
    sums.COMBINE_OUTPUT_RECORDS = combined.collector.outputRecords;
    return { output: combined.output };
  }

  /** Sorts the lines that `run` gives. */
  async #collect(spec: MapTaskSpec, run: (sink: LineSink) => Promise<void>) {
    const onSpill = () => this.#host.progress.setSpills(++this.#spills);
    const lines = new ShuffledLines(this.#step.job, spec, onSpill);
    const { collector } = lines;
    this.#discards.push(() => collector.discard());
    await run(lines);
    const output = collector.finish();
    this.#sums.MAP_OUTPUT_MATERIALIZED_BYTES = collector.materializedBytes;
    this.#sums.SPILLED_RECORDS += collector.spilledRecords;
    return { collector, output };
  }

  async #runMapper({ split }: MapTaskSpec, sink: LineSink): Promise<void> {
    const sums = this.#sums;
    const reader = openReader(LINE_BLOCKS, split);
    const feed = async (write: Write): Promise<void> => {
      do {
        while (reader.next()) {
          const lines = reader.value as Buffer;
          sums.MAP_INPUT_RECORDS += countLines(lines);
          sums.MAP_INPUT_BYTES = Math.min(split.sizeBytes, reader.bytesRead);
          this.#showRecords(sums.MAP_INPUT_RECORDS);
          await write(lines);
        }
      } while (await reader.fill());
      sums.MAP_INPUT_BYTES = split.sizeBytes;
    };
    try {
      const run = () => this.#run("mapper", feed, sink);
      await this.#host.progress.follow(() => sums.MAP_INPUT_BYTES, run);
      this.#warnings.push(...(reader.warnings ?? []));
    } finally {
      reader.close();
    }
  }

  async reduce(spec: ReduceTaskSpec): Promise<Attempted<ReduceResult>> {
    const { job } = this.#step;
    const { progress } = this.#host;
    const { regions, memoryBytes, directory, fileName } = spec;
    const sums = this.#sums;
    sums.SHUFFLED_MAPS = regions.length;
    sums.REDUCE_SHUFFLE_BYTES = regions.reduce((sum, region) => sum + region.lengthBytes, 0);
    const memory = new ReduceMemory(memoryBytes);
    const behind = new WriteBehind(spec.outputPath);
    let merged: MergedRuns | undefined;
    try {
      merged = mergeRuns(regions, { memoryBytes, directory, fileName, area: memory.forMerge });
      const { bytesRead, passes, spilledRecords } = merged;
      // Without a reducer, the lines are those of the output already.
      const key = job.reducer ? job.reduceKey : { separator: job.outputSeparator, fields: 1 };
      const output = new PartLines(spec.outputPath, job, key, memory.forPart.memory);
      this.#discards.push(() => output.part.discard());
      const lines = new RecordLines(job, job.reducer ? job.inputSeparator : job.outputSeparator);
      const blocks = lines.ofMerge(merged, memory.forPart);
      if (this.#step.work.partitions === 1) output.part.send = behind.add;
      await progress.follow(bytesRead, () => this.#reduceAll(blocks, lines, output, behind));
      await behind.drain();
      output.part.send = undefined;
      const part = await whileWriting(
        uploadPart(output.finish(), spec, () => progress.showAlive()),
      );
      sums.REDUCE_OUTPUT_RECORDS = part.records;
      sums.REDUCE_OUTPUT_BYTES = part.bytes;
      sums.SPILLED_RECORDS = spilledRecords;
      this.#spills = passes;
      return { kind: "reduce", written: { kind: "part", part }, keys: [], ...this.#facts() };
    } catch (error) {
      await behind.settled();
      throw this.#failed(error);
    } finally {
      merged?.close();
      memory.return();
    }
  }

  async #reduceAll(
    blocks: Iterable<Buffer>,
    lines: RecordLines,
    output: PartLines,
    behind: WriteBehind,
  ): Promise<void> {
    const sums = this.#sums;
    const feed = async (write: (block: Buffer) => unknown): Promise<void> => {
      for (const block of blocks) {
        sums.REDUCE_INPUT_RECORDS = lines.records;
        sums.REDUCE_INPUT_GROUPS = lines.groups;
        this.#showRecords(lines.groups);
        await write(block);
      }
    };
    const ready = () => behind.ready();
    if (this.#step.job.reducer === undefined)
      await feed((block) => {
        output.add(block);
        return ready();
      });
    // Hadoop drops what a reducer without input writes.
    else if (sums.REDUCE_SHUFFLE_BYTES > 0) await this.#run("reducer", feed, output, ready);
  }

  #run(
    role: "mapper" | "combiner" | "reducer",
    feed: (write: Write) => Promise<void>,
    sink: LineSink,
    ready: () => Promise<void> | undefined = () => undefined,
  ): Promise<void> {
    const { job, work } = this.#step;
    const { progress, onResource } = this.#host;
    // A slot first stops the attempt of a thread with resources. So the script's supervisor is
    // waited for, and does not stay as a zombie.
    onResource?.(() => Promise.resolve());
    const spec = this.#spec;
    const { cwd } = this.#step;
    const options = {
      name: `The ${role} (${cut(job[role]!, COMMAND_CHARS_MAX)})`,
      command: runnable(job[role]!, cwd),
      cwd,
      env: scriptEnvironment(job, work, spec),
      path: join(spec.directory, `${spec.fileName}.${role}`),
      job,
      timeoutMs: settingOf(spec.settings, "taskTimeoutMs"),
      sink,
      ready,
      onAlive() {
        progress.showAlive();
        if (progress.isBeyondEnd(1)) throw new EndOfShare(1);
      },
      count: this.#context.count,
      warn: (message: string) => void this.#warnings.push(message),
    };
    return runScript(options, feed);
  }

  /** Shows the progress. No record is blamed for a failure, because a script reads ahead. */
  #showRecords(records: number): void {
    const { progress } = this.#host;
    progress.begin(records - 1);
    progress.skipRecord();
    progress.showAlive();
  }

  #facts() {
    const skips = { bad: [], skipped: 0, lastFailure: undefined };
    const counters = this.#context.counters();
    return { counters, spills: this.#spills, warnings: this.#warnings, ...skips };
  }

  /** Cleans up, and adds the input's name to a script's failure. */
  #failed(error: unknown): unknown {
    for (const discard of this.#discards) discard();
    this.#host.onFailure?.(this.#context.counters());
    const spec = this.#spec;
    const isScript = error instanceof SheafError && /^(USER_CODE|TASK_TIMEOUT)$/.test(error.code);
    if (!isScript || spec.kind !== "map") return error;
    const { file, start, end } = spec.split.segments[0]!;
    const bytes = end - start < file.sizeBytes ? `, bytes ${start} to ${end}` : "";
    return new SheafError(
      error.code,
      `${messageOf(error)}\nThe task's input: ${file.path}${bytes}`,
    );
  }
}

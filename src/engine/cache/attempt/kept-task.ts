/**
 * The result of a task as an entry of the cache, and the way back. An entry has the files that the
 * task has written, its counters, its bad records and its console output. It has no path, and no
 * number of an attempt, so it fits any run.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { localZone } from "../../../base/local-zone.ts";
import { download } from "../../../files/commit/own-object.ts";
import { taskFilePath } from "../../../files/commit/step-runs.ts";
import { openStored } from "../../../files/read/open-source.ts";
import { isRemoteUrl } from "../../../files/stores/remote-stores.ts";
import type { Work } from "../../query/operators/work.ts";
import { TaskFiles } from "../../task/task-files.ts";
import type { MapResult, MapTaskSpec, ReduceResult, ReduceTaskSpec } from "../../task/task-spec.ts";
import { digestOf } from "../digest.ts";
import { changedFile, type Reads } from "../reads.ts";
import type { Entries, Entry } from "../store/entries.ts";
import type { OutsideFile } from "../store/place.ts";

export type KeyedSpec = MapTaskSpec | ReduceTaskSpec;
export type TaskResult = MapResult | ReduceResult;

/** The files of its entry are the map output or what a reduce has written, then `result.files`. */
export interface KeptTask {
  readonly result: TaskResult;
  /** See `layoutOf`. */
  readonly layout: string;
  /** A record may be bad only because it does not fit this memory. */
  readonly memoryBytes: number;
  /** The key has the planner's time zone, and a worker may have another. */
  readonly zone: string;
  /** If they are volatile, the entry has no files, and only tells why. */
  readonly reads: Reads;
  /** For a reduce, the digest of its regions. Its key does not cover what the maps have read. */
  readonly input: string;
}

/** What the bytes of a map output depend on, and its records do not. */
export function layoutOf(spec: KeyedSpec): string {
  if (spec.kind === "reduce" || spec.partitions === 0) return "";
  const boundaries = spec.boundaries?.map((key) => Buffer.from(key).toString("base64"));
  // The records of a dataset name their map task.
  return digestOf(spec.partitions, boundaries, spec.work === undefined ? 0 : spec.task);
}

/** Whether this attempt could have had that result. */
export function fits(
  { result, memoryBytes, zone, reads }: KeptTask,
  spec: Pick<KeyedSpec, "skipsLeft" | "memoryBytes">,
): boolean {
  if (zone !== localZone()) return false;
  if (reads.volatile !== undefined || changedFile(reads.files) !== undefined) return false;
  if (result.skipped === 0) return true;
  return result.skipped <= spec.skipsLeft && memoryBytes === spec.memoryBytes;
}

/** The files that an attempt has written. Those of `result.files` may be in a remote store. */
export function filesOf(result: TaskResult, spec: KeyedSpec): (OutsideFile & { crc32?: string })[] {
  const others = (result.files ?? []).map(({ output, name, bytes, crc32 }) => {
    const path = taskFilePath(locationOf(spec, output), name);
    return { path, bytes, crc32, mayLink: crc32 === "" };
  });
  return [ownFileOf(result, spec), ...others];
}

function ownFileOf(result: TaskResult, spec: KeyedSpec): OutsideFile & { crc32?: string } {
  if (result.kind === "map") {
    const bytes = result.output.regions.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
    return { path: result.output.path, bytes, mayLink: true };
  }
  const { written } = result;
  const path = spec.kind === "reduce" ? spec.outputPath : "";
  if (written?.kind === "part") return { ...written.part, path, mayLink: false };
  return { path, bytes: written?.run.lengthBytes ?? 0, mayLink: true };
}

function locationOf({ work }: KeyedSpec, output: number): string {
  return (JSON.parse(work!) as Work).outputs[output]!.location;
}

/** Throws if the entry cannot be written. */
export async function keepTask(
  entries: Entries,
  key: string,
  spec: KeyedSpec,
  { result, reads, input }: Pick<KeptTask, "result" | "reads" | "input">,
): Promise<void> {
  const files = reads.volatile !== undefined ? [] : filesOf(result, spec);
  const copies: string[] = [];
  try {
    for (const [index, file] of files.entries()) {
      if (file.bytes === 0 || !isRemoteUrl(file.path)) continue;
      const path = join(spec.directory, `${spec.fileName}.kept-${index}`);
      copies.push(path);
      await download({ path: file.path, offset: 0, lengthBytes: file.bytes }, path, openStored);
      files[index] = { ...file, path };
    }
    const [{ memoryBytes }, zone] = [spec, localZone()];
    const kept: KeptTask = { result, layout: layoutOf(spec), memoryBytes, zone, reads, input };
    await entries.write(key, kept, files);
  } finally {
    for (const path of copies) rmSync(path, { force: true });
  }
}

/**
 * Puts the files of an entry where this attempt would have written them. A map output goes to
 * `mapOutput`; without that, it is left out. Undefined if a file is missing or damaged.
 */
export async function restoreTask(
  entries: Pick<Entries, "restore">,
  { key, value, files: [own, ...others] }: Entry<KeptTask>,
  spec: KeyedSpec,
  { mapOutput, onAlive }: { readonly mapOutput?: string; readonly onAlive: () => void },
): Promise<TaskResult | undefined> {
  const result = relabelled(value.result, spec, mapOutput ?? "");
  const { path, bytes, mayLink } = ownFileOf(result, spec);
  const isWanted = result.kind === "map" ? bytes > 0 && path !== "" : result.written !== undefined;
  if (isWanted && !(await entries.restore(key, own!, path, mayLink))) return undefined;
  if (result.files === undefined) return result;
  const files = new TaskFiles(spec);
  for (const [index, { output, name: _name, ...facts }] of result.files.entries()) {
    const file = files.open(output, locationOf(spec, output));
    if (!(await entries.restore(key, others[index]!, file.path, facts.crc32 === ""))) {
      files.discard();
      // The attempt must not write through a link into the cache.
      if (isWanted) rmSync(path, { force: true });
      return undefined;
    }
    file.complete(facts);
  }
  return { ...result, files: await files.finish(onAlive) };
}

function relabelled(result: TaskResult, spec: KeyedSpec, mapOutput: string): TaskResult {
  const counter = result.kind === "map" ? "CACHED_MAP_TASKS" : "CACHED_REDUCE_TASKS";
  const task = { ...result.counters.task, CACHED_CALLS: 0, [counter]: 1 };
  const common = {
    counters: { ...result.counters, task },
    bad: result.bad.map((record) => ({ ...record, task: spec.task })),
    spills: 0,
  };
  if (result.kind === "map")
    return { ...result, ...common, output: { ...result.output, path: mapOutput } };
  const { written } = result;
  if (written?.kind !== "step" || spec.kind !== "reduce") return { ...result, ...common };
  const run = { ...written.run, path: spec.outputPath };
  return { ...result, ...common, written: { kind: "step", run } };
}

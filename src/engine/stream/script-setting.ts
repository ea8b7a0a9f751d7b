/** What a script finds when it starts: its program, and Hadoop's variables. */

import { accessSync, closeSync, constants, openSync, readSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { MapTaskSpec, ReduceTaskSpec } from "../task/task-spec.ts";
import type { StreamJob, StreamWork } from "./stream-job.ts";

type Spec = MapTaskSpec | ReduceTaskSpec;

/** The names of Hadoop 1, which many scripts read, by today's names. */
export const OLD_NAMES: Readonly<Record<string, string>> = {
  "mapreduce.job.id": "mapred.job.id",
  "mapreduce.job.name": "mapred.job.name",
  "mapreduce.job.maps": "mapred.map.tasks",
  "mapreduce.job.reduces": "mapred.reduce.tasks",
  "mapreduce.task.id": "mapred.tip.id",
  "mapreduce.task.attempt.id": "mapred.task.id",
  "mapreduce.task.ismap": "mapred.task.is.map",
  "mapreduce.task.partition": "mapred.task.partition",
  "mapreduce.map.input.file": "map.input.file",
  "mapreduce.map.input.start": "map.input.start",
  "mapreduce.map.input.length": "map.input.length",
};

/** The variables of a task's scripts. A property's name has `_` for all but letters and digits. */
export function scriptEnvironment(job: StreamJob, work: StreamWork, spec: Spec): NodeJS.ProcessEnv {
  const isMap = spec.kind === "map";
  // Scripts split these ids at "_".
  const run = `${spec.run.replace(/\W|_/g, "")}_0001`;
  const task = `${run}_${isMap ? "m" : "r"}_${String(spec.task).padStart(6, "0")}`;
  const segment = isMap ? spec.split.segments[0] : undefined;
  const properties = {
    ...job.properties,
    "mapreduce.job.id": `job_${run}`,
    "mapreduce.job.maps": work.maps,
    "mapreduce.job.reduces": work.partitions,
    "mapreduce.task.id": `task_${task}`,
    "mapreduce.task.attempt.id": `attempt_${task}_${spec.attempt}`,
    "mapreduce.task.ismap": isMap,
    "mapreduce.task.partition": spec.task,
    ...(segment && {
      "mapreduce.map.input.file": urlOf(segment.file.path),
      "mapreduce.map.input.start": segment.start,
      "mapreduce.map.input.length": segment.end - segment.start,
    }),
  };
  const variables = Object.entries(properties).flatMap(([name, value]) => {
    const names = Object.hasOwn(OLD_NAMES, name) ? [name, OLD_NAMES[name]!] : [name];
    return names.map((each) => [each.replace(/[^A-Za-z0-9]/g, "_"), String(value)]);
  });
  return { ...process.env, ...Object.fromEntries(variables) };
}

function urlOf(path: string): string {
  return isRemoteUrl(path) || path.startsWith("file:") ? path : `file:${path}`;
}

/**
 * As in Hadoop, a command may begin with the name of a script in its folder, without `./` and
 * without the permission to execute it. The file is the user's, so its mode stays as it is.
 */
export function runnable(command: string, folder: string): string {
  const [, name, rest] = /^\s*([\w./+-]+)((?:\s.*)?)$/s.exec(command) ?? [];
  if (name === undefined) return command;
  const path = resolve(folder, name);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return command;
  const relative = name.includes("/") ? name : `./${name}`;
  if (isExecutable(path)) return `${relative}${rest}`;
  const [, program, argument] = /^#![ \t]*(\S+)[ \t]*(.*)/.exec(headOf(path)) ?? [];
  // A file of data may have the name of a program.
  if (program === undefined) return command;
  const words = argument ? [program, argument.trimEnd()] : [program];
  return `${words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ")} ${relative}${rest}`;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function headOf(path: string): string {
  const [file, head] = [openSync(path, "r"), Buffer.alloc(256)];
  try {
    return head.toString("utf8", 0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}

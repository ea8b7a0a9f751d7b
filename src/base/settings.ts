/**
 * The table of the settings of a run. The flags of `sheaf run`, the checks of `run()`'s options and
 * of messages, what masters, workers and Spark get, and what a replay keeps all follow from it.
 *
 * To add a setting, add a row here and its docstring to `RunOptions`. Read it with `settingOf`: in
 * an attempt from `spec.settings`, and while a job is planned from its options.
 */

import * as limits from "./limits.ts";
import { sizeInWords } from "./wording/size.ts";

/** The values of a setting. Sizes are in bytes, and durations in milliseconds. */
type Values =
  | { readonly kind: "count" | "size" | "duration"; readonly min: number; readonly max: number }
  /** A share is from 0 to 1. A percentage is a share above 0, which a flag may give as `5%`. */
  | { readonly kind: "share" | "percentage"; readonly of: string }
  | { readonly kind: "switch" };

/** Where a setting goes if the job runs on a cluster. */
type Travel =
  /** To the masters and to every attempt. A peer whose version does not know it ignores it. */
  | ((Values | { readonly kind: "folder" }) & {
      readonly travels: true;
      readonly storedAs?: string;
    })
  /** Nowhere. `notOnCluster` says what to do instead. */
  | ((Values | { readonly kind: "folder" }) & { readonly notOnCluster: string })
  /** It is a part of the job or of the call, which has code of its own. */
  | {
      readonly kind: "inputs" | "output" | "params" | "variables" | "files";
    }
  | { readonly kind: "signal" | "function" | "text" };

/** A row of the table. */
export type Setting = Travel & {
  readonly default?: number | boolean;
  /** In commander's notation. */
  readonly flag?: string;
  /** `{default}` stands for the default. */
  readonly help?: string;
  /** Set if `run()` does not take it, but only `sheaf run`, or only `sheaf run --masters`. */
  readonly only?: "command" | "cluster";
  /** Set if Spark refuses it: what to do instead. */
  readonly notOnSpark?: string;
};

const ANY = Number.MAX_SAFE_INTEGER;

const TABLE = {
  inputs: {
    kind: "inputs",
    flag: "--input <NAME=PATH>",
    help: "read PATH as the dataset's input NAME; repeatable, also for one name",
  },
  output: {
    kind: "output",
    flag: "-o, --output <DIR>",
    help:
      "the folder for the result, s3://BUCKET/PREFIX or hdfs:///PATH; it must be empty or missing. " +
      "For datasets, tables and documents, a name such as report.csv is one file; - is standard " +
      "output",
  },
  partitions: {
    kind: "count",
    min: 1,
    max: limits.PARTITIONS_MAX,
    flag: "-R, --partitions <N>",
    help: "number of reduce tasks and of output parts (default: by the size of the input; up to 32, for datasets up to 1,024)",
    travels: true,
  },
  slots: {
    kind: "count",
    min: 1,
    max: limits.SLOTS_MAX,
    flag: "--slots <N>",
    help: "number of tasks that run at once (default: the number of cores, as far as the memory allows)",
    notOnCluster: "Each worker says how many slots it has: sheaf worker --slots N.",
    notOnSpark: "Spark decides how many tasks run at once: -- --num-executors N",
  },
  memoryBytes: {
    kind: "size",
    min: limits.SLOT_MEMORY_BYTES_MIN,
    max: limits.SLOT_MEMORY_BYTES_MAX,
    default: limits.SLOT_MEMORY_BYTES_DEFAULT,
    flag: "--memory <SIZE>",
    help: "memory for each slot (default: {default}, or less in a small container)",
    travels: true,
  },
  splitBytes: {
    kind: "size",
    min: limits.SPLIT_BYTES_MIN,
    max: ANY,
    flag: "--split-size <SIZE>",
    help:
      `input of one map task (default: ${sizeInWords(limits.SPLIT_BYTES_DEFAULT)}; less if the job ` +
      "sorts its records: at most half of --memory; more on one machine if it combines numbers)",
    travels: true,
  },
  mapTasks: {
    kind: "count",
    min: 1,
    max: limits.SPLITS_MAX,
    flag: "--map-tasks <N>",
    help: "split the input into at least N map tasks; useful for a few slow records",
    travels: true,
  },
  params: {
    kind: "params",
    flag: "--param <NAME=VALUE>",
    help: "set a param of the job; repeatable",
  },
  files: {
    kind: "files",
    flag: "--file <PATH[#NAME]>",
    help:
      "send a file or a folder with the job, which opens it by its relative path or by NAME; " +
      "repeatable",
  },
  environment: {
    kind: "variables",
    flag: "--env <NAME[=VALUE]>",
    help: "set a variable in the job's process.env; without =VALUE, to its value here",
    only: "command",
  },
  optimize: {
    kind: "switch",
    default: true,
    flag: "--no-optimize",
    help: "run a dataset's filters and joins where they are written, and skip no data for them",
    travels: true,
  },
  skipBadRecords: {
    kind: "count",
    min: 0,
    max: ANY,
    default: 0,
    flag: "--skip-bad-records <N>",
    help:
      "skip up to N records that fail twice, or files that cannot be read, and name them in " +
      "_bad/ (default: {default})",
    travels: true,
  },
  overwrite: {
    kind: "switch",
    flag: "--overwrite",
    help: "replace the contents of the output folder when the job succeeds",
    travels: true,
  },
  oneFile: {
    kind: "switch",
    flag: "--one-file",
    help: "concatenate the parts into one file, for any format",
    travels: true,
  },
  partEndings: {
    kind: "switch",
    flag: "--part-endings",
    help:
      "name the parts by their format, and keep the manifest beside the folder, so that DuckDB, " +
      "polars, pyarrow and Spark open it by its path; datasets always do",
    travels: true,
  },
  inline: {
    kind: "switch",
    flag: "--inline",
    help: "run all tasks in this process, one after the other; for a debugger",
    notOnCluster: "To debug the job, run it on this machine: leave out --masters.",
    notOnSpark: "To debug the job, run it on this machine: leave out --on.",
  },
  taskTimeoutMs: {
    kind: "duration",
    min: limits.TASK_TIMEOUT_MS_MIN,
    max: limits.TASK_TIMEOUT_MS_MAX,
    default: limits.TASK_TIMEOUT_MS_DEFAULT,
    flag: "--task-timeout <TIME>",
    help: "end an attempt that makes no progress (default: {default})",
    travels: true,
  },
  maxAttempts: {
    kind: "count",
    min: 1,
    max: limits.ATTEMPTS_MAX_LIMIT,
    default: limits.ATTEMPTS_MAX_DEFAULT,
    flag: "--max-attempts <N>",
    help: "the maximum number of attempts for each task (default: {default})",
    travels: true,
    // Its name in gRPC and in the masters' logs.
    storedAs: "attemptsMax",
  },
  audit: {
    kind: "percentage",
    of: "tasks",
    flag: "--audit <SHARE>",
    help: "run some of the tasks twice, such as 5%, and warn if their results differ",
    notOnCluster: "Run the job here, on a part of its input: leave out --masters.",
    notOnSpark: "Run the job here, on a part of its input: leave out --on.",
  },
  cache: {
    kind: "folder",
    flag: "--cache <DIR>",
    help:
      "keep the results of tasks in this folder, s3://BUCKET/PREFIX or hdfs:///PATH, and reuse " +
      "those that are still valid",
    travels: true,
  },
  cacheBytes: {
    kind: "size",
    min: limits.MIB,
    max: ANY,
    default: limits.CACHE_BYTES_DEFAULT,
    flag: "--cache-size <SIZE>",
    help: "the size limit of --cache; the least recently used results are evicted (default: {default})",
    travels: true,
  },
  recompute: {
    kind: "switch",
    flag: "--recompute",
    help: "recompute everything, and replace the results in --cache",
    travels: true,
  },
  workDirectory: {
    kind: "folder",
    flag: "--work-dir <DIR>",
    help: "where intermediate data goes (default: the system's temporary folder)",
    notOnCluster: "Each worker has a folder of its own: sheaf worker --work-dir DIR.",
  },
  signal: { kind: "signal" },
  onEvent: { kind: "function" },
  cwd: { kind: "text" },
  priority: {
    kind: "count",
    min: -limits.PRIORITY_MAX,
    max: limits.PRIORITY_MAX,
    default: 0,
    flag: "--priority <N>",
    help: "jobs with a higher priority run first, -100 to 100 (default: {default})",
    travels: true,
    only: "cluster",
  },
  slowStart: {
    kind: "share",
    of: "map tasks",
    default: 0.05,
    flag: "--slowstart <SHARE>",
    help: "share of map tasks that complete before reduce tasks start, 0 to 1",
    travels: true,
    only: "cluster",
  },
  backups: {
    kind: "switch",
    default: true,
    flag: "--no-backups",
    help: "never run a second attempt beside a slow one; for jobs with side effects",
    travels: true,
    only: "cluster",
    notOnSpark: "Spark runs backups only with spark.speculation=true.",
  },
} as const satisfies Record<string, Setting>;

type Table = typeof TABLE;
type ValueOf<Name extends keyof Table> = Table[Name]["kind"] extends "switch"
  ? boolean
  : Table[Name]["kind"] extends "folder"
    ? string
    : number;

/** The names of the rows that have these properties. */
export type NameWith<Has> = {
  [Name in keyof Table]: Table[Name] extends Has ? Name : never;
}[keyof Table];

type Travelling = NameWith<{ travels: true }>;
type StoredName<Name extends Travelling> = Table[Name] extends { storedAs: infer As extends string }
  ? As
  : Name;

/** The values of the settings that travel. Any may be missing. */
export type Settings = { readonly [Name in Travelling]?: ValueOf<Name> | undefined };

/** The same values, by the names that they have in gRPC and in the masters' logs. */
export type StoredSettings = {
  readonly [Name in Travelling as StoredName<Name>]?: ValueOf<Name> | undefined;
};

export type NamedSetting = Setting & { readonly name: keyof Table };

/** All rows. */
export const SETTINGS = Object.entries(TABLE).map(([name, row]) => ({
  name,
  ...row,
})) as readonly NamedSetting[];

/** The rows of the options of `run()`. */
export const OPTIONS = SETTINGS.filter(({ only }) => only === undefined);

/** The rows of the settings that travel. */
export const TRAVELLING = SETTINGS.filter((row) => "travels" in row).map((row) => ({
  ...row,
  storedAs: row.storedAs ?? row.name,
}));

/** The value of a setting, or else its default. Data of earlier versions has no settings. */
export function settingOf<Name extends Travelling & NameWith<{ default: unknown }>>(
  settings: Settings | undefined,
  name: Name,
): ValueOf<Name> {
  return (settings?.[name] ?? TABLE[name].default) as ValueOf<Name>;
}

type Naming = "name" | "storedAs";

function picked(values: Readonly<Record<string, unknown>>, from: Naming, to: Naming) {
  const given = TRAVELLING.filter((row) => values[row[from]] !== undefined);
  return Object.fromEntries(given.map((row) => [row[to], values[row[from]]]));
}

/** Those of the options that travel. */
export const settingsIn = (options: Settings): Settings => picked(options, "name", "name");

export const toStored = (options: Settings): StoredSettings => picked(options, "name", "storedAs");

export const fromStored = (spec: StoredSettings): Settings => picked(spec, "storedAs", "name");

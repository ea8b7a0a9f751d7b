/**
 * Reads the flags of `sheaf run`. They are checked before the engine or the job is loaded, and an
 * error names the flag and its valid values.
 */

import { usage } from "../../base/error.ts";
import * as limits from "../../base/limits.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { readCount, readDuration, readSize } from "./flag-values.ts";

/** The unparsed flags: a string for each value, and a boolean for each switch. */
export interface RunFlags {
  readonly output?: string;
  readonly oneFile?: boolean;
  readonly partitions?: string;
  readonly slots?: string;
  readonly memory?: string;
  readonly splitSize?: string;
  readonly mapTasks?: string;
  readonly param?: readonly string[];
  readonly env?: readonly string[];
  readonly skipBadRecords?: string;
  readonly taskTimeout?: string;
  readonly maxAttempts?: string;
  readonly audit?: string;
  readonly workDir?: string;
  readonly overwrite?: boolean;
  readonly inline?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly show?: string;
  readonly ui?: boolean;
  readonly report?: string;
  /** Leaves records, keys and console output out of the history and the report. */
  readonly noRecords?: boolean;
  readonly on?: string;
  readonly sparkLog?: string;
  readonly masters?: string;
  readonly certs?: string;
  readonly tokenFile?: string;
  readonly wait?: string;
  readonly priority?: string;
  readonly slowstart?: string;
  readonly noBackups?: boolean;
  readonly detach?: boolean;
}

/** The flags as commander returns them: some have two spellings. */
export type TypedRunFlags = Omit<RunFlags, "noBackups" | "noRecords"> & {
  readonly reducers?: string;
  readonly slowStart?: string;
  /** Commander's name for `--no-backups`: false if that was given. */
  readonly backups: boolean;
  /** Commander's name for `--no-records`: false if that was given. */
  readonly records: boolean;
};

/** Replaces the second spelling of a flag by its usual name. */
export function toRunFlags(typed: TypedRunFlags): RunFlags {
  const { reducers, slowStart, backups, records, ...flags } = typed;
  return {
    ...flags,
    ...(reducers !== undefined && { partitions: reducers }),
    ...(slowStart !== undefined && { slowstart: slowStart }),
    ...(!backups && { noBackups: true }),
    ...(!records && { noRecords: true }),
  };
}

/** The arguments for the engine's `run`. */
export interface RunCall {
  readonly job: string;
  readonly options: RunOptions;
}

export const RUN_USAGE = "sheaf run JOB INPUT... -o DIR [options]";

/** Checks all arguments of `sheaf run`. Throws `USAGE`. */
export function readRunCall(
  job: string | undefined,
  inputs: readonly string[],
  flags: RunFlags,
): RunCall {
  if (job === undefined || job === "") throw usage(`No job was given. Usage: ${RUN_USAGE}`);
  // A job with a source() needs no inputs; whether it has one is known when it is loaded.
  if (inputs.length === 0 && flags.output === undefined)
    throw usage(`No input was given for ${job}. Usage: ${RUN_USAGE}`);
  if (inputs.filter((input) => input === "-").length > 1) {
    throw usage('"-" was given twice, and standard input can be read only once.');
  }
  if (flags.output === "-" && flags.json === true) {
    throw usage("--json prints events on standard output, where -o - writes the result.");
  }
  const options: RunOptions = {
    inputs,
    output: flags.output === "-" ? "-" : readFolder("-o (--output)", flags.output),
    ...given("oneFile", flags.oneFile),
    ...given(
      "partitions",
      readCount("-R (--partitions)", flags.partitions, 1, limits.PARTITIONS_MAX),
    ),
    ...given("slots", readCount("--slots", flags.slots, 1, limits.SLOTS_MAX)),
    ...given(
      "memoryBytes",
      readSize(
        "--memory",
        flags.memory,
        limits.SLOT_MEMORY_BYTES_MIN,
        limits.SLOT_MEMORY_BYTES_MAX,
      ),
    ),
    ...given("splitBytes", readSize("--split-size", flags.splitSize, limits.SPLIT_BYTES_MIN)),
    ...given("mapTasks", readCount("--map-tasks", flags.mapTasks, 1, limits.SPLITS_MAX)),
    ...given("params", readParams(flags.param)),
    ...given(
      "skipBadRecords",
      readCount("--skip-bad-records", flags.skipBadRecords, 0, Number.MAX_SAFE_INTEGER),
    ),
    ...given(
      "taskTimeoutMs",
      readDuration(
        "--task-timeout",
        flags.taskTimeout,
        limits.TASK_TIMEOUT_MS_MIN,
        limits.TASK_TIMEOUT_MS_MAX,
      ),
    ),
    ...given(
      "maxAttempts",
      readCount("--max-attempts", flags.maxAttempts, 1, limits.ATTEMPTS_MAX_LIMIT),
    ),
    ...given("audit", readAudit(flags.audit)),
    ...given(
      "workDirectory",
      flags.workDir === undefined ? undefined : readFolder("--work-dir", flags.workDir),
    ),
    ...given("overwrite", flags.overwrite),
    ...given("inline", flags.inline),
  };
  return { job, options };
}

/** `5%`, or `0.05`. */
function readAudit(words: string | undefined): number | undefined {
  if (words === undefined) return undefined;
  const [, digits, percent] = /^(\d+(?:\.\d*)?|\.\d+)(%?)$/.exec(words) ?? [];
  const share = Number(digits) / (percent === "%" ? 100 : 1);
  if (share > 0 && share <= 1) return share;
  throw usage(`--audit takes a share of the tasks, such as 5% or 0.05, not "${words}".`);
}

/** Masters and workers check names by the same rule. */
const VARIABLE = /^[A-Za-z_][A-Za-z0-9_]{0,255}$/;

/** Reads `--env NAME=VALUE`, or `--env NAME`, which copies the local value. Throws `USAGE`. */
export function readEnvironment(
  words: readonly string[] = [],
  variablesHere: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const variables = new Map<string, string>();
  for (const word of words) {
    const [name = ""] = word.split("=", 1);
    if (!VARIABLE.test(name)) {
      throw usage(`--env takes NAME=VALUE or NAME, of letters, digits and "_", not "${word}".`);
    }
    if (variables.has(name)) throw usage(`--env ${name} was given twice; give it once.`);
    const here = Object.hasOwn(variablesHere, name) ? variablesHere[name] : undefined;
    const value = word === name ? here : word.slice(name.length + 1);
    if (value === undefined)
      throw usage(
        `--env ${name}: this variable is not set here. Set it, or write --env ${name}=VALUE.`,
      );
    if (value.length > limits.ENVIRONMENT_VALUE_CHARS_MAX) {
      throw usage(
        `--env ${name} has more than ${limits.ENVIRONMENT_VALUE_CHARS_MAX} characters: use a file instead.`,
      );
    }
    variables.set(name, value);
  }
  if (variables.size > limits.ENVIRONMENT_VARIABLES_MAX) {
    throw usage(`--env was given more than ${limits.ENVIRONMENT_VARIABLES_MAX} times.`);
  }
  return Object.fromEntries(variables);
}

/** Flags that only a run on a cluster takes. */
const CLUSTER_FLAGS = [
  ["certs", "--certs"],
  ["tokenFile", "--token-file"],
  ["wait", "--wait"],
  ["priority", "--priority"],
  ["slowstart", "--slowstart"],
  ["noBackups", "--no-backups"],
  ["detach", "--detach"],
] as const satisfies readonly (readonly [keyof RunFlags, string])[];

/** Throws `USAGE` if a run on this machine has flags for a cluster. */
export function refuseClusterFlags(flags: RunFlags): void {
  const given = CLUSTER_FLAGS.find(([name]) => flags[name] !== undefined);
  if (given === undefined) return;
  throw usage(`${given[1]} works only on a cluster: add --masters HOST:PORT,...`);
}

/** `{ name: value }`, or an empty object if there is no value. */
function given<Name extends keyof RunOptions>(
  name: Name,
  value: RunOptions[Name] | undefined,
): Partial<RunOptions> {
  return value === undefined ? {} : ({ [name]: value } as Partial<RunOptions>);
}

function readFolder(flag: string, words: string | undefined): string {
  if (words === undefined)
    throw usage(`No output folder was given: add -o DIR. Usage: ${RUN_USAGE}`);
  if (words === "") throw usage(`${flag} takes a folder, not an empty name.`);
  // In `-o --overwrite` the folder was forgotten.
  if (words.startsWith("-")) {
    throw usage(`${flag} takes a folder, not "${words}". If it is one, write "./${words}".`);
  }
  return words;
}

function readParams(words: readonly string[] | undefined): Record<string, string> | undefined {
  if (words === undefined) return undefined;
  const params = new Map<string, string>();
  for (const word of words) {
    const equals = word.indexOf("=");
    if (equals < 1) throw usage(`--param takes NAME=VALUE, not "${word}".`);
    const name = word.slice(0, equals);
    if (params.has(name)) throw usage(`--param ${name} was given twice; give it once.`);
    params.set(name, word.slice(equals + 1));
  }
  return Object.fromEntries(params);
}

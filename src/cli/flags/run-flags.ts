/**
 * Reads the flags of `sheaf run`. They are checked before the engine or the job is loaded, and an
 * error names the flag and its valid values.
 */

import { usage } from "../../base/error.ts";
import * as limits from "../../base/limits.ts";
import type { JobModule } from "../../engine/bundle/module-text.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { readCount, readDuration, readSize } from "./flag-values.ts";
import { givenSettings, type SettingFlag } from "./setting-flags.ts";

/**
 * The unparsed flags: a string for each value, and a boolean for each switch. The flags of the
 * other settings are in the same object, and `givenSettings` finds them.
 */
export interface RunFlags {
  readonly input?: readonly string[];
  readonly output?: string;
  readonly env?: readonly string[];
  readonly inline?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly show?: string;
  readonly analyze?: boolean;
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
  readonly detach?: boolean;
}

/** The flags as commander returns them: some have two spellings. */
export type TypedRunFlags = Omit<RunFlags, "noRecords"> & {
  readonly reducers?: string;
  readonly slowStart?: string;
  /** Commander's name for `--no-records`: false if that was given. */
  readonly records: boolean;
};

/** Replaces the second spelling of a flag by its usual name. */
export function toRunFlags(typed: TypedRunFlags): RunFlags {
  const { reducers, slowStart, records, ...flags } = typed;
  return {
    ...flags,
    ...(reducers !== undefined && { partitions: reducers }),
    ...(slowStart !== undefined && { slowstart: slowStart }),
    ...(!records && { noRecords: true }),
  };
}

/** The arguments for the engine's `run`. */
export interface RunCall {
  readonly job: JobModule;
  readonly options: RunOptions;
}

export const RUN_USAGE = "sheaf run JOB INPUT... -o DIR [options]";

/** Checks all arguments of `sheaf run`. Throws `USAGE`. */
export function readRunCall(
  job: JobModule | undefined,
  inputs: readonly string[],
  flags: RunFlags,
): RunCall {
  if (job === undefined || job === "") throw usage(`No job was given. Usage: ${RUN_USAGE}`);
  // A job with a source() needs no inputs; whether it has one is known when it is loaded.
  const named = readNamedInputs(flags.input ?? []);
  if ([...inputs, ...named.flatMap(Object.values)].filter((input) => input === "-").length > 1) {
    throw usage('"-" was given twice, and standard input can be read only once.');
  }
  if (flags.output === "-" && flags.json === true) {
    throw usage("--json prints events on standard output, where -o - writes the result.");
  }
  if (flags.output === undefined) throw noOutputError();
  const given = givenSettings(flags).filter(
    ({ kind, only }) => only !== "command" && kind !== "inputs",
  );
  const values = Object.fromEntries(given.map((row) => [row.name, readValue(row, row.words)]));
  return { job, options: { ...values, inputs: [...inputs, ...named], output: flags.output } };
}

export function noOutputError(): Error {
  return usage(`No output folder was given: add -o DIR. Usage: ${RUN_USAGE}`);
}

/** Reads the words of `--input NAME=PATH`. */
export function readNamedInputs(words: readonly string[]): Record<string, string>[] {
  return words.map((word) => {
    const [, name, path] = /^([^=/\\]+)=(.+)$/s.exec(word) ?? [];
    if (name !== undefined && path !== undefined) return { [name]: path };
    throw usage(
      `--input takes NAME=PATH, such as orders=orders.csv, not "${word}". An input without a name ` +
        "needs no flag: sheaf run JOB INPUT... -o DIR",
    );
  });
}

function readValue(row: SettingFlag, words: readonly string[]): unknown {
  const { short, long, negate } = row.option;
  const flag = short === undefined ? long! : `${short} (${long})`;
  const [word = ""] = words;
  switch (row.kind) {
    case "count":
      return readCount(flag, word, row.min, row.max);
    case "size":
      return readSize(flag, word, row.min, row.max);
    case "duration":
      return readDuration(flag, word, row.min, row.max);
    case "share": {
      const share = word.endsWith("%") ? Number.NaN : shareOf(word);
      if (share <= 1) return share;
      throw usage(
        `${flag} takes a share of the ${row.of} from 0 to 1, such as 0.8, not "${word}".`,
      );
    }
    case "percentage": {
      const share = shareOf(word);
      if (share > 0 && share <= 1) return share;
      throw usage(`${flag} takes a share of the ${row.of}, such as 5% or 0.05, not "${word}".`);
    }
    case "switch":
      return !negate;
    case "files":
      return words;
    case "params":
      return readParams(words);
    default:
      return row.kind === "output" && word === "-" ? word : readFolder(flag, word);
  }
}

/** Reads `5%` or `0.05`; NaN for other words. */
function shareOf(word: string): number {
  const [, digits, percent] = /^(\d+(?:\.\d*)?|\.\d+)(%?)$/.exec(word) ?? [];
  return Number(digits) / (percent === "%" ? 100 : 1);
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

/** Throws `USAGE` if a run on this machine has flags for a cluster. */
export function refuseClusterFlags(flags: RunFlags): void {
  const flag = [
    flags.certs !== undefined && "--certs",
    flags.tokenFile !== undefined && "--token-file",
    flags.wait !== undefined && "--wait",
    givenSettings(flags).find(({ only }) => only === "cluster")?.option.long,
    flags.detach !== undefined && "--detach",
  ].find(Boolean);
  if (flag) throw usage(`${flag} works only on a cluster: add --masters HOST:PORT,...`);
}

function readFolder(flag: string, words: string): string {
  if (words === "") throw usage(`${flag} takes a folder, not an empty name.`);
  // In `-o --overwrite` the folder was forgotten.
  if (words.startsWith("-")) {
    throw usage(`${flag} takes a folder, not "${words}". If it is one, write "./${words}".`);
  }
  return words;
}

function readParams(words: readonly string[]): Record<string, string> {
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

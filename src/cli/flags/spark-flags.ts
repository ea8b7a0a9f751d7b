/**
 * Reads the arguments that only `sheaf run --on spark` has: those after `--`, which are passed to
 * spark-submit.
 */

import { existsSync } from "node:fs";
import { usage } from "../../base/error.ts";
import { type RunFlags, refuseClusterFlags } from "./run-flags.ts";
import { givenSettings } from "./setting-flags.ts";

/** Flags that need the client on this machine. */
const CLIENT_MODE_FLAGS = [
  ["ui", "--ui"],
  ["report", "--report"],
  ["analyze", "--analyze"],
  ["show", "--show"],
  ["json", "--json"],
] as const satisfies readonly (readonly [keyof RunFlags, string])[];

/** The arguments of `sheaf run --on spark`. */
export interface SparkCall {
  readonly inputs: readonly string[];
  /** The arguments for spark-submit. */
  readonly submit: readonly string[];
  /** Whether Spark's driver, and with it Sheaf's client, runs on the cluster. */
  readonly isClusterMode: boolean;
}

/**
 * `operands` are the arguments after the job that are not flags, and `words` are all arguments.
 * Returns undefined for a call without `--on`. Throws `USAGE`.
 */
export function readSparkCall(
  operands: readonly string[],
  flags: RunFlags,
  words: readonly string[],
): SparkCall | undefined {
  if (flags.on === undefined) {
    if (flags.sparkLog !== undefined) throw usage("--spark-log works only with --on spark.");
    if (operands.includes("--master") && !existsSync("--master")) {
      throw usage('Arguments after "--" are for Spark. Add --on spark before them.');
    }
    return undefined;
  }
  if (flags.on !== "spark") throw usage(`--on takes "spark", not "${flags.on}".`);
  if (process.platform === "win32") throw usage(NOT_ON_WINDOWS);
  if (flags.masters !== undefined) {
    throw notOnSpark("--masters", "For Spark's master, write: -- --master URL");
  }
  for (const { option, notOnSpark: advice } of givenSettings(flags)) {
    if (advice !== undefined) throw notOnSpark(option.long!, advice);
  }
  if (flags.detach !== undefined) {
    throw notOnSpark("--detach", "To let Spark run the whole job, write: -- --deploy-mode cluster");
  }
  refuseClusterFlags(flags);
  const submit = words.includes("--") ? words.slice(words.indexOf("--") + 1) : [];
  const inputs = operands.slice(0, operands.length - submit.length);
  const own = submit.find((word) => /^(-o|--output)$/.test(word));
  if (submit.length > operands.length || own !== undefined) {
    throw usage(
      'All arguments after "--" go to spark-submit. Name the job, INPUT and -o before it.',
    );
  }
  const mode =
    sparkOption(submit, "--deploy-mode") ?? sparkSetting(submit, "spark.submit.deployMode");
  const isClusterMode = mode === "cluster";
  if (isClusterMode) refuseInClusterMode(inputs, flags);
  return { inputs, submit, isClusterMode };
}

const notOnSpark = (flag: string, advice: string) =>
  usage(`${flag} does not work with --on spark. ${advice}`);

const NOT_ON_WINDOWS =
  "--on spark needs Linux or macOS on this machine. Run it in WSL, or make files for spark-submit " +
  "here: sheaf bundle --for spark";

function refuseInClusterMode(inputs: readonly string[], flags: RunFlags): void {
  const hasStream = inputs.includes("-") || flags.output === "-";
  const flag = hasStream
    ? '"-"'
    : CLIENT_MODE_FLAGS.find(([name]) => flags[name] !== undefined)?.[1];
  if (flag === undefined) return;
  throw usage(
    `${flag} does not work with --deploy-mode cluster, in which Sheaf's client runs on the ` +
      "cluster, too. Remove one of them.",
  );
}

/** The value of an option of spark-submit. If it is given twice, the last one wins. */
export function sparkOption(submit: readonly string[], name: string): string | undefined {
  return valuesOf(submit, name).at(-1);
}

/** The value of a setting in the `--conf` options of spark-submit. */
export function sparkSetting(submit: readonly string[], name: string): string | undefined {
  const settings = [...valuesOf(submit, "-c"), ...valuesOf(submit, "--conf")];
  return settings.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
}

function valuesOf(submit: readonly string[], name: string): string[] {
  return submit.flatMap((word, index) => {
    if (submit[index - 1] === name) return [word];
    return word.startsWith(`${name}=`) ? [word.slice(name.length + 1)] : [];
  });
}

/**
 * Prepares a job for submission: it is bundled and loaded on this machine. So errors in its file or
 * its params are found before anything is sent, with the same messages as in a local run.
 */

import { packParams } from "../../api/packed-params.ts";
import { jobInvalid, usage } from "../../base/error.ts";
import { type NameWith, type Settings, settingOf, toStored } from "../../base/settings.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import type { ModuleText } from "../../engine/bundle/module-text.ts";
import { type PackedBundle, packBundle } from "../../engine/bundle/packed-bundle.ts";
import { throwIfCancelled, unlessCancelled } from "../../engine/plan/cancellation.ts";
import { allPathsOf, bindInputs } from "../../engine/plan/input/given-inputs.ts";
import { JobFiles } from "../../engine/plan/job-files.ts";
import { type RunOptions, resolveOptions } from "../../engine/plan/options.ts";
import { programOf } from "../../engine/plan/program-of.ts";
import { type AroundLoad, type JobSource, resolveJob } from "../../engine/plan/resolve-job.ts";
import { UncaughtErrors } from "../../engine/plan/uncaught-errors.ts";
import { STANDARD_STREAM } from "../../files/commit/one-file/standard-output.ts";
import { typedInput } from "../../files/find/typed-input.ts";
import { checkUrls, storeEnvironment } from "../../files/stores/remote-stores.ts";
import * as limits from "../rpc/limits.ts";
import type { JobSpec } from "../rpc/wire/job.ts";
import { absoluteInput, absoluteOutput } from "./cluster-paths.ts";
import { fileForStream } from "./stream-output.ts";

/**
 * The options of a run on a cluster: the options of a local run, without those that the workers'
 * own flags set.
 */
export interface ClusterJobOptions
  extends Omit<RunOptions, NameWith<{ notOnCluster: string }> | "onEvent">,
    Pick<Settings, NameWith<{ only: "cluster" }>> {
  readonly cwd: string;
  /** Environment variables for the job's code, in addition to the few that nodes pass on. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly aroundLoad?: AroundLoad;
  /** Set if nobody has named the output. It is thrown unless all results go to sinks. */
  readonly noOutput?: Error | undefined;
  /** The command that submits the job, without secrets, for the history. */
  readonly command?: readonly string[];
}

/** A job that can be submitted. */
export interface PreparedJob {
  readonly bundle: PackedBundle;
  readonly spec: JobSpec;
  /** Warnings about code that may not work on the cluster, one sentence each. */
  readonly warnings: readonly string[];
}

/** Tasks run in threads, and all threads of a process have its zone. */
const ZONE_WARNING =
  "The variable TZ does not change the time zone of tasks, which is that of their worker. " +
  'Name the zone in the program, as in dayIn("Asia/Tokyo", date), or start all nodes with TZ.';

/** Throws `USAGE`, `JOB_INVALID`, `USER_CODE`, `CANCELLED` as `run()` does. */
export async function prepareJob(
  job: JobSource | ModuleText,
  options: ClusterJobOptions,
): Promise<PreparedJob> {
  const resolved = resolveOptions(options);
  const { cwd, params } = resolved;
  await checkUrls(allPathsOf(options.inputs), options.output);
  // What is too large already is refused before the job is loaded, which may take long.
  inputsOf(allPathsOf(options.inputs), cwd);
  refuseLargeEnvironment(options.environment ?? {});
  const uncaught = new UncaughtErrors();
  const { signal } = options;
  const files = new JobFiles(options.files);
  try {
    const anySignal =
      signal === undefined ? uncaught.signal : AbortSignal.any([uncaught.signal, signal]);
    throwIfCancelled(anySignal);
    const beforeLoad = (bundle: JobBundle): void => uncaught.watch(bundle);
    const resolving = resolveJob(job, cwd, beforeLoad, options.aroundLoad, {
      leavesMachine: true,
      params,
      files,
    });
    const loaded = await unlessCancelled(resolving, anySignal);
    const stated = await unlessCancelled(programOf(loaded, params), anySignal);
    const bound = bindInputs(stated.inputs, options.inputs);
    const inputs = inputsOf(bound.flat(), cwd);
    const stores = await storeEnvironment([...inputs, options.output, resolved.cache ?? ""], {
      ...process.env,
      ...options.environment,
    });
    const environment = { ...stores, ...options.environment };
    refuseLargeEnvironment(environment);
    const program = await stated.writingTo(options);
    if (options.noOutput && !program.hasOnlySinks) throw options.noOutput;
    const isFile = program.join !== undefined;
    const bundle = packBundle(loaded.bundle);
    refuseTooLarge("bundle", bundle.bytes.length, limits.BUNDLE_BYTES_MAX);
    const packedParams = packParams(params);
    refuseTooLarge("params", packedParams.length, limits.PARAMS_BYTES_MAX);
    const spec: JobSpec = {
      ...toStored({ ...options, cache: resolved.cache, oneFile: isFile || undefined }),
      name: loaded.bundle.entryName,
      bundle: bundle.hash,
      inputs,
      ...(loaded.steps.length === 0 && { inputCounts: bound.map(({ length }) => length) }),
      output:
        options.output === STANDARD_STREAM
          ? fileForStream(cwd, program)
          : absoluteOutput(options.output, cwd),
      overwrite: options.overwrite ?? false,
      params: packedParams,
      environment,
      priority: settingOf(options, "priority"),
      ...(fits(options.command) && { command: options.command }),
    };
    const warnings = [...loaded.bundle.warnings, ...("TZ" in environment ? [ZONE_WARNING] : [])];
    return { bundle, spec, warnings };
  } catch (error) {
    throw uncaught.error ?? error;
  } finally {
    uncaught.close();
    files.close();
  }
}

/**
 * Whether the masters accept the command. A glob that the shell has expanded can make it too long.
 */
function fits(command: readonly string[] | undefined): command is readonly string[] {
  if (command === undefined || command.length > limits.COMMAND_WORDS_MAX) return false;
  return command.reduce((sum, { length }) => sum + length, 0) <= limits.COMMAND_CHARS_MAX;
}

/** The absolute inputs. Throws if there are more than the masters accept. */
function inputsOf(names: readonly string[], cwd: string): string[] {
  const inputs = names.map((input) => absoluteInput(typedInput(input), cwd));
  const [count, sizeBytes] = [inputs.length, bytesOf(inputs)];
  if (count <= limits.INPUTS_MAX && sizeBytes <= limits.INPUTS_BYTES_MAX) return inputs;
  const [much, most] =
    count > limits.INPUTS_MAX
      ? [`there are ${withCommas(count)} of them`, `${withCommas(limits.INPUTS_MAX)} is`]
      : [
          `their names take ${sizeInWords(sizeBytes)}`,
          `${sizeInWords(limits.INPUTS_BYTES_MAX)} is`,
        ];
  throw usage(
    `Cannot send the job's inputs to a cluster: ${much}, and ${most} the limit. Name a folder or ` +
      "a glob instead.",
  );
}

function refuseLargeEnvironment(environment: Readonly<Record<string, string>>): void {
  const variables = Object.entries(environment).flat();
  refuseTooLarge("environment", bytesOf(variables), limits.ENVIRONMENT_BYTES_MAX);
}

function bytesOf(texts: readonly string[]): number {
  return texts.reduce((sum, each) => sum + Buffer.byteLength(each), 0);
}

function refuseTooLarge(what: string, sizeBytes: number, bytesMax: number): void {
  if (sizeBytes <= bytesMax) return;
  throw jobInvalid(
    `Cannot send the job's ${what} to a cluster: it takes ${sizeInWords(sizeBytes)}, and the ` +
      `limit is ${sizeInWords(bytesMax)}. Read data from files instead.`,
  );
}

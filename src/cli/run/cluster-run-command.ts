/**
 * `sheaf run --masters`: runs a job on a cluster. With `--detach` it only submits the job and
 * prints its id.
 */

import { basename } from "node:path";
import type { AttemptEnded } from "../../api/results/report.ts";
import { SheafError, usage } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import type { Cluster } from "../../cluster/client/cluster.ts";
import { clusterRuns } from "../../cluster/client/cluster-runs.ts";
import { type ClusterJobOptions, prepareJob } from "../../cluster/client/prepare-job.ts";
import { runOnCluster } from "../../cluster/client/run-on-cluster.ts";
import { submitJob } from "../../cluster/client/submit-job.ts";
import { type JobModule, pathOrName } from "../../engine/bundle/module-text.ts";
import { allPathsOf } from "../../engine/plan/input/given-inputs.ts";
import { canReplay, replayCommandLine } from "../../history/replay-command.ts";
import { typedCommand } from "../../history/typed-command.ts";
import { findingsOfJob, recordOfJob } from "../cluster/job-findings.ts";
import type { Dependencies } from "../dependencies.ts";
import { EXIT_DONE } from "../exit-code.ts";
import {
  type ClusterFlags,
  flagsInWords,
  howToFollow,
  openCluster,
} from "../flags/cluster-flags.ts";
import { type RunFlags, readRunCall } from "../flags/run-flags.ts";
import { givenSettings } from "../flags/setting-flags.ts";
import { isExpected } from "../report-error.ts";
import { openPages } from "../ui/open-pages.ts";
import { leaderChangeInWords, withFollowAdvice } from "./lost-leader.ts";
import { showRun } from "./show-run.ts";

/** The flags, and the values of the variables in `--env`. */
export type ClusterRunFlags = RunFlags & {
  readonly environment: Readonly<Record<string, string>>;
  readonly noOutput?: Error | undefined;
};

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function clusterRunCommand(
  job: JobModule | undefined,
  inputs: readonly string[],
  flags: ClusterRunFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { path, options: read } = readClusterRunCall(job, inputs, flags, dependencies.cwd);
  const options = { ...read, command: typedCommand(dependencies.words) };
  const report = flags.report === undefined ? undefined : await import("./run-report.ts");
  report?.checkReport(flags.report!, dependencies.cwd);
  const cluster = openCluster(flags, dependencies);
  try {
    if (flags.detach === true) return await detach(cluster, path, options, flags, dependencies);
    let submitted: JobId | undefined;
    const exitCode = await showRun(
      {
        name: basename(pathOrName(path)),
        flags,
        atInterrupt: "cancel",
        facts: async ({ elapsedMs }) => ({
          findings: await findingsOfJob(cluster, submitted!, elapsedMs),
        }),
        record: () => recordOfJob(cluster, submitted!),
        async start({ signal, onEvent, note, aroundLoad, beforeOutput }) {
          const pages = await openPages(flags, dependencies, { note, signal });
          let lastFailure: AttemptEnded | undefined;
          let isDataset = false;
          try {
            return await runOnCluster(cluster, path, {
              ...options,
              signal,
              onEvent(event, agoMs) {
                if (event.type === "step-started") isDataset = event.description !== undefined;
                if (event.type === "attempt-failed" && !isDataset) lastFailure = event;
                onEvent(event, agoMs);
              },
              aroundLoad,
              beforeOutput,
              onSubmitted: (id) => {
                submitted = id;
                note(`Submitted as ${id}.`);
                pages?.show(id);
              },
              onChange: (change) => note(leaderChangeInWords(change)),
            });
          } catch (thrown) {
            if (submitted === undefined) throw thrown;
            const advised = withFollowAdvice(thrown, submitted, flags);
            throw withReplayAdvice(advised, submitted, lastFailure, flags);
          } finally {
            await pages?.close();
          }
        },
      },
      dependencies,
    );
    if (submitted !== undefined) {
      await report?.writeReportOf(submitted, clusterRuns(cluster), flags, dependencies);
    }
    return exitCode;
  } finally {
    cluster.close();
  }
}

function readClusterRunCall(
  job: JobModule | undefined,
  inputs: readonly string[],
  flags: ClusterRunFlags,
  cwd: string,
): { readonly path: JobModule; readonly options: ClusterJobOptions } {
  const { job: path, options } = readRunCall(job, inputs, flags);
  if (allPathsOf(options.inputs).includes("-")) {
    throw usage(
      'Standard input ("-") is on this machine, and the machines of a cluster cannot read it. ' +
        "Write it to a file that they all see, or to S3, and name that.",
    );
  }
  if (flags.detach === true && options.output === "-") {
    throw usage(
      "--detach ends this process before there is a result for standard output (-o -). Name a " +
        "file or a folder.",
    );
  }
  for (const row of givenSettings(flags)) {
    if (!("notOnCluster" in row)) continue;
    throw usage(`${row.option.long} works only on this machine. ${row.notOnCluster}`);
  }
  return {
    path,
    options: { ...options, cwd, environment: flags.environment, noOutput: flags.noOutput },
  };
}

async function detach(
  cluster: Cluster,
  path: JobModule,
  options: ClusterJobOptions,
  flags: RunFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { stdout, stderr } = dependencies;
  const prepared = await prepareJob(path, options);
  for (const message of prepared.warnings) stderr.write(`warning: ${spellOneLine(message)}\n`);
  const job = await submitJob(cluster, prepared);
  stdout.write(`${flags.json === true ? JSON.stringify({ job }) : job}\n`);
  const note = (line: string): void => {
    if (flags.quiet !== true) stderr.write(`${line}\n`);
  };
  note(howToFollow(job, flags));
  const pages = await openPages(flags, dependencies, { note });
  pages?.show(job);
  await pages?.close();
  return EXIT_DONE;
}

/**
 * Appends the `sheaf replay` command to the error of a job that has failed on a cluster, if `last`,
 * its last failure, was caused by a record of the input.
 */
function withReplayAdvice(
  thrown: unknown,
  job: JobId,
  last: AttemptEnded | undefined,
  flags: ClusterFlags,
): unknown {
  if (!isExpected(thrown) || last === undefined || last.retry) return thrown;
  if (!canReplay({ isLocal: false, inputs: [] }, last, last.failure)) return thrown;
  const command = `${replayCommandLine({ id: job }, last)}${flagsInWords(flags)}`;
  const advice = `To run this record alone again, in a debugger if you like: ${command}`;
  const { code, message, data } = thrown;
  return new SheafError(code, `${message}\n\n${advice}`, { ...(data && { data }), cause: thrown });
}

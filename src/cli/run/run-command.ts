/**
 * `sheaf run`: checks the flags, then runs the job on this machine, on a cluster or on Spark, and
 * shows the run.
 */

import { existsSync, mkdtempSync, readdirSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { type SheafError, usage } from "../../base/error.ts";
import { mayHaveLostBytes } from "../../base/paths/path-bytes.ts";
import { type JobModule, pathOrName } from "../../engine/bundle/module-text.ts";
import { allPathsOf } from "../../engine/plan/input/given-inputs.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { sharedSinkFolder } from "../../engine/plan/sink-folder.ts";
import { tuneForSlots } from "../../engine/slot/v8-settings.ts";
import { checkUrls } from "../../files/stores/remote-stores.ts";
import { historyPlace } from "../../history/history-folder.ts";
import type { RecordedRun } from "../../history/store/recorded-run.ts";
import type { AuditResult } from "../../local/audit/audit-step.ts";
import type { Dependencies } from "../dependencies.ts";
import type { SummaryFacts } from "../display/summary.ts";
import { noHistory } from "../flags/no-history.ts";
import {
  noOutputError,
  readEnvironment,
  readRunCall,
  refuseClusterFlags,
  type TypedRunFlags,
  toRunFlags,
} from "../flags/run-flags.ts";
import { readSparkCall } from "../flags/spark-flags.ts";
import { openPages } from "../ui/open-pages.ts";
import { showRun } from "./show-run.ts";

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function runCommand(
  job: JobModule | undefined,
  operands: readonly string[],
  typedFlags: TypedRunFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { cwd, words } = dependencies;
  const flags = toRunFlags(typedFlags);
  if (mayHaveLostBytes(cwd) && !existsSync(cwd)) throw unreadableFolder(cwd);
  const spark = readSparkCall(operands, flags, words);
  const typedInputs = spark?.inputs ?? operands;
  const inputs = typedInputs.some(mayHaveLostBytes)
    ? (await import("./exact-inputs.ts")).exactInputs(typedInputs, cwd)
    : typedInputs;
  await checkUrls(inputs, flags.output);
  // The job's module may read these variables while it is loaded, so they are set before.
  const environment = readEnvironment(flags.env, dependencies.env);
  Object.assign(dependencies.env, environment);
  // Only the loaded job shows whether it writes to sinks alone, and so needs no -o.
  const mayBeSink =
    flags.output === undefined &&
    flags.detach !== true &&
    spark?.isClusterMode !== true &&
    typeof job === "string" &&
    existsSync(resolve(cwd, job.replace(/#\w+$/, "")));
  const noOutput = mayBeSink ? noOutputError() : undefined;
  const isShared = flags.masters !== undefined || spark !== undefined;
  const named = mayBeSink ? { ...flags, output: sinkFolder(isShared ? cwd : undefined) } : flags;
  if (flags.masters !== undefined) {
    const { clusterRunCommand } = await import("./cluster-run-command.ts");
    return await clusterRunCommand(job, inputs, { ...named, environment, noOutput }, dependencies);
  }
  refuseClusterFlags(flags);
  const call = readRunCall(job, inputs, named);
  const path = pathOrName(call.job);
  const onSpark = spark && { ...call, spark, flags, environment };
  if (onSpark?.spark.isClusterMode === true) {
    const { submitToCluster } = await import("../spark/cluster-mode.ts");
    return await submitToCluster(onSpark, dependencies);
  }
  const report = flags.report === undefined ? undefined : await import("./run-report.ts");
  report?.checkReport(flags.report!, cwd);
  tuneForSlots();
  // The copy of standard input is removed after the run, so its tasks cannot be replayed.
  const hasStandardInput = allPathsOf(call.options.inputs).includes("-");
  const kept = historyPlace(dependencies.env);
  if (flags.ui === true && kept === undefined) throw noHistory("--ui");
  const place = flags.noRecords === true && kept ? { ...kept, keepsRecords: false } : kept;
  const variables = Object.keys(environment);
  let audited: SummaryFacts["audited"];
  const onAudit = ({ tasks, differences }: AuditResult): void => {
    const { tasks: before = 0, different = 0 } = audited ?? {};
    audited = { tasks: before + tasks, different: different + differences.length };
  };
  const failedTasks =
    place === undefined || hasStandardInput ? undefined : { folder: place.folder, variables };
  let recorded: RecordedRun | undefined;
  const exitCode = await showRun(
    {
      name: basename(path),
      flags,
      preparing: spark && "listing the input and starting Spark",
      atInterrupt: "cancel",
      facts: () => ({
        canReplay: failedTasks !== undefined,
        audited,
        findings: recorded?.recorder.read().findings,
      }),
      record: async () => recorded?.recorder.read(),
      async start(hooks) {
        const { signal, onEvent, aroundLoad, beforeOutput } = hooks;
        const run = await dependencies.loadRun();
        const Recorded = await dependencies.loadRecordedRun?.();
        const on = spark && "spark";
        recorded = Recorded && new Recorded({ ...call, job: path, words, cwd, on }, place);
        const recorder = recorded?.recorder;
        const pages = await openPages(flags, dependencies, hooks);
        if (recorder !== undefined) pages?.show(recorder.id);
        const options = { ...call.options, cwd, signal, onEvent };
        const remote =
          onSpark &&
          (await import("../spark/client-mode.ts")).openSpark(onSpark, hooks, dependencies);
        const runOn = async (changes: Partial<RunOptions>) =>
          await run(
            call.job,
            { ...options, ...changes },
            {
              aroundLoad,
              beforeOutput,
              recorder,
              failedTasks,
              onAudit,
              remote,
              environment,
              noOutput,
            },
          );
        try {
          if (!hasStandardInput) return await runOn({});
          const { runOnStandardInput } = await import("./standard-input.ts");
          const { workDirectory } = options;
          return await runOnStandardInput(
            { job: call.job, inputs: options.inputs, workDirectory, hooks, runOn },
            dependencies,
          );
        } catch (thrown) {
          recorded?.fail(thrown);
          throw thrown;
        } finally {
          await remote?.close();
          await pages?.close();
        }
      },
    },
    dependencies,
  );
  await recorded?.close();
  if (report !== undefined && recorded !== undefined) {
    const record = recorded.recorder.read();
    await report.writeReport(flags.report!, record, flags, place, dependencies);
  }
  return exitCode;
}

/** A place for the manifest, the logs and the skipped records of a run without -o. */
function sinkFolder(shared: string | undefined): string {
  if (shared !== undefined) {
    const { output, remove } = sharedSinkFolder(shared);
    process.once("exit", remove);
    return output;
  }
  const parent = mkdtempSync(join(tmpdir(), "sheaf-sink-"));
  process.once("exit", () => {
    if (existsSync(parent) && readdirSync(parent).length === 0) rmdirSync(parent);
  });
  return join(parent, "output");
}

/**
 * The error for a current folder whose path is not UTF-8. Node cannot open any file in it by a
 * path.
 */
function unreadableFolder(cwd: string): SheafError {
  return usage(
    `Cannot run in ${cwd}: its name, or that of a folder above, is not UTF-8. ` +
      "Rename it, or run the command in another folder.",
  );
}

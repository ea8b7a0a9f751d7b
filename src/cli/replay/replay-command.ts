/**
 * `sheaf replay`: finds a failed task among the runs that are kept, and runs it again in this
 * process. It writes the record and the emitted records to standard output, and everything else to
 * standard error.
 */

import { existsSync, readFileSync } from "node:fs";
import type { Failure } from "../../api/results/failure.ts";
import { usage } from "../../base/error.ts";
import { spellControls, spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted } from "../../base/wording/numbers.ts";
import { bundleJob } from "../../engine/bundle/bundle-job.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { displayPath } from "../../engine/bundle/job-name.ts";
import { unpackBundle } from "../../engine/bundle/packed-bundle.ts";
import { givenFilesOf } from "../../engine/bundle/shipped/shipment.ts";
import { sourcesOf } from "../../engine/bundle/source-map.ts";
import { describeFailure } from "../../engine/plan/report/failure-message.ts";
import { HISTORY_VARIABLE, historyPlace } from "../../history/history-folder.ts";
import { ReplayStore } from "../../history/replay/replay-store.ts";
import { replayTask } from "../../local/replay/replay-task.ts";
import type { Dependencies } from "../dependencies.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_DONE, EXIT_FAILED } from "../exit-code.ts";
import type { ClusterFlags } from "../flags/cluster-flags.ts";
import { readEnvironment } from "../flags/run-flags.ts";
import { expectedErrorText } from "../report-error.ts";
import { type ChosenTask, chooseTask } from "./chosen-task.ts";

/** The flags as commander returns them. */
export interface ReplayFlags extends ClusterFlags {
  readonly wholeTask?: boolean;
  readonly newCode?: boolean;
  readonly env?: readonly string[];
  readonly step?: string;
}

/** Runs the command and returns the exit code. Throws `USAGE`, `NOT_FOUND` and `INPUT_CHANGED`. */
export async function replayCommand(
  target: string | undefined,
  taskWords: string | undefined,
  flags: ReplayFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { stdout, stderr, env } = dependencies;
  const { run, task, record } = await choose(target, taskWords, flags, dependencies);
  const note = (text: string): void => void stderr.write(`${spellControls(text)}\n`);
  const show = (failure: Failure): void =>
    void stderr.write(`\n${expectedErrorText(describeFailure(failure), themeFor(stderr, env))}`);
  const environment = readEnvironment(flags.env, env);
  Object.assign(env, environment);
  const unset = run.variables.filter((name) => !Object.hasOwn(environment, name));
  const original = unpackBundle(run.bundle);
  note(headline({ run, task, record }, original));
  if (unset.length > 0) {
    note(
      `The run had set ${unset.join(", ")} with --env, and values are not kept: set them again.`,
    );
  }
  if (task.valuesKept !== undefined) {
    const values = counted(task.valuesKept, "value");
    note(
      `The key has too many values to keep them all. This runs reduce with the first ${values}.`,
    );
  }
  if (task.isOneRecord && flags.wholeTask === true) {
    note("The task read too much to keep it all, so this runs only the record that failed.");
  }
  // The job may open files by relative paths.
  if (existsSync(original.cwd)) process.chdir(original.cwd);
  const files = givenFilesOf(original.shipment);
  const bundle =
    flags.newCode === true ? await bundleJob(original.entry, original.cwd, { files }) : original;
  if (files.length > 0 && bundle.shipment?.contents === undefined)
    note("The files of --file are read as they are now.");
  if (flags.newCode !== true) warnOfChanges(original, note);
  note("");
  const one = flags.wholeTask === true && !task.isOneRecord ? undefined : record;
  const { failure, emitted } = await replayTask(
    { run, task, record: one, bundle },
    {
      print: (text) => void stdout.write(`${spellControls(text)}\n`),
      warn: (message) => note(`warning: ${message}`),
      exit(ended) {
        show(ended);
        dependencies.exit(EXIT_FAILED);
        throw new Error("The process ends.");
      },
    },
  );
  if (failure !== undefined) {
    show(failure);
    return EXIT_FAILED;
  }
  const calls = counted(emitted, "call");
  const end = `: ${task.spec.kind} has returned, after ${calls} of emit`;
  note(`\nNothing failed this time${task.spec.work === undefined ? end : ""}.`);
  const canRunMore = one !== undefined && !task.isOneRecord && one.excerpt === undefined;
  if (canRunMore && task.error !== undefined && flags.newCode !== true) {
    note(
      "The failure may depend on earlier records, the time or randomness. To run all records: --whole-task",
    );
  }
  return EXIT_DONE;
}

async function choose(
  target: string | undefined,
  task: string | undefined,
  flags: ReplayFlags,
  dependencies: Dependencies,
): Promise<ChosenTask> {
  const { env, cwd } = dependencies;
  if (target?.startsWith("j-") === true) {
    if (flags.wholeTask === true) {
      throw usage("--whole-task works only for runs on this machine: a cluster keeps no tasks.");
    }
    const { chooseClusterTask } = await import("./cluster-task.ts");
    return await chooseClusterTask(target, task, flags, dependencies);
  }
  if (flags.masters !== undefined) throw usage("Name the job of the cluster: sheaf replay j-...");
  const place = historyPlace(env);
  if (place !== undefined) {
    return chooseTask({ target, task, step: flags.step }, new ReplayStore(place.folder), cwd);
  }
  throw usage(`No runs are kept here, because ${HISTORY_VARIABLE} is "${env[HISTORY_VARIABLE]}".`);
}

/** Returns a line such as `map/3 of word-count.ts, in the run r-…, 5 min ago: TypeError: ...`. */
function headline({ run, task }: ChosenTask, bundle: JobBundle): string {
  const ago = durationInWords(Math.max(0, Date.now() - run.savedMs));
  const job = displayPath(bundle.entry, bundle.cwd);
  const name = `${task.spec.kind}/${task.spec.task}`;
  const why = task.error === undefined ? "it skipped a bad record" : spellOneLine(task.error);
  return `${name} of ${job}, in the run ${run.id}, ${ago} ago: ${why}`;
}

/**
 * Warns if source files have changed since the run. An editor shows the current files, so
 * breakpoints may stop at the wrong lines.
 */
function warnOfChanges(bundle: JobBundle, note: (text: string) => void): void {
  const sources = sourcesOf(bundle);
  const changed = [...sources.files].filter((file) => {
    if (!sources.isOwn(file)) return false;
    try {
      return readFileSync(file, "utf8") !== sources.textOf(file);
    } catch {
      return true;
    }
  });
  if (changed.length === 0) return;
  const names = changed.slice(0, 3).map((file) => displayPath(file, bundle.cwd));
  const more = changed.length > 3 ? " and others" : "";
  note(
    `${names.join(", ")}${more} changed after the run. This runs the original code; --new-code runs the current code.`,
  );
}

/**
 * `sheaf run --on spark -- --deploy-mode cluster`: checks the job, and submits it with the files of
 * `sheaf bundle`. Sheaf's client then runs inside Spark's driver, so this command shows only what
 * spark-submit says about the application.
 */

import { tmpdir } from "node:os";
import { basename, resolve } from "node:path";
import { SheafError } from "../../base/error.ts";
import { spellControls } from "../../base/wording/controls.ts";
import { absoluteInput } from "../../cluster/client/cluster-paths.ts";
import { prepareJob } from "../../cluster/client/prepare-job.ts";
import { pathOrName } from "../../engine/bundle/module-text.ts";
import { unpackBundle } from "../../engine/bundle/packed-bundle.ts";
import { namedOf, unnamedOf, withPaths } from "../../engine/plan/input/given-inputs.ts";
import { makeWorkDirectory, removeWorkDirectory } from "../../engine/plan/work-directory.ts";
import { typedInput } from "../../files/find/typed-input.ts";
import { canSendOwnNode, type SparkFiles, writeArchive } from "../../spark/client/archive.ts";
import { ClusterApplication } from "../../spark/client/cluster-application.ts";
import type { Dependencies } from "../dependencies.ts";
import { EXIT_DONE } from "../exit-code.ts";
import type { RunFlags } from "../flags/run-flags.ts";
import { givenSettings } from "../flags/setting-flags.ts";
import { sparkOption, sparkSetting } from "../flags/spark-flags.ts";
import { Interrupts } from "../interrupts.ts";
import type { SparkRunCall } from "./client-mode.ts";

/** If one of these is false, spark-submit does not wait for the end of the application. */
const WAIT_SETTINGS = [
  "spark.yarn.submit.waitAppCompletion",
  "spark.kubernetes.submission.waitAppCompletion",
];

/** Runs the command and returns the exit code. */
export async function submitToCluster(
  call: SparkRunCall,
  dependencies: Dependencies,
): Promise<number> {
  const { job, options, spark, flags, environment } = call;
  const { cwd, env, stderr } = dependencies;
  const { bundle, spec, warnings } = await prepareJob(job, { ...options, cwd, environment });
  for (const message of warnings) stderr.write(`warning: ${spellControls(message)}\n`);
  const note = (line: string): void => {
    if (flags.quiet !== true) stderr.write(`${spellControls(line)}\n`);
  };
  const folder = makeWorkDirectory(tmpdir());
  const forget = dependencies.atExit(() => removeWorkDirectory(folder));
  const interrupts = new Interrupts(dependencies);
  try {
    const name = basename(pathOrName(job));
    const files = await writeArchive(folder.path, {
      jobs: new Map([[name, unpackBundle(bundle.bytes)]]),
      // The variables travel in the archive, so no secret appears in `ps` or on YARN's pages.
      environment: spec.environment,
      node: nodeFor(spark.submit, cwd),
    });
    const variables = Object.keys(environment).map((variable) => `--env=${variable}`);
    const given = withPaths(options.inputs, (input) => absoluteInput(typedInput(input), cwd));
    const inputs = [
      ...unnamedOf(given),
      ...namedOf(given).map((pair) => `--input=${pair.join("=")}`),
    ];
    const run = [name, ...inputs, "-o", spec.output, ...passedFlags(flags), ...variables];
    const logPath = flags.sparkLog === undefined ? undefined : resolve(cwd, flags.sparkLog);
    const waits = WAIT_SETTINGS.every((each) => sparkSetting(spark.submit, each) !== "false");
    note("Submitting the job to Spark.");
    const application = new ClusterApplication(
      { options: submitOptions(name, spark.submit, files), program: [files.script, ...run], waits },
      { env, cwd, logPath, onLine: note },
    );
    await application.result(interrupts.signal);
    note(
      `${name} ${waits ? "is done, and has written" : "is submitted, and will write"} ${spec.output}`,
    );
    return EXIT_DONE;
  } catch (thrown) {
    const { exitCode } = interrupts;
    if (exitCode === undefined || !(thrown instanceof SheafError)) throw thrown;
    stderr.write(`${spellControls(thrown.message)}\n`);
    return exitCode;
  } finally {
    interrupts.close();
    forget();
    removeWorkDirectory(folder);
  }
}

/**
 * Returns the Node binary to put in the archive; undefined if the cluster must have Node installed.
 */
function nodeFor(submit: readonly string[], cwd: string): string | undefined {
  const named = sparkSetting(submit, "spark.sheaf.node");
  if (named !== undefined) return named.startsWith("local:") ? undefined : resolve(cwd, named);
  return canSendOwnNode() ? process.execPath : undefined;
}

function submitOptions(name: string, submit: readonly string[], { archive }: SparkFiles): string[] {
  const pyFiles = [sparkOption(submit, "--py-files") ?? [], archive].flat().join(",");
  // By default, YARN runs a failed application a second time.
  const defaults = ["--name", `sheaf ${name}`, "--conf", "spark.yarn.maxAppAttempts=1"];
  return [...defaults, ...submit, "--py-files", pyFiles];
}

/** The flags of all settings but -o, --env and --file, for the client inside Spark's driver. */
function passedFlags(flags: RunFlags): string[] {
  return givenSettings(flags).flatMap(({ kind, option: { long }, words }) => {
    if (["inputs", "output", "variables", "files"].includes(kind)) return [];
    return kind === "switch" ? [long!] : words.map((word) => `${long}=${word}`);
  });
}

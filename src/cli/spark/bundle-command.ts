/** `sheaf bundle --for spark`: writes the files that spark-submit needs to run jobs. */

import { statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";
import { spellControls } from "../../base/wording/controls.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { JobFiles } from "../../engine/plan/job-files.ts";
import { resolveJob } from "../../engine/plan/resolve-job.ts";
import { outputError } from "../../files/commit/output-error.ts";
import { canSendOwnNode, writeArchive } from "../../spark/client/archive.ts";
import type { Dependencies } from "../dependencies.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { shellWord } from "../shell-word.ts";

const USAGE = "Usage: sheaf bundle JOB... --for spark -o DIR";

export interface BundleFlags {
  readonly file?: readonly string[];
  readonly for?: string;
  readonly output?: string;
  /** False for `--no-node`. */
  readonly node?: string | false;
}

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function bundleCommand(
  paths: readonly string[],
  flags: BundleFlags,
  { cwd, stderr }: Dependencies,
): Promise<number> {
  const { output } = flags;
  if (paths.length === 0) throw usage(`No job was given. ${USAGE}`);
  if (flags.for !== "spark") throw usage(`--for must be "spark". ${USAGE}`);
  if (output === undefined || output === "")
    throw usage(`No folder was given: add -o DIR. ${USAGE}`);
  const node = nodeOf(flags, cwd);
  const jobs = new Map<string, JobBundle>();
  // The copies are removed when the process exits.
  const files = new JobFiles(flags.file);
  for (const path of paths) {
    const name = basename(path);
    if (jobs.has(name))
      throw usage(`Two jobs are called ${name}. Rename one, or bundle them separately.`);
    const { bundle } = await resolveJob(path, cwd, () => {}, undefined, {
      leavesMachine: true,
      files,
    });
    for (const message of bundle.warnings) stderr.write(`warning: ${spellControls(message)}\n`);
    jobs.set(name, bundle);
  }
  const folder = resolve(cwd, output);
  try {
    makeFolders(folder);
  } catch (error) {
    throw outputError("make", folder, error);
  }
  const { archive } = await writeArchive(folder, { jobs, node });
  const [zip, script] = ["sheaf.zip", "sheaf.py"].map((name) => shellWord(join(output, name)));
  const content = node === undefined ? "without Node" : "with Node";
  stderr.write(
    `Wrote ${zip} (${sizeInWords(statSync(archive).size)}, ${content}) and ${script}. To run a job:\n` +
      `  spark-submit --master URL --py-files ${zip} ${script} ${shellWord(basename(paths[0]!))} INPUT... -o DIR\n`,
  );
  return EXIT_DONE;
}

function nodeOf({ node }: BundleFlags, cwd: string): string | undefined {
  if (node === false) return undefined;
  if (node === undefined) {
    if (canSendOwnNode()) return process.execPath;
    throw usage(
      "This machine's Node binary does not run on Linux. Name one that does with --node FILE, or " +
        "pass --no-node if all machines of the cluster have Node.",
    );
  }
  const path = resolve(cwd, node);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
  throw usage(`--node takes the path of bin/node for Linux, and ${node} is not a file.`);
}

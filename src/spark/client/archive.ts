/**
 * Writes the two files for spark-submit: the script `sheaf.py`, and the archive `sheaf.zip` with
 * everything that the script needs. Spark sends the archive to its executors, so nothing has to be
 * installed on them.
 *
 *     sheaf_spark/        the Python code, which is imported from the archive
 *     sheaf/              this package, and the packages that it depends on
 *     jobs/NAME           packed bundles of jobs, for a client that runs inside the driver
 *     environment.json    the variables of --env for that client
 *     node                a Node binary for Linux, unless all machines have Node
 */

import {
  copyFileSync,
  createWriteStream,
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
} from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { ZipFile } from "yazl";
import { packageFacts } from "../../base/package-facts.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { packBundle } from "../../engine/bundle/packed-bundle.ts";
import { outputError } from "../../files/commit/output-error.ts";

/** Files that no running program reads. */
const UNUSED = /\.(map|d\.[cm]?ts|md)$|^(commonjs|node_modules|spark\/python)\//;
/** Compresses Node to a third. Higher levels take three times as long, and save a tenth. */
const COMPRESSION_LEVEL = 1;

export interface ArchiveContent {
  /** The job bundles, by file name. */
  readonly jobs?: ReadonlyMap<string, JobBundle>;
  readonly environment?: Readonly<Record<string, string>>;
  /** The path of the Node binary to include. */
  readonly node?: string | undefined;
}

export interface SparkFiles {
  readonly script: string;
  readonly archive: string;
}

/** Whether this process's Node binary is worth sending. Each executor tests it before using it. */
export function canSendOwnNode(): boolean {
  return process.platform === "linux";
}

/** Writes both files into an existing folder. @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`. */
export async function writeArchive(folder: string, content: ArchiveContent): Promise<SparkFiles> {
  const { jobs = [], environment = {}, node } = content;
  const { root } = packageFacts();
  const python = join(root, "dist", "spark", "python");
  const files = { script: join(folder, "sheaf.py"), archive: join(folder, "sheaf.zip") };
  try {
    const zip = new ZipFile();
    addFolder(zip, join(python, "sheaf_spark"), "sheaf_spark");
    for (const name of ["package.json", "LICENSE"]) zip.addFile(join(root, name), `sheaf/${name}`);
    for (const name of ["bin", "dist"]) addFolder(zip, join(root, name), `sheaf/${name}`);
    addDependencies(zip, root, "sheaf");
    zip.addEmptyDirectory("jobs");
    for (const [name, job] of jobs)
      zip.addBuffer(Buffer.from(packBundle(job).bytes), `jobs/${name}`);
    zip.addBuffer(Buffer.from(JSON.stringify(environment)), "environment.json");
    if (node !== undefined) zip.addFile(node, "node", { compressionLevel: COMPRESSION_LEVEL });
    zip.end();
    const file = createWriteStream(files.archive);
    zip.on("error", (error: Error) => file.destroy(error));
    await pipeline(zip.outputStream, file);
    copyFileSync(join(python, "sheaf.py"), files.script);
  } catch (error) {
    throw outputError("write", files.archive, error);
  }
  return files;
}

function addFolder(zip: ZipFile, folder: string, name: string): void {
  for (const found of readdirSync(folder, { recursive: true, encoding: "utf8" }).sort()) {
    const [path, inner] = [join(folder, found), found.replaceAll("\\", "/")];
    if (UNUSED.test(inner) || !statSync(path).isFile()) continue;
    // These few megabytes are written for each run, and compressing them would take longer than
    // sending them.
    zip.addBuffer(readFileSync(path), `${name}/${inner}`, { compress: false });
  }
}

/** Adds each dependency to the `node_modules` of the package that needs it, without hoisting. */
function addDependencies(zip: ZipFile, folder: string, name: string): void {
  const require = createRequire(join(folder, "package.json"));
  for (const dependency of Object.keys(manifestIn(folder)?.dependencies ?? {})) {
    let root = dirname(require.resolve(dependency));
    while (manifestIn(root)?.name !== dependency && root !== dirname(root)) root = dirname(root);
    addFolder(zip, root, `${name}/node_modules/${dependency}`);
    addDependencies(zip, root, `${name}/node_modules/${dependency}`);
  }
}

function manifestIn(folder: string): { name?: string; dependencies?: object } | undefined {
  const path = join(folder, "package.json");
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : undefined;
}

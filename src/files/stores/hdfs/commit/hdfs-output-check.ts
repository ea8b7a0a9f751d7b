/**
 * Checks an output on HDFS before the first task runs. `--overwrite` replaces only the output of a
 * job, because users may mistype a path, and WebHDFS deletes files without moving them to the
 * trash.
 */

import { topNames } from "../../../../api/results/manifest.ts";
import { SheafError } from "../../../../base/error.ts";
import { HdfsStore } from "../hdfs-store.ts";
import { isHdfsUrl, isWithin, parseHdfsUrl } from "../hdfs-url.ts";
import { manifestIn } from "./hdfs-manifest.ts";

/** The names that Sheaf, Spark and Hadoop write into an output folder. */
const OUTPUT_ENTRY = /^(?:part-(?:[mr]-)?\d{5}.*|_SUCCESS|_bad|_logs)$/;

/** The output folder to check, and the inputs that it must not contain. */
export interface HdfsOutputOptions {
  /** The output as messages show it. */
  readonly shown: string;
  readonly overwrite: boolean;
  /** Whether only single partitions are replaced. The caller then checks the entries. */
  readonly isTable?: boolean;
  /** The files that the job reads. */
  readonly inputs: readonly string[];
}

/** @throws SheafError `USAGE` or `OUTPUT_EXISTS` when the job must not write there. */
export async function checkHdfsOutput(
  store: HdfsStore,
  path: string,
  { shown, overwrite, inputs, isTable }: HdfsOutputOptions,
): Promise<void> {
  const usage = (why: string) => new SheafError("USAGE", `Cannot write to ${shown}: ${why}`);
  if (path === "/") throw usage("it is the root of the file system. Name a folder.");
  const found = await store.status(path);
  if (found === undefined) return;
  if (!found.isFolder)
    throw usage("it is a file, and the output is a folder. Choose another path.");
  const input = await inputWithin(store, path, inputs);
  if (input !== undefined) {
    throw usage(`it holds the input ${input}, which would be lost. Choose another output folder.`);
  }
  const names = (await store.entries(path)).map(({ name }) => name);
  if (names.length === 0 || isTable) return;
  const foreign = await foreignName(store, path, names);
  if (foreign === undefined && overwrite) return;
  throw new SheafError(
    "OUTPUT_EXISTS",
    foreign === undefined
      ? `The output folder ${shown} holds data (${names[0]}). Choose another, or pass ` +
          "--overwrite to replace it when the job succeeds."
      : `The output folder ${store.url(path)} holds ${foreign}, which no job has written, so not ` +
          "even --overwrite replaces it. Choose another, or remove it first.",
    { data: { path: shown } },
  );
}

/** Whether a folder holds nothing but the output of a job. */
export async function holdsOnlyOutput(store: HdfsStore, path: string): Promise<boolean> {
  const names = (await store.entries(path)).map(({ name }) => name);
  return (await foreignName(store, path, names)) === undefined;
}

/** The folders of partitions and of named outputs are known from the manifest. */
async function foreignName(
  store: HdfsStore,
  path: string,
  names: readonly string[],
): Promise<string | undefined> {
  const others = names.filter((name) => !OUTPUT_ENTRY.test(name));
  if (others.length === 0) return undefined;
  const own = topNames(await manifestIn(store, path));
  return others.find((name) => !own.has(name));
}

/**
 * Returns an input that is at the path or below it. Different URLs may name the same cluster, so
 * files with the same path are compared by inode and modification time.
 */
export async function inputWithin(
  store: HdfsStore,
  path: string,
  inputs: readonly string[],
): Promise<string | undefined> {
  const clusters = new Set<string>();
  for (const input of inputs) {
    if (!isHdfsUrl(input) || !input.includes(path)) continue;
    const location = parseHdfsUrl(input);
    const cluster = `${location.scheme}://${location.authority}`;
    if (!isWithin(location.path, path) || clusters.has(cluster)) continue;
    clusters.add(cluster);
    const inputStore = new HdfsStore(location, { role: "read", failsFast: true });
    const [here, there] = [
      await store.status(location.path),
      await inputStore.status(location.path),
    ];
    if (here?.id === there?.id && here?.modifiedMs === there?.modifiedMs) return input;
  }
  return undefined;
}

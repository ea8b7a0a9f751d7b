/**
 * The table of the remote stores, which picks one by its URL. A store's code is loaded when it is
 * first used. Input is read over the network. For output, an attempt writes a local file and
 * uploads it.
 */

import type { InputFile } from "../../api/input.ts";
import { usage } from "../../base/error.ts";
import type { UploadTarget } from "../commit/part/written.ts";
import { HDFS_URL } from "./hdfs/hdfs-url.ts";
import { isS3Url, parseS3Url, S3_URL, s3Url } from "./s3/s3-url.ts";
import type { Locate, Store, StoreWriter } from "./store.ts";

export type { UploadTarget };

const HADOOP = /^(SHEAF_HDFS_|HADOOP_(CONF_DIR|HOME|TOKEN_FILE_LOCATION|USER_NAME)$)/;

/** The URLs of a store, the environment variables that it reads, and its code. */
const STORES: readonly (readonly [RegExp, RegExp, () => Promise<{ store: Store }>])[] = [
  [S3_URL, /^(AWS_|SHEAF_S3_)/, () => import("./s3/s3.ts")],
  [HDFS_URL, HADOOP, () => import("./hdfs/hdfs.ts")],
  [/^https?:\/\//i, /^SHEAF_HTTP_/, () => import("./https/https.ts")],
];

/** Whether an input or an output is in a remote store. */
export function isRemoteUrl(words: string): boolean {
  return STORES.some(([urls]) => urls.test(words));
}

/** Whether a store reads this environment variable. */
export function isStoreVariable(name: string): boolean {
  return STORES.some(([, variables]) => variables.test(name));
}

/** The store of a URL; undefined for a local path. */
export async function remoteStoreOf(path: string): Promise<Store | undefined> {
  return (await remoteStoresOf([path]))[0];
}

async function remoteStoresOf(paths: readonly string[]): Promise<Store[]> {
  const used = STORES.filter(([urls]) => paths.some((path) => urls.test(path)));
  return await Promise.all(used.map(async ([, , load]) => (await load()).store));
}

/** Whether the `etag` of a remote file changes with its content. */
export async function tellsVersion(file: InputFile): Promise<boolean> {
  return (await remoteStoreOf(file.path))?.tellsVersion?.(file) ?? true;
}

/** How a store is written. @throws SheafError `USAGE` if it can only be read. */
export function writerOf({ writer }: Store, output: string): StoreWriter {
  if (writer !== undefined) return writer;
  throw usage(
    `Cannot write to ${output}: Sheaf only reads such URLs. Write to a disk, to S3 or to HDFS.`,
  );
}

/** Refuses a job's URLs before they are stored or shown. @throws SheafError `USAGE`. */
export async function checkUrls(inputs: readonly string[], output = ""): Promise<void> {
  for (const url of [...inputs, output].filter(isRemoteUrl))
    (await remoteStoreOf(url))?.check?.(url);
  const store = await remoteStoreOf(output);
  if (store !== undefined) writerOf(store, output);
}

/**
 * The variables that a client sends with a job whose inputs and output are `paths`. They contain no
 * secret: each machine has its own credentials, or the user sends them with `--env`.
 *
 * @throws SheafError `USAGE` if a store's settings cannot be read.
 */
export async function storeEnvironment(
  paths: readonly string[],
  env: Readonly<Record<string, string | undefined>> = process.env,
): Promise<Record<string, string>> {
  const stores = await remoteStoresOf(paths);
  return Object.assign({}, ...stores.map((store) => store.environment?.(env)));
}

/** Asks the stores where the files are. Undefined if none of them can tell. */
export async function locateFiles(
  files: readonly InputFile[],
  signal: AbortSignal | undefined,
): Promise<Locate | undefined> {
  const asked: Locate[] = [];
  for (const [urls, , load] of STORES) {
    const own = files.filter(({ path }) => urls.test(path));
    const locate = own.length > 0 && (await (await load()).store.locate?.(own, signal));
    if (locate) asked.push(locate);
  }
  return asked.length === 0 ? undefined : (piece) => asked.flatMap((locate) => locate(piece));
}

/** The upload target for a URL. Undefined for a local path, to which attempts write directly. */
export function uploadTargetAt(path: string): UploadTarget | undefined {
  if (isS3Url(path)) return parseS3Url(path);
  return isRemoteUrl(path) ? { url: path } : undefined;
}

/** The URL of an upload target, and how its store is written. */
export async function uploadTo(target: UploadTarget): Promise<[string, StoreWriter]> {
  const url = "url" in target ? target.url : s3Url(target);
  return [url, writerOf((await remoteStoreOf(url))!, url)];
}

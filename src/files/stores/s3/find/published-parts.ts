/**
 * Removes unpublished parts from an input on S3: in a folder with the output of a job, only the
 * parts that its manifest lists are input. If the output was converted to a Delta table, its
 * manifest is out of date, and the table's log decides later.
 */

import { isTablePart, runOfPart, SUCCESS_FILE } from "../../../../api/results/manifest.ts";
import { SheafError } from "../../../../base/error.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { readStoredManifest } from "../commit/s3-manifest.ts";
import { S3OutputLayout } from "../commit/s3-output-layout.ts";
import type { S3Store, StoredObject } from "../s3-store.ts";
import { s3Url } from "../s3-url.ts";

const MANIFESTS_AT_ONCE = 16;

/**
 * Removes unpublished parts from `objects`, and calls `leaveOut` for each. `listed` is the prefix
 * of which `objects` is a complete listing, if it is one. It must then contain every part below
 * that prefix that a manifest lists.
 *
 * @throws SheafError `INPUT_MISSING` for a folder with parts and no manifest, `INPUT_CORRUPT` for a
 *   folder that lacks a part.
 */
export async function onlyPublished(
  store: S3Store,
  bucket: string,
  objects: readonly StoredObject[],
  listed: string | undefined,
  leaveOut: (key: string) => void,
): Promise<readonly StoredObject[]> {
  const runsByFolder = new Map<string, Set<string>>();
  const untyped = new Set<string>();
  const withParquet = new Set<string>();
  for (const { key } of objects) {
    const { folder, name } = split(key);
    const run = runOfPart(name);
    if (run !== undefined && !isTablePart(name)) untyped.add(folder);
    if (run !== undefined && name.endsWith(".parquet")) withParquet.add(folder);
    if (run !== undefined)
      runsByFolder.set(folder, (runsByFolder.get(folder) ?? new Set<string>()).add(run));
  }
  if (runsByFolder.size === 0) return objects;
  const keys = new Set(objects.map(({ key }) => key));
  const outputs = new Outputs(store, bucket);
  const published = new Map<string, ReadonlySet<string>>();
  await inParallel([...runsByFolder], MANIFESTS_AT_ONCE, async ([folder, runs]) => {
    if (withParquet.has(folder) && (await outputs.isInDeltaTable(folder))) return;
    const parts = await outputs.partsAround(folder);
    if (parts !== undefined) published.set(folder, parts);
    // Without its manifest, the parts of two runs cannot be told apart.
    if (parts === undefined && (runs.size > 1 || untyped.has(folder)))
      throw notOurs(bucket, folder);
  });
  const manifests = new Set(listed === undefined ? [] : published.values());
  for (const parts of manifests) {
    for (const key of parts) {
      if (keys.has(key) || !key.startsWith(listed!)) continue;
      const { folder } = split(key);
      if (await outputs.isInDeltaTable(folder)) continue;
      // A later output may have replaced the folder. Then the parts of that one must be there.
      const nearest = await outputs.partsAround(folder);
      if (nearest === undefined || nearest === parts) throw missingPart(bucket, key);
      manifests.add(nearest);
    }
  }
  return objects.filter(({ key }) => {
    const isPublished = published.get(split(key).folder)?.has(key) ?? true;
    if (!isPublished) leaveOut(key);
    return isPublished;
  });
}

/** The keys of an output's parts; "copied" if its `_SUCCESS` is empty, and no manifest is beside. */
type PartKeys = ReadonlySet<string> | "copied";

/** Reads each manifest once. */
class Outputs {
  readonly #store: S3Store;
  readonly #bucket: string;
  readonly #known = new Map<string, Promise<PartKeys | undefined>>();
  readonly #hasLog = new Map<string, Promise<boolean>>();

  constructor(store: S3Store, bucket: string) {
    this.#store = store;
    this.#bucket = bucket;
  }

  /**
   * The keys of the output that a folder with parts belongs to. The folder may be that of a
   * partition, and be in that of a named output. Undefined for a copy without its manifest.
   */
  async partsAround(folder: string): Promise<ReadonlySet<string> | undefined> {
    const at = await this.#nearest(folder);
    if (at === undefined) throw noManifest(this.#bucket, folder);
    const parts = await this.#known.get(at);
    return parts === "copied" ? undefined : parts;
  }

  /** Whether a folder is a Delta table, or one of its partitions. */
  async isInDeltaTable(folder: string): Promise<boolean> {
    const top = folder.replace(/(?<=^|\/)(?:[^/=]+=[^/]*\/)+$/, "");
    if (await this.#isDeltaTable(top)) return true;
    // The name of a table may look like that of a partition.
    const at = await this.#nearest(folder);
    return at !== undefined && at.length > top.length && (await this.#isDeltaTable(at));
  }

  /** The nearest folder with a `_SUCCESS` that may describe this one. */
  async #nearest(folder: string): Promise<string | undefined> {
    const { above } = new S3OutputLayout({ bucket: this.#bucket, key: folder });
    for (const at of [folder, ...above.map(({ prefix }) => prefix)]) {
      if (!this.#known.has(at)) this.#known.set(at, this.#read(at));
      if ((await this.#known.get(at)) !== undefined) return at;
    }
    return undefined;
  }

  #isDeltaTable(at: string): Promise<boolean> {
    if (!this.#hasLog.has(at)) this.#hasLog.set(at, this.#findLog(`${at}_delta_log/`));
    return this.#hasLog.get(at)!;
  }

  async #findLog(key: string): Promise<boolean> {
    try {
      for await (const page of this.#store.list({ bucket: this.#bucket, key })) {
        if (page.some((entry) => /^\d{20}\./.test(entry.key.slice(key.length)))) return true;
      }
    } catch (error) {
      // The user's permissions may end at the input.
      if (!(error instanceof SheafError && error.code === "STORE_DENIED")) throw error;
    }
    return false;
  }

  async #read(key: string): Promise<PartKeys | undefined> {
    const layout = new S3OutputLayout({ bucket: this.#bucket, key });
    const found = await readStoredManifest(this.#store, layout);
    if (found === undefined || found.text === "") return found && "copied";
    if (found.manifest !== undefined)
      return new Set(found.manifest.parts.map(({ name }) => key + name));
    throw notOurs(this.#bucket, key);
  }
}

function notOurs(bucket: string, folder: string): SheafError {
  const file = s3Url({ bucket, key: folder + SUCCESS_FILE });
  return new SheafError(
    "INPUT_CORRUPT",
    `Cannot read ${file}: it is not a Sheaf manifest. Check whether another tool wrote it.`,
    { data: { file } },
  );
}

function noManifest(bucket: string, folder: string): SheafError {
  return new SheafError(
    "INPUT_MISSING",
    `There is no complete output in ${s3Url({ bucket, key: folder })}: it holds parts and no ` +
      `${SUCCESS_FILE}. Rerun the job that writes it.`,
    { data: { file: s3Url({ bucket, key: folder }) } },
  );
}

function missingPart(bucket: string, key: string): SheafError {
  const { folder, name } = split(key);
  return new SheafError(
    "INPUT_CORRUPT",
    `Cannot read the output in ${s3Url({ bucket, key: folder })}: its manifest lists ${name}, which ` +
      "is not there. If a run is replacing that output just now, try again; else write it again.",
    { data: { file: s3Url({ bucket, key: folder + name }) } },
  );
}

function split(key: string): { folder: string; name: string } {
  const slash = key.lastIndexOf("/") + 1;
  return { folder: key.slice(0, slash), name: key.slice(slash) };
}

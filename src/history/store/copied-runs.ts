/**
 * Reads the copy of a cluster's history on S3. Its objects have the same names and contents as the
 * files in a master's history. They never change, so each summary is read only once.
 */

import { planningPolicy } from "../../files/stores/s3/s3-settings.ts";
import { S3Store, type StoredObject } from "../../files/stores/s3/s3-store.ts";
import type { S3Location } from "../../files/stores/s3/s3-url.ts";
import { RECORD_BYTES_MAX, readSummary, SUMMARY_BYTES_MAX, unpackRun } from "../run-file.ts";
import type { RunRecord, RunSummary } from "../run-record.ts";
import type { RunSource } from "../run-source.ts";
import { parseRunName, type RunName } from "./run-names.ts";

export type CopiedRun = RunName & Pick<StoredObject, "sizeBytes">;

/** Only the latest runs are listed. */
const RUNS_MAX = 10_000;
/**
 * How long a listing is cached. S3 charges for each listing, and an open page asks every second.
 */
const LIST_FRESH_MS = 10_000;
/**
 * One call of `list` reads at most this many summaries, the latest first. Later calls read more.
 */
const SUMMARIES_PER_LIST_MAX = 256;
const REQUESTS_AT_ONCE = 16;

/** The runs in a folder on S3, the latest first. S3 errors are not caught. */
export async function listCopied(store: S3Store, folder: S3Location): Promise<CopiedRun[]> {
  let runs: CopiedRun[] = [];
  for await (const page of store.list(folder)) {
    for (const { key, sizeBytes } of page) {
      const run = parseRunName(key.slice(folder.key.length));
      if (run !== undefined && run.ending !== "live") runs.push({ ...run, sizeBytes });
    }
    runs = runs.sort((a, b) => (a.name < b.name ? 1 : -1)).slice(0, RUNS_MAX);
  }
  return runs;
}

/**
 * Opens the runs in a folder on S3. The folder's key is empty or ends with a slash. `signal` ends
 * all requests. Throws the S3 error if the folder cannot be listed.
 */
export async function copiedRuns(folder: S3Location, signal: AbortSignal): Promise<RunSource> {
  const runs = new CopiedRuns(
    new S3Store({ role: "read", policy: planningPolicy(), signal }),
    folder,
  );
  await runs.names();
  return runs;
}

class CopiedRuns implements RunSource {
  readonly #store: S3Store;
  readonly #folder: S3Location;
  #listed: { readonly runs: readonly CopiedRun[]; readonly readMs: number } | undefined;
  /** The summaries, by object name. The value is undefined if the object is damaged. */
  readonly #summaries = new Map<string, RunSummary | undefined>();

  constructor(store: S3Store, folder: S3Location) {
    this.#store = store;
    this.#folder = folder;
  }

  async list(signal: AbortSignal): Promise<readonly RunSummary[]> {
    const runs = await this.names();
    const names = new Set(runs.map(({ name }) => name));
    const summaries = this.#summaries;
    for (const name of summaries.keys()) if (!names.has(name)) summaries.delete(name);
    const unread = runs.filter(({ name }) => !summaries.has(name)).slice(0, SUMMARIES_PER_LIST_MAX);
    while (unread.length > 0) {
      signal.throwIfAborted();
      const reads = unread.splice(0, REQUESTS_AT_ONCE).map(async (run) => {
        const bytes = await this.#beginningOf(run, SUMMARY_BYTES_MAX);
        summaries.set(run.name, bytes && readSummary(bytes));
      });
      await Promise.all(reads);
    }
    return runs.flatMap(({ name }) => summaries.get(name) ?? []);
  }

  async read(id: string): Promise<RunRecord | undefined> {
    const run = (await this.names()).find((it) => it.id === id);
    if (run === undefined || run.sizeBytes > RECORD_BYTES_MAX) return undefined;
    const bytes = await this.#beginningOf(run, run.sizeBytes);
    return bytes && unpackRun(bytes);
  }

  /** The console output of attempts is not in the history. */
  async readLog(): Promise<undefined> {
    return undefined;
  }

  async names(): Promise<readonly CopiedRun[]> {
    if (this.#listed === undefined || performance.now() - this.#listed.readMs > LIST_FRESH_MS) {
      const runs = await listCopied(this.#store, this.#folder);
      this.#listed = { runs, readMs: performance.now() };
    }
    return this.#listed.runs;
  }

  /** Reads the first `bytes` of a run. Returns undefined if its object is empty or was removed. */
  async #beginningOf({ name, sizeBytes }: CopiedRun, bytes: number): Promise<Buffer | undefined> {
    if (sizeBytes === 0) return undefined;
    return await this.#store.readBeginning(
      { ...this.#folder, key: this.#folder.key + name },
      bytes,
    );
  }
}

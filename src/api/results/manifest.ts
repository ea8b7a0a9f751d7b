/**
 * The manifest: the file `_SUCCESS` says that an output is complete, and lists its parts. Runs of
 * the same job write the same bytes into the parts; the manifest may differ, because it holds the
 * time.
 */

import { show } from "../../base/wording/show.ts";
import { jsonText } from "../json/json-text.ts";
import type { RawParams } from "../params.ts";
import type { Counters } from "./counters.ts";
import type { JobResult, Part } from "./report.ts";

/** The name of the manifest. A folder that holds one is the output of a job. */
export const SUCCESS_FILE = "_SUCCESS";

/** What the manifest says about a finished job. */
export interface Manifest {
  /** The version of Sheaf that wrote the output. */
  readonly sheaf: string;
  /** The job's name. */
  readonly job: string;
  /** The id of the run, on a cluster: 16 hexadecimal digits. */
  readonly run?: string;
  /** The time at which the job finished, in ISO 8601 and UTC. */
  readonly finished: string;
  /** In the order of their partitions. */
  readonly parts: readonly Part[];
  /** The file into which the parts were joined, if the output is one file. */
  readonly file?: JoinedFile;
  readonly counters: Counters;
  /** The counters of each run of each step, as in `JobResult`. */
  readonly steps: JobResult["steps"];
  readonly skippedRecords: number;
  /** The params as they were given. */
  readonly params?: RawParams;
}

/** An output that is one file. */
export interface JoinedFile extends Omit<Part, "records"> {}

/** The data of a manifest, with the time as a number. */
export type ManifestFacts = Omit<Manifest, "finished"> & { readonly finishedMs: number };

/** Builds a manifest. Its fields are always in the same order. */
export function buildManifest(facts: ManifestFacts): Manifest {
  const { sheaf, job, run, finishedMs, parts, counters, steps, skippedRecords, params } = facts;
  const finished = new Date(finishedMs).toISOString();
  const names = { sheaf, job, ...(run !== undefined && { run }) };
  const manifest = { ...names, finished, parts, counters, steps, skippedRecords };
  return params === undefined ? manifest : { ...manifest, params };
}

/** The text of a manifest: indented JSON that ends with a line feed. */
export function manifestText(manifest: Manifest): string {
  return `${JSON.stringify(JSON.parse(plainText(manifest)), null, 2)}\n`;
}

/**
 * Params from a program may hold bigints, bytes and dates. A value that JSON cannot represent is
 * written as a description for people.
 */
function plainText(manifest: Manifest): string {
  try {
    return jsonText(manifest);
  } catch {
    const params = Object.entries(manifest.params ?? {}).map(([name, value]) => [
      name,
      show(value),
    ]);
    return jsonText({ ...manifest, params: Object.fromEntries(params) });
  }
}

/** Parses a manifest; undefined for a text that Sheaf did not write. */
export function parseManifest(text: string): Manifest | undefined {
  try {
    const manifest = JSON.parse(text) as Partial<Manifest> | null;
    const { sheaf, job, finished, parts, counters, steps, skippedRecords } = manifest ?? {};
    const strings = [sheaf, job, finished].every((field) => typeof field === "string");
    if (!strings || typeof skippedRecords !== "number") return undefined;
    if (typeof counters?.task !== "object" || typeof counters.user !== "object") return undefined;
    if (!Array.isArray(steps)) return undefined;
    return Array.isArray(parts) && parts.every(isPart) ? (manifest as Manifest) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The name of a part, with its folders in the output. It cannot name a file outside the output. On
 * S3 it holds the id of the run, because parts of two runs may be there at once, and only the
 * manifest says which ones are the output.
 */
export const PART_NAME =
  /^(?:[^/\\:.][^/\\:]*\/)*part-\d{5,}(?:-([0-9a-f]{16}))?(?:\.[a-z0-9]+)?(?:\.gz)?$/;

/** Whether a manifest can list a file. One that replaces a partition keeps any name that it had. */
export function isPartName(name: string): boolean {
  return PART_NAME.test(name) || /^(?:[^/\\:.][^/\\:]*=[^/\\:]*\/)+[^/\\:.][^/\\:]*$/.test(name);
}

/** Whether a part has the ending of its format, and no other folders than those of partitions. */
export function isTablePart(name: string): boolean {
  return /^(?:[^/=]+=[^/]*\/)*part-[^/.]+\.(?!gz$)[^/]+$/.test(name);
}

/**
 * Whether the output is a folder that other tools open by its path. polars reads every file in a
 * folder that is not empty, whatever its name. So once such an output is published, its manifest,
 * bad records and logs move to the folder beside it, and its `_SUCCESS` is empty.
 */
export function belongsBeside({ parts }: Manifest): boolean {
  return parts.length > 0 && parts.every(({ name }) => isTablePart(name));
}

/** The names in the output's own folder that are parts, or hold parts. */
export function topNames(manifest: Manifest | undefined): Set<string> {
  return new Set(manifest?.parts.map(({ name }) => name.split("/")[0]!));
}

/** The id of the run that wrote a part; undefined if the name holds none. */
export function runOfPart(name: string): string | undefined {
  return PART_NAME.exec(name)?.[1];
}

function isPart(part: Partial<Part> | null): boolean {
  return (
    isPartName(part?.name ?? "") &&
    Number.isSafeInteger(part?.records) &&
    Number.isSafeInteger(part?.bytes) &&
    /^[0-9a-f]{8}$/.test(part?.crc32 ?? "")
  );
}

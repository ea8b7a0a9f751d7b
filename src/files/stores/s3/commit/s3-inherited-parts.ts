/**
 * Finds the published parts in a prefix that has no manifest of its own: a partition of a table, a
 * named output, or a table that was copied without its manifest. By their names alone, they look
 * like the leftovers of a dead run.
 */

import { posix } from "node:path";
import { isPartName, runOfPart } from "../../../../api/results/manifest.ts";
import type { Part } from "../../../../api/results/report.ts";
import { SheafError } from "../../../../base/error.ts";
import { outputExists } from "../../../commit/output-error.ts";
import type { S3Store, StoredObject } from "../s3-store.ts";
import { s3Url } from "../s3-url.ts";
import { readStoredManifest } from "./s3-manifest.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

/** The entry of a part whose manifest is lost. Only reading the part could tell these values. */
const UNKNOWN = { records: 0, crc32: "00000000" } as const;

/**
 * The published parts among the `objects` of such a prefix, with names relative to it. If the
 * nearest `_SUCCESS` does not say which these are, all count whose run has no marker here.
 */
export async function inheritedParts(
  store: S3Store,
  layout: S3OutputLayout,
  objects: readonly StoredObject[],
): Promise<Part[]> {
  const unmarked = unmarkedFiles(layout, objects).filter(({ name }) => runOfPart(name));
  if (unmarked.length === 0) return [];
  const listed = await listedAbove(store, layout, objects);
  return listed === "unlisted" ? unmarked : (listed ?? []);
}

/**
 * See `StoreWriter.partsToKeep`.
 *
 * @throws SheafError `OUTPUT_EXISTS` if it is unknown which parts of a partition are current.
 */
export async function partsToKeep(
  store: S3Store,
  layout: S3OutputLayout,
  objects: readonly StoredObject[],
  kept: ReadonlySet<string>,
): Promise<Part[]> {
  const files = unmarkedFiles(layout, objects).filter(({ name }) => kept.has(name));
  if (!files.some(({ name }) => runOfPart(name))) return [];
  const listed = await listedAbove(store, layout, objects);
  if (Array.isArray(listed)) return listed;
  const runs = new Map<string, string>();
  for (const { name } of files) {
    const [folder, run] = [posix.dirname(name), runOfPart(name)];
    if (run === undefined) continue;
    if (!runs.has(folder)) runs.set(folder, run);
    if (runs.get(folder) === run) continue;
    const table = s3Url(layout.at("")).slice(0, -1);
    throw outputExists(
      `Cannot replace partitions of ${table}: ${folder} has parts of several runs, and no ` +
        "manifest says which are current. Remove the old ones.",
      table,
    );
  }
  // Readers need no manifest for a folder that has only the files of other tools.
  return files.filter(({ name }) => runs.has(posix.dirname(name)) && isPartName(name));
}

/** The objects, without the parts of runs that have a marker. */
function unmarkedFiles(layout: S3OutputLayout, objects: readonly StoredObject[]): Part[] {
  const keys = new Set(objects.map(({ key }) => key));
  return objects.flatMap(({ key, sizeBytes: bytes }) => {
    const entry = layout.entryOf(key);
    const isMarked = entry.kind === "part" && keys.has(layout.marker(entry.run).key);
    return isMarked ? [] : [{ name: layout.nameOf(key), bytes, ...UNKNOWN }];
  });
}

/**
 * The objects that the nearest manifest lists; "unlisted" if the nearest `_SUCCESS` leads to no
 * manifest, and undefined if there is none.
 */
async function listedAbove(
  store: S3Store,
  layout: S3OutputLayout,
  objects: readonly StoredObject[],
): Promise<Part[] | "unlisted" | undefined> {
  const keys = new Set(objects.map(({ key }) => key));
  if (keys.has(layout.manifest.key)) return "unlisted";
  for (const outer of layout.above) {
    const found = await readStoredManifest(store, outer).catch((error: unknown) => {
      // The user's permissions may end at the output.
      if (error instanceof SheafError && error.code === "STORE_DENIED")
        return { manifest: undefined };
      throw error;
    });
    if (found === undefined) continue;
    if (found.manifest === undefined) return "unlisted";
    return found.manifest.parts.flatMap((part) => {
      const { key } = outer.at(part.name);
      return keys.has(key) ? [{ ...part, name: layout.nameOf(key) }] : [];
    });
  }
  return undefined;
}

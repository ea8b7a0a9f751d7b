/**
 * Finds the published parts in a prefix that has no manifest of its own: a partition of a table, a
 * named output, or a table that was copied without its manifest. By their names alone, they look
 * like the leftovers of a dead run.
 */

import type { Part } from "../../../../api/results/report.ts";
import { SheafError } from "../../../../base/error.ts";
import type { S3Store, StoredObject } from "../s3-store.ts";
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
  const keys = new Set(objects.map(({ key }) => key));
  const unmarked = objects.flatMap(({ key, sizeBytes: bytes }) => {
    const entry = layout.entryOf(key);
    const isUnmarked = entry.kind === "part" && !keys.has(layout.marker(entry.run).key);
    return isUnmarked ? [{ name: layout.nameOf(key), bytes, ...UNKNOWN }] : [];
  });
  if (unmarked.length === 0 || keys.has(layout.manifest.key)) return unmarked;
  for (const outer of layout.above) {
    const found = await readStoredManifest(store, outer).catch((error: unknown) => {
      // The user's permissions may end at the output.
      if (error instanceof SheafError && error.code === "STORE_DENIED")
        return { manifest: undefined };
      throw error;
    });
    if (found === undefined) continue;
    if (found.manifest === undefined) return unmarked;
    return found.manifest.parts.flatMap((part) => {
      const { key } = outer.at(part.name);
      return keys.has(key) ? [{ ...part, name: layout.nameOf(key) }] : [];
    });
  }
  return [];
}

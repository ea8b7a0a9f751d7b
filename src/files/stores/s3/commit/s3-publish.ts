/**
 * Writes the manifest of an output on S3, which is the commit. The write is conditional: it
 * succeeds only if the manifest has not changed since it was read. If several runs compete, one
 * wins, and the others get an error.
 */

import { type Manifest, manifestText } from "../../../../api/results/manifest.ts";
import { SheafError } from "../../../../base/error.ts";
import type { S3Store, WriteCondition } from "../s3-store.ts";
import { s3Url } from "../s3-url.ts";
import { readStoredManifest, type StoredManifest } from "./s3-manifest.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

/** How often other runs may replace the manifest before this run gives up. */
const TRIES_MAX = 10;

/**
 * The result of a publication. If the outcome is an error, the manifest is certainly not written.
 */
export interface PublishResult {
  readonly outcome: "published" | SheafError;
  /** The manifest that was replaced; its parts are no longer needed. */
  readonly replaced?: Manifest | undefined;
}

/**
 * The outcome is an `OUTPUT_EXISTS` error if another run has written a manifest that may not be
 * replaced.
 *
 * @throws SheafError if it remains unknown whether the manifest was written.
 */
export async function publishManifest(
  store: S3Store,
  layout: S3OutputLayout,
  manifest: Manifest,
  overwrite: boolean,
  amend?: (manifest: Manifest) => Promise<Manifest>,
): Promise<PublishResult> {
  const { run } = manifest;
  let text = manifestText(manifest);
  // The manifest may be written although the response to the write was lost, or another master of
  // the cluster may have written it.
  const isOurs = (found: StoredManifest | undefined) =>
    found?.text === text || (run !== undefined && found?.manifest?.run === run);
  let before = await readStoredManifest(store, layout);
  if (isOurs(before)) return { outcome: "published" };
  for (let tries = 0; tries < TRIES_MAX && (before === undefined || overwrite); tries++) {
    // Each try builds on the manifest that it replaces, so concurrent runs lose no partitions.
    if (amend !== undefined) text = manifestText(await amend(manifest));
    const condition = before === undefined ? ({ absent: true } as const) : { etag: before.etag };
    const failure = await write(store, layout, Buffer.from(text), condition);
    if (failure === undefined) return { outcome: "published", replaced: before?.manifest };
    const after = await readStoredManifest(store, layout);
    if (isOurs(after)) return { outcome: "published", replaced: before?.manifest };
    if (failure !== "refused") return { outcome: failure };
    before = after;
  }
  const outcome = new SheafError(
    "OUTPUT_EXISTS",
    `Cannot commit the output: ${s3Url(layout.manifest)} was written by another run ` +
      "meanwhile. Run the job again with another output.",
    { data: { path: s3Url(layout.manifest) } },
  );
  return { outcome };
}

/** Returns undefined if the write succeeded, and "refused" if the condition was not met. */
async function write(
  store: S3Store,
  layout: S3OutputLayout,
  body: Buffer,
  condition: WriteCondition,
): Promise<"refused" | SheafError | undefined> {
  try {
    return (await store.write(layout.manifest, body, condition)) ? undefined : "refused";
  } catch (error) {
    if (error instanceof SheafError) return error;
    throw error;
  }
}

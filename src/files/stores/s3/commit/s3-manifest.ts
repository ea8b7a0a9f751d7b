/** Reads the manifest of an output on S3. */

import { type Manifest, parseManifest } from "../../../../api/results/manifest.ts";
import { MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import type { S3Store } from "../s3-store.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

/** A manifest, with the ETag that is needed to replace exactly this version. */
export interface StoredManifest {
  /** Undefined if another tool wrote it. */
  readonly manifest: Manifest | undefined;
  readonly text: string;
  readonly etag: string;
}

/** Returns undefined if there is none. */
export async function readStoredManifest(
  store: S3Store,
  layout: S3OutputLayout,
): Promise<StoredManifest | undefined> {
  const found = await store.read(layout.manifest, MANIFEST_BYTES_MAX);
  return found === undefined ? undefined : { manifest: parseManifest(found.text), ...found };
}

/**
 * Reads the manifest of an output on S3, and moves it beside the output (see `belongsBeside`).
 *
 * What always holds: a `_SUCCESS` is emptied only when its text is beside the output.
 */

import { type Manifest, parseManifest, runOfPart } from "../../../../api/results/manifest.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { MANIFEST_BYTES_MAX } from "../../../../base/limits.ts";
import { REQUESTS_AT_ONCE } from "../../../commit/remote-committer.ts";
import { SIDE_FOLDERS } from "../../../commit/side-files.ts";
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
  if (found === undefined) return undefined;
  const { beside } = layout;
  if (found.text !== "" || beside === undefined)
    return { manifest: parseManifest(found.text), ...found };
  // An empty object is read without its ETag.
  const empty = await store.head(layout.manifest);
  if (empty?.sizeBytes !== 0) return await readStoredManifest(store, layout);
  const text = (await store.read(beside.manifest, MANIFEST_BYTES_MAX))?.text ?? "";
  return { manifest: parseManifest(text), text, etag: empty.etag };
}

/** Returns whether the manifest of the run is beside the output now. It can be repeated. */
export async function moveManifestBeside(
  store: S3Store,
  layout: S3OutputLayout,
  run: string,
): Promise<boolean> {
  const { beside, bucket } = layout;
  if (beside === undefined) return false;
  // In this order, a run that was overtaken cannot replace the manifest of the later run.
  const before = await store.head(beside.manifest);
  const found = await store.read(layout.manifest, MANIFEST_BYTES_MAX);
  if (found?.text === "") return true;
  const [part] = parseManifest(found?.text ?? "")?.parts ?? [];
  if (found === undefined || runOfPart(part?.name ?? "") !== run) return false;
  const condition = before === undefined ? ({ absent: true } as const) : { etag: before.etag };
  if (!(await store.write(beside.manifest, Buffer.from(found.text), condition))) return false;
  for (const folder of SIDE_FOLDERS) {
    for await (const page of store.list(beside.at(`${folder}/`))) {
      const old = page.filter(({ key }) => {
        const entry = beside.entryOf(key);
        return entry.kind === "side file" && entry.run !== run;
      });
      await inParallel(old, REQUESTS_AT_ONCE, ({ key }) => store.remove({ bucket, key }));
    }
    for await (const page of store.list(layout.sideFile(run, folder, ""))) {
      await inParallel(page, REQUESTS_AT_ONCE, async ({ key, sizeBytes }) => {
        await store.uploads.copy({ bucket, key }, beside.at(layout.nameOf(key)), sizeBytes);
        await store.remove({ bucket, key });
      });
    }
  }
  return await store.write(layout.manifest, Buffer.alloc(0), { etag: found.etag });
}

/**
 * Removes the leftovers of dead runs from an output on S3: unfinished uploads, parts that no
 * manifest lists, bad records, logs, data between pipeline steps, and run markers (the objects that
 * say which process owns a run).
 *
 * What always holds: it removes nothing of a live run, and nothing that the manifest lists. For
 * that, it first lists the objects, then reads the run markers, and the manifest last. A run
 * removes its marker after it has written its manifest. So the parts of a run without a marker are
 * either in the manifest that is read here, or will never be in one. A prefix without a manifest
 * keeps the parts that belong to an output around it.
 */

import { runOfPart } from "../../../../api/results/manifest.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { REQUESTS_AT_ONCE } from "../../../commit/remote-committer.ts";
import { DEAD_AFTER_MS, isDead } from "../../../commit/run-owner.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store, type StoredObject } from "../s3-store.ts";
import type { S3Location } from "../s3-url.ts";
import { parseS3Url } from "../s3-url.ts";
import { inheritedParts } from "./s3-inherited-parts.ts";
import { readStoredManifest } from "./s3-manifest.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

/** Requests that are sent at the same time. */
const MARKER_BYTES_MAX = 16 * 1024;

/** The options of `clearLeftovers`. */
export interface LeftoverOptions {
  /** The id of the calling run. The modification time of its marker serves as the current time. */
  readonly run: string;
  /**
   * Whether this run has ended. Then its own objects are removed too, unless the manifest lists
   * them.
   */
  readonly isOver: boolean;
  /**
   * If a run has no marker, its objects are removed only when they are old. True removes them at
   * once.
   */
  readonly includesUnmarked?: boolean;
}

export async function clearLeftovers(
  store: S3Store,
  layout: S3OutputLayout,
  options: LeftoverOptions,
): Promise<void> {
  const objects = await collectPages(store.list(layout.at("")));
  const uploads = await collectPages(store.uploads.list(layout.at("")));
  const { alive, dead, nowMs } = await runsOf(store, layout, options);
  const manifest = (await readStoredManifest(store, layout))?.manifest;
  const published = manifest?.parts ?? (await inheritedParts(store, layout, objects));
  const parts = new Set(published.map(({ name }) => name));
  const publishedRuns = new Set(manifest?.parts.map(({ name }) => runOfPart(name)));
  publishedRuns.add(manifest?.run);
  // An object of a run without a marker may be the last write of a dead run. It is removed when it
  // is old.
  const isLeftover = (owner: string, sinceMs: number) =>
    !alive.has(owner) &&
    (dead.has(owner) || options.includesUnmarked === true || nowMs - sinceMs > DEAD_AFTER_MS);
  // A part in a folder may belong to another output, whose markers are in that folder.
  const isOwn = (key: string, owner: string) =>
    dead.has(owner) || !layout.nameOf(key).includes("/");
  const stale = objects.filter(({ key, modifiedMs }) => {
    const entry = layout.entryOf(key);
    switch (entry.kind) {
      case "part":
        return (
          !parts.has(layout.nameOf(key)) &&
          isOwn(key, entry.run) &&
          isLeftover(entry.run, modifiedMs)
        );
      case "side file":
        return !publishedRuns.has(entry.run) && isLeftover(entry.run, modifiedMs);
      case "intermediate":
        return isLeftover(entry.run, modifiedMs);
      default:
        return false;
    }
  });
  const unfinished = uploads.filter(({ key, startedMs }) => {
    const entry = layout.entryOf(key);
    const isOfRun =
      entry.kind === "intermediate" || (entry.kind === "part" && isOwn(key, entry.run));
    return isOfRun && isLeftover(entry.run, startedMs);
  });
  const { bucket } = layout;
  await inParallel(unfinished, REQUESTS_AT_ONCE, ({ key, uploadId }) =>
    store.uploads.abort({ bucket, key }, uploadId),
  );
  await inParallel(stale, REQUESTS_AT_ONCE, ({ key }) => store.remove({ bucket, key }));
  // The markers are removed last, because they say which run the other objects belong to.
  await inParallel([...dead], REQUESTS_AT_ONCE, (id) => store.remove(layout.marker(id)));
}

/** The live and dead runs with markers in the output, and the S3 server's current time. */
async function runsOf(store: S3Store, layout: S3OutputLayout, { run, isOver }: LeftoverOptions) {
  const markers = await collectPages(store.list(layout.markers));
  const nowMs = timeOf(markers, layout.marker(run).key);
  const alive = new Set(isOver ? [] : [run]);
  const dead = new Set(isOver ? [run] : []);
  await inParallel(markers, REQUESTS_AT_ONCE, async ({ key, modifiedMs }) => {
    const entry = layout.entryOf(key);
    if (entry.kind !== "marker" || entry.run === run) return;
    const found = await store.read({ bucket: layout.bucket, key }, MARKER_BYTES_MAX);
    if (found !== undefined && isDead(found.text, nowMs - modifiedMs)) dead.add(entry.run);
    else alive.add(entry.run);
  });
  return { alive, dead, nowMs };
}

function timeOf(markers: readonly StoredObject[], own: string): number {
  return markers.find(({ key }) => key === own)?.modifiedMs ?? 0;
}

/** Collects all pages of a list. */
export async function collectPages<T>(pages: AsyncIterable<readonly T[]>): Promise<T[]> {
  const all: T[] = [];
  for await (const page of pages) for (const each of page) all.push(each);
  return all;
}

/** See `StoreWriter.remove`. */
export const removeFolder = (url: string) => removeBelow(parseS3Url(`${url}/`));

/** Removes the objects and uploads with a prefix. The job waits, so it uses few retries. */
export async function removeBelow(location: S3Location): Promise<void> {
  const { bucket } = location;
  const store = new S3Store({ role: "write", policy: planningPolicy() });
  try {
    for await (const page of store.list(location)) {
      await inParallel(page, REQUESTS_AT_ONCE, ({ key }) => store.remove({ bucket, key }));
    }
    for (const { key, uploadId } of await collectPages(store.uploads.list(location))) {
      await store.uploads.abort({ bucket, key }, uploadId);
    }
  } catch {
    // The rest is removed when the job ends, or by the next job with this output.
  }
}

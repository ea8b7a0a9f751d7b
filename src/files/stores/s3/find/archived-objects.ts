/**
 * Checks that an input's S3 objects can be read, before the first task runs. An archived object can
 * be read only after a copy of it was restored.
 */

import { SheafError } from "../../../../base/error.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import { archivedWords } from "../archived.ts";
import type { S3Store, StoredObject } from "../s3-store.ts";
import { s3Url } from "../s3-url.ts";

const REQUESTS_AT_ONCE = 16;
/** S3 Intelligent-Tiering may archive objects that were not read for this time. */
const UNREAD_MS = 90 * 24 * 3600 * 1000;
/**
 * Listings do not show whether an old object is archived, so this many of them are checked by a
 * request each. A million requests would take an hour. If one of the others is archived, the map
 * task that reads it fails.
 */
const CHECKED_MAX = 1000;

/**
 * Checks all objects of an input.
 *
 * @throws SheafError `INPUT_UNREADABLE` for an object that cannot be read.
 */
export async function requireNotArchived(
  store: S3Store,
  bucket: string,
  objects: readonly StoredObject[],
): Promise<void> {
  const inArchive = objects.filter(({ availability }) => availability === "archived");
  const oldMs = Date.now() - UNREAD_MS;
  const doubtful = objects
    .filter((each) => each.availability === "perhaps archived" && each.modifiedMs < oldMs)
    .sort((a, b) => a.modifiedMs - b.modifiedMs)
    .slice(0, CHECKED_MAX);
  // Archived objects are checked too, because the listings of some endpoints do not show restored
  // copies.
  await inParallel([...inArchive, ...doubtful], REQUESTS_AT_ONCE, async ({ key }) => {
    const seen = await store.head({ bucket, key });
    if (seen !== undefined) requireReadable(bucket, seen, inArchive.length);
  });
  const waiting = objects.find(({ availability }) => availability === "being restored");
  if (waiting !== undefined) requireReadable(bucket, waiting);
}

/** Checks one object. `inArchive` is the number of archived objects in the input. */
export function requireReadable(
  bucket: string,
  { key, availability }: StoredObject,
  inArchive = 1,
): void {
  if (availability !== "archived" && availability !== "being restored") return;
  const url = s3Url({ bucket, key });
  const [why, advice] = archivedWords(availability);
  const all = inArchive > 1 ? `; ${inArchive} objects of the input are in an archive` : "";
  throw new SheafError("INPUT_UNREADABLE", `Cannot read ${url}: ${why}${all}. ${advice}`, {
    data: { file: url },
  });
}

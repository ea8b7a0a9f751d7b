/**
 * Finds the objects that an input on S3 names, as `find-local-files.ts` does for files: an object,
 * all objects below a prefix, or those that match a glob, sorted by the bytes of their names.
 *
 * What always holds: in the output of a job, only the parts that its manifest lists are read. So
 * parts of a run that failed, or of one that is still writing, are never read.
 */

import { compressionOf } from "../../../../api/input.ts";
import { compareUtf8 } from "../../../../base/bytes/compare-utf8.ts";
import { SheafError } from "../../../../base/error.ts";
import { INPUT_FILES_MAX } from "../../../../base/limits.ts";
import type { FoundFile, FoundInput } from "../../../find/file-names.ts";
import { KeyTree } from "../../../find/key-tree.ts";
import { isGlob, literalStart, matchGlob, splitGlob } from "../../../find/match-glob.ts";
import { noMatch, tooMany } from "../../../input-error.ts";
import type { Listing } from "../../store.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store, type StoredObject } from "../s3-store.ts";
import { parseS3Url, type S3Location, s3FolderOf, s3Url } from "../s3-url.ts";
import { requireNotArchived, requireReadable } from "./archived-objects.ts";
import { onlyPublished } from "./published-parts.ts";

export async function findObjects(url: string, listing: Listing): Promise<FoundInput> {
  const store = new S3Store({ role: "read", policy: planningPolicy() });
  const location = parseS3Url(url);
  const { bucket, key } = location;
  const file = (object: StoredObject, folder: string, index: number): FoundFile => ({
    path: s3Url({ bucket, key: object.key }),
    name: object.key.slice(folder.length),
    index: listing.first + index,
    sizeBytes: object.sizeBytes,
    modifiedMs: object.modifiedMs,
    compression: compressionOf(object.key),
    etag: object.etag,
  });
  const single = key === "" || key.endsWith("/") ? undefined : await store.head(location);
  if (single !== undefined) requireReadable(bucket, single);
  const found = await (single !== undefined
    ? { objects: [single], folder: key.slice(0, key.lastIndexOf("/") + 1) }
    : isGlob(key) && !(await isFolder(store, url))
      ? objectsOfGlob(store, url, location, listing)
      : objectsBelow(store, url, location, listing));
  const { objects, folder } = found;
  if (single === undefined) await requireNotArchived(store, bucket, objects);
  return {
    folder: s3Url({ bucket, key: folder }),
    files: objects.map((object, index) => file(object, folder, index)),
  };
}

/** As on a disk, a name with special characters is a glob only if no folder has that name. */
async function isFolder(store: S3Store, url: string): Promise<boolean> {
  for await (const page of store.list(s3FolderOf(url)!)) if (page.length > 0) return true;
  return false;
}

/** Objects, and the key of the folder to which their names are relative. */
interface Found {
  readonly objects: readonly StoredObject[];
  readonly folder: string;
}

async function objectsBelow(
  store: S3Store,
  url: string,
  { bucket, key }: S3Location,
  listing: Listing,
): Promise<Found> {
  const folder = key === "" || key.endsWith("/") ? key : `${key}/`;
  const listed = await list(store, { bucket, key: folder }, listing);
  const byName = new Map(listed.map((object) => [object.key.slice(folder.length), object]));
  const names = new KeyTree(byName.keys()).listFiles("", listing.leftOut);
  const visible = names.sort(compareUtf8).map((name) => byName.get(name)!);
  const leaveOut = (left: string) => listing.leftOut.hidden(left.slice(folder.length));
  const objects = await onlyPublished(store, bucket, visible, folder, leaveOut);
  if (objects.length > 0) return { objects, folder };
  throw new SheafError(
    "INPUT_MISSING",
    listed.length === 0
      ? `Cannot find the input "${url}": no key in the bucket ${bucket} is that or begins with ` +
          `"${folder}". Check the key.`
      : `Cannot find any input in "${url}": it holds no objects ` +
          '(names that begin with "." or "_" do not count).',
    { data: { file: url } },
  );
}

async function objectsOfGlob(
  store: S3Store,
  url: string,
  { bucket, key }: S3Location,
  listing: Listing,
): Promise<Found> {
  const split = splitGlob(key);
  const folder = split.folder === "." ? "" : split.folder;
  const listed = await list(store, { bucket, key: literalStart(key) }, listing);
  const byName = new Map(listed.map((object) => [object.key.slice(folder.length), object]));
  const names = await matchGlob(new KeyTree(byName.keys()), split.rest, listing.leftOut);
  // No glob matches a name that begins with a slash.
  for (const name of byName.keys()) if (name.startsWith("/")) listing.leftOut.hidden(name);
  const matched = names.sort(compareUtf8).map((name) => byName.get(name)!);
  const leaveOut = (left: string) => listing.leftOut.hidden(left.slice(folder.length));
  const objects = await onlyPublished(store, bucket, matched, undefined, leaveOut);
  if (objects.length > 0) return { objects, folder };
  throw noMatch(url);
}

/** The objects below a prefix, sorted by key, without the empty ones that represent folders. */
async function list(
  store: S3Store,
  location: S3Location,
  { first, leftOut }: Listing,
): Promise<StoredObject[]> {
  const objects: StoredObject[] = [];
  for await (const page of store.list(location, { asksRestored: true })) {
    for (const object of page) {
      if (!object.key.endsWith("/")) objects.push(object);
      else if (object.sizeBytes > 0) leftOut.hidden(object.key);
    }
    if (first + objects.length > INPUT_FILES_MAX) throw tooMany();
  }
  return objects.sort((a, b) => compareUtf8(a.key, b.key));
}

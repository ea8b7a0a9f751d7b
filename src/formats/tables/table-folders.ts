/**
 * Looks into the folders in which a table keeps its versions, on a disk, on S3 or on HDFS. They are
 * beside or above the input, so a folder that is missing or forbidden counts as empty. Paths have
 * slashes on every system.
 */

import { readdir, realpath, stat } from "node:fs/promises";
import type { InputFile } from "../../api/input.ts";
import { SheafError, systemCodeOf } from "../../base/error.ts";
import { pathText, portablePath, systemPath, textOfBytes } from "../../base/paths/path-bytes.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { unreadable } from "../../files/input-error.ts";
import { isHdfsUrl, parseHdfsUrl } from "../../files/stores/hdfs/hdfs-url.ts";
import { isRemoteUrl } from "../../files/stores/remote-url.ts";
import { planningPolicy } from "../../files/stores/s3/s3-settings.ts";
import { S3Store } from "../../files/stores/s3/s3-store.ts";
import { isS3Url, parseS3Url } from "../../files/stores/s3/s3-url.ts";

type FileFacts = Pick<InputFile, "sizeBytes" | "modifiedMs" | "etag">;

export interface FolderEntry {
  readonly name: string;
  /** The entry as a file that a format can read. */
  file(): Promise<InputFile>;
}

/** The entries of a folder, in no order. On S3 they are all keys below it. */
export async function* entriesOf(folder: string): AsyncGenerator<FolderEntry> {
  const entry = (name: string, facts: () => FileFacts | Promise<FileFacts>): FolderEntry => ({
    name,
    async file() {
      const path = portablePath(`${folder}/${name}`);
      return { path, name, index: 0, compression: "none", ...(await facts()) };
    },
  });
  try {
    if (isS3Url(folder)) {
      const location = parseS3Url(`${folder}/`);
      const store = new S3Store({ role: "read", policy: planningPolicy() });
      for await (const page of store.list(location)) {
        for (const object of page) yield entry(object.key.slice(location.key.length), () => object);
      }
    } else if (isHdfsUrl(folder)) {
      const { HdfsStore } = await import("../../files/stores/hdfs/hdfs-store.ts");
      const location = parseHdfsUrl(folder);
      const store = new HdfsStore(location, { role: "read", failsFast: true });
      for await (const page of store.list(location.path)) {
        for (const { name, id, sizeBytes, modifiedMs } of page) {
          yield entry(name, () => ({ sizeBytes, modifiedMs, etag: String(id) }));
        }
      }
    } else {
      for (const name of await readdir(systemPath(folder))) {
        yield entry(name, async () => {
          const { size, mtimeMs } = await stat(systemPath(`${folder}/${name}`));
          return { sizeBytes: size, modifiedMs: mtimeMs };
        });
      }
    }
  } catch (error) {
    const code = error instanceof SheafError ? error.code : systemCodeOf(error);
    if (/^(?:STORE_DENIED|ENOENT|ENOTDIR|EACCES|EPERM|ENAMETOOLONG)$/.test(code ?? "")) return;
    throw error instanceof SheafError ? error : unreadable(portablePath(folder), error);
  }
}

/** Whether a folder has an entry with such a name. */
export async function hasEntry(folder: string, name: RegExp): Promise<boolean> {
  for await (const entry of entriesOf(folder)) if (name.test(entry.name)) return true;
  return false;
}

/** The folder and the name of an input file. */
export function splitPath(path: string): [folder: string, name: string] {
  const text = withSlashes(pathText(path));
  const slash = text.lastIndexOf("/");
  return [text.slice(0, slash), text.slice(slash + 1)];
}

/** A folder without the links that lead to it, which could hide the table above it. */
export async function realFolder(folder: string): Promise<string> {
  if (isRemoteUrl(folder)) return folder;
  const real = await realpath(systemPath(`${folder}/`), "buffer").catch(() => undefined);
  return real === undefined ? folder : withSlashes(textOfBytes(real)).replace(/\/$/, "");
}

/** The folder above; undefined at the root of a disk, a bucket or a cluster. */
export function parentOf(folder: string): string | undefined {
  const slash = folder.lastIndexOf("/");
  return slash === -1 || /^(?:\w+:)?\/\/[^/]*$/.test(folder) ? undefined : folder.slice(0, slash);
}

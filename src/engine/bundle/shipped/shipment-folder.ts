/**
 * Writes the files of a bundle into a folder of this machine, where all its threads find them. The
 * caller owns the folder, and removes it.
 */

import { chmod, constants, copyFile, mkdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";
import type { JobBundle } from "../job-bundle.ts";
import { unpackBundle } from "../packed-bundle.ts";
import type { Shipment } from "./shipment.ts";

/**
 * Returns the bundle with its files in `folder`, which must not exist. A bundle without contents
 * gets copies of the originals. Throws `NO_SPACE` and `OUTPUT_FAILED`.
 */
export async function withFilesIn(bundle: JobBundle, folder: string): Promise<JobBundle> {
  const { shipment } = bundle;
  if (shipment === undefined) return bundle;
  try {
    await write(shipment, folder);
  } catch (cause) {
    throw new SheafError(
      systemCodeOf(cause) === "ENOSPC" ? "NO_SPACE" : "OUTPUT_FAILED",
      `Cannot put the job's files into ${folder}: ${messageOf(cause)}.`,
      { cause },
    );
  }
  return { ...bundle, shipment: { ...shipment, contents: undefined, folder } };
}

/** The bundle of these bytes, on a master or a worker. Its files are written into `folder`. */
export async function receiveBundle(bytes: Uint8Array, folder: string): Promise<JobBundle> {
  return await withFilesIn({ ...unpackBundle(bytes), hasTravelled: true }, folder);
}

async function write({ entries, contents }: Shipment, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const made = new Set<string>();
  const make = async (path: string): Promise<void> => {
    if (!made.has(path)) await mkdir(path, { recursive: true });
    made.add(path);
  };
  let offset = 0;
  for (const { kind, name, source, sizeBytes } of entries) {
    const path = join(folder, name);
    await make(kind === "folder" ? path : dirname(path));
    if (kind === "link") await symlink(join(folder, source), path, "junction");
    if (kind === "link" || kind === "folder") continue;
    // Neither call replaces a file, because some disks do not tell upper from lower case.
    if (contents === undefined) await copyFile(source, path, constants.COPYFILE_EXCL);
    else await writeFile(path, contents.subarray(offset, offset + sizeBytes), { flag: "wx" });
    await chmod(path, kind === "executable" ? 0o755 : 0o644);
    offset += sizeBytes;
  }
}

/**
 * The files that travel in a job's bundle, like those of Hadoop's distributed cache. Each machine
 * writes them into a folder of its own:
 *
 *     FOLDER/files/NAME    the files of `--file`; this is the job's current folder
 *     FOLDER/paths/PATH    packages and files that the code names, by their path on the submitter
 */

import { isAbsolute, join, relative } from "node:path";
import { displayPath } from "../job-name.ts";

/** The folder of the files of `--file`. */
export const GIVEN = "files";

/** A file, a folder or a symbolic link of a shipment. */
export interface ShippedEntry {
  readonly kind: "file" | "executable" | "folder" | "link";
  /** Its path below the shipment's folder, with slashes. */
  readonly name: string;
  /** Its path on the submitter. For a link, the name of its target. */
  readonly source: string;
  readonly sizeBytes: number;
}

/** A file or folder of the submitter that the job's code may name by its absolute path. */
export interface ShippedPath {
  /** Absolute, with slashes. */
  readonly source: string;
  /** The name of its copy. A package that is too large has none. */
  readonly name?: string;
  /** Tells whether another machine sees the same file at this path. `--file` has none. */
  readonly identity?: { readonly folderInode: string; readonly modifiedMs: number };
  readonly package?: ShippedPackage;
}

export interface ShippedPackage {
  readonly name: string;
  readonly version: string;
  /** Whether it or one of its dependencies has a native addon. */
  readonly isNative: boolean;
}

export interface Shipment {
  readonly entries: readonly ShippedEntry[];
  readonly paths: readonly ShippedPath[];
  /** The submitter's system, such as `linux-x64`. */
  readonly system: string;
  /** The contents of the entries, one after the other, from unpacking until they are written. */
  readonly contents?: Uint8Array | undefined;
  /** Where the entries are on this machine. Without it, the job uses the originals. */
  readonly folder?: string;
}

/** In a bundle's code, the loader replaces this by the `JobPaths` of this machine. */
export const PATHS_TOKEN = '"sheaf-runtime:paths"';

export function hasGivenFiles({ entries }: Shipment): boolean {
  return entries[0]?.name === GIVEN;
}

/** The folder of the files of `--file` on this machine; without any, that of the command. */
export function currentFolderOf({ shipment, cwd }: { shipment?: Shipment; cwd: string }): string {
  const folder = shipment && hasGivenFiles(shipment) ? shipment.folder : undefined;
  return folder === undefined ? cwd : join(folder, GIVEN);
}

/** The words of `--file` that give these files again. */
export function givenFilesOf(shipment: Shipment | undefined): string[] {
  return (shipment?.paths ?? []).flatMap(({ source, name = "" }) => {
    if (!isWithin(name, GIVEN)) return [];
    return name === GIVEN ? source : `${source}#${name.slice(GIVEN.length + 1)}`;
  });
}

/** What to do if the job has not found the file at `path`, as far as `--file` may help. */
export function fileAdvice(
  path: string,
  bundle: { shipment?: Shipment; hasTravelled?: boolean; cwd: string },
): string | undefined {
  const folder = bundle.shipment?.folder;
  if (path === "") return undefined;
  if (folder !== undefined && withSlashes(path).startsWith(withSlashes(join(folder, GIVEN, "/")))) {
    const name = withSlashes(relative(join(folder, GIVEN), path));
    return `The job's current folder has only the files of --file. Add: --file ${name}`;
  }
  if (bundle.hasTravelled !== true) return undefined;
  const name = isAbsolute(path) ? displayPath(path, bundle.cwd) : path;
  return `The job runs on another machine. To send a file with it, add: --file ${name}`;
}

export function thisSystem(): string {
  return `${process.platform}-${process.arch}`;
}

export function withSlashes(path: string): string {
  return process.platform === "win32" ? path.replaceAll("\\", "/") : path;
}

/** Whether `path` is `folder` or below it. Both have slashes. */
export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

/**
 * What the job's code was seen to read while a result was computed. No key can cover it, so it is
 * stored with the result, and checked before the result is taken.
 */

import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Aspect } from "../bundle/observe/file-access.ts";
import { digestOf } from "./digest.ts";
import { blocksOf } from "./store/entries.ts";

/** A larger file, such as a model, counts by its size, its times and its inode. */
const CONTENT_BYTES_MAX = 64 * 1024 * 1024;
const FOLDER_DEPTH_MAX = 32;
/** A file that has changed within this time may change again, and keep its times. */
const SETTLED_MS = 2000;
const CONTENTS_MAX = 10_000;

export type FileState = readonly [path: string, aspect: Aspect, state: string];

export interface Reads {
  readonly files: readonly FileState[];
  /** Set if the result holds for no other run: `job.ts:3 calls Date.now()`. */
  readonly volatile: string | undefined;
}

export function isEmpty({ files, volatile }: Reads): boolean {
  return files.length === 0 && volatile === undefined;
}

/** The path of the first file that is no longer as it was read. */
export function changedFile(files: Reads["files"]): string | undefined {
  return files.find(([path, aspect, state]) => stateOf(path, aspect) !== state)?.[0];
}

/** The files and folders of `dependsOn()`, as the keys have them. */
export interface NamedFiles {
  /** A time before they were read. */
  readonly sinceMs: number;
  /** `contentOf` by path. */
  readonly contents: Readonly<Record<string, string>>;
}

/** The first one that has changed since then. Another machine may have its own copy, or none. */
export function changedNamedFile({ sinceMs, contents }: NamedFiles): string | undefined {
  return Object.keys(contents).find((path) => {
    try {
      const names = statSync(path).isDirectory()
        ? readdirSync(path, { recursive: true, encoding: "utf8" })
        : [];
      const isRecent = (name: string) => statSync(join(path, name)).ctimeMs > sinceMs - SETTLED_MS;
      return ["", ...names].some(isRecent) && contentOf(path) !== contents[path];
    } catch {
      return existsSync(path);
    }
  });
}

/** By `identityOf`, because each task checks the same files. */
const knownContents = new Map<string, string>();

/** A missing file has a state, too. A pipe or a device has none. */
export function stateOf(path: string, aspect: Aspect): string | undefined {
  try {
    if (aspect === "existence") return String(existsSync(path));
    if (aspect === "target") return digestOf(realpathSync(path));
    if (aspect === "status")
      return digestOf(lstatSync(path).ctimeMs, existsSync(path) && identityOf(path));
    if (aspect === "tree") return digestOf(readdirSync(path, { recursive: true }).sort());
    if (aspect === "names") {
      const entries = readdirSync(path, { withFileTypes: true });
      return digestOf(entries.map((it) => [it.name, it.isFile(), it.isDirectory()]).sort());
    }
    const stats = statSync(path);
    if (!stats.isFile()) return stats.isDirectory() ? "folder" : undefined;
    if (Date.now() - stats.ctimeMs < SETTLED_MS) return contentOf(path);
    const identity = identityOf(path) + path;
    if (knownContents.size > CONTENTS_MAX) knownContents.clear();
    if (!knownContents.has(identity)) knownContents.set(identity, contentOf(path));
    return knownContents.get(identity);
  } catch {
    return "unreadable";
  }
}

export function contentOf(path: string, depth = 0): string {
  const stats = statSync(path);
  if (stats.isDirectory() && depth < FOLDER_DEPTH_MAX) {
    const names = readdirSync(path).sort();
    return digestOf(names.map((name) => [name, contentOf(join(path, name), depth + 1)]));
  }
  if (!stats.isFile()) throw new Error(`${path} is not a regular file`);
  if (stats.size > CONTENT_BYTES_MAX) return identityOf(path);
  const hash = createHash("sha256");
  for (const block of blocksOf(path)) hash.update(block);
  return hash.digest("hex");
}

export function identityOf(path: string): string {
  const { size, mtimeMs, ctimeMs, ino } = statSync(path);
  return digestOf(size, mtimeMs, ctimeMs, ino);
}

/**
 * Checks what a power failure could take from a real folder, by observing the calls to node:fs. The
 * bytes of a file are at risk until an fdatasync of it has ended, and a new name until an fsync of
 * its folder has.
 */

import type * as Fs from "node:fs";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { logIndex, memberId, term } from "../../src/base/ids.ts";
import { replaceFile } from "../../src/cluster/consensus/log/disk/disk.ts";
import { FolderDisk } from "../../src/cluster/consensus/log/disk/folder-disk.ts";
import { createLog } from "../../src/cluster/consensus/log/opening/create-log.ts";
import { entryOf, IDENTITY, MEMBERS, snapshotBytes, snapshotMeta } from "./support/contents.ts";

/** The paths of the files with bytes at risk, and of those with names at risk. */
const risks = vi.hoisted(() => ({ bytes: new Set<string>(), names: new Set<string>() }));

vi.mock("node:fs", async (importOriginal) => {
  const fs = await importOriginal<typeof Fs>();
  const { mkdir, open, rename } = fs.promises;
  const opened = new Map<number, string>();
  const { bytes, names } = risks;
  return {
    ...fs,
    open(path: string, flags: string, mode: number, done: (...result: unknown[]) => void) {
      fs.open(path, flags, mode, (error, file) => {
        opened.set(file, path);
        if (flags.includes("x")) names.add(path);
        done(error, file);
      });
    },
    writeSync(file: number, ...rest: [Uint8Array, number, number, number]) {
      bytes.add(opened.get(file)!);
      return fs.writeSync(file, ...rest);
    },
    fdatasync(file: number, done: Fs.NoParamCallback) {
      fs.fdatasync(file, (error) => {
        bytes.delete(opened.get(file)!);
        done(error);
      });
    },
    promises: {
      ...fs.promises,
      async mkdir(path: string, options: Fs.MakeDirectoryOptions & { recursive: true }) {
        for (let made = path; !fs.existsSync(made); made = dirname(made)) names.add(made);
        return await mkdir(path, options);
      },
      async rename(from: string, to: string) {
        await rename(from, to);
        names.delete(from);
        names.add(to);
        if (bytes.delete(from)) bytes.add(to);
      },
      async open(path: string, flags: string) {
        const folder = await open(path, flags);
        const sync = folder.sync.bind(folder);
        folder.sync = async () => {
          await sync();
          for (const name of names) if (dirname(name) === path) names.delete(name);
        };
        return folder;
      },
    },
  };
});

let around: string;
let disk: FolderDisk;
beforeEach(async () => {
  around = mkdtempSync(join(tmpdir(), "sheaf-fsync-"));
  disk = await FolderDisk.make(join(around, "a/b"));
});
afterEach(() => rmSync(around, { recursive: true }));

/** Seen from the folder. */
function atRisk() {
  const inFolder = (paths: Set<string>) => [...paths].map((path) => relative(disk.path, path));
  return { bytes: inFolder(risks.bytes), names: inFolder(risks.names) };
}

const NOTHING = { bytes: [], names: [] };

test("a new folder is durable after its creation, with its parents", () => {
  expect(atRisk()).toEqual(NOTHING);
});

test("bytes are durable after a sync of their file, and names after a sync of their folder", async () => {
  const file = await disk.open("one", "create");
  await file.write(new Uint8Array(10), 0);
  expect(atRisk()).toEqual({ bytes: ["one"], names: ["one"] });
  await file.sync();
  expect(atRisk()).toEqual({ bytes: [], names: ["one"] });
  await disk.syncFolder();
  expect(atRisk()).toEqual(NOTHING);
  await file.close();
});

test("a replaced file and its new name are durable", async () => {
  await replaceFile(disk, "one", (file) => file.write(new Uint8Array(10), 0));
  expect(atRisk()).toEqual(NOTHING);
});

test("a log acknowledges only durable data", async () => {
  const log = await createLog(disk, IDENTITY, MEMBERS);
  expect(atRisk()).toEqual(NOTHING);
  // Only the mark is written after the last sync of the state file: it may lag behind.
  const mark = { bytes: ["state"], names: [] };
  const hardState = { term: term(1), votedFor: memberId(1), commitIndex: logIndex(0) };
  await log.persist({ hardState, entries: [entryOf(1, 1)] });
  expect(atRisk()).toEqual(mark);
  await log.persist({ entries: [entryOf(2, 1)] });
  expect(atRisk()).toEqual(mark);
  const snapshot = await log.createSnapshot(snapshotMeta(2, 1));
  await snapshot.write(snapshotBytes(2));
  await snapshot.commit();
  expect(atRisk()).toEqual(mark);
  await log.close();
  expect(atRisk()).toEqual(NOTHING);
});

import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { startTimeOf } from "../../base/lock/process-life.ts";
import { clearWorkDirectories, makeWorkDirectory, removeWorkDirectory } from "./work-directory.ts";

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), "sheaf-parent-"));
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

/** A folder with something in it, in which nothing has changed for years. */
function old(name: string): string {
  const path = join(parent, name);
  mkdirSync(path);
  writeFileSync(join(path, "run-0"), "");
  for (const each of [join(path, "run-0"), path]) utimesSync(each, 0, 0);
  return name;
}

test("a folder belongs to its process until it is removed with the parents that were made for it", async () => {
  const made = makeWorkDirectory(join(parent, "a", "b"));
  await clearWorkDirectories(join(parent, "a", "b"));
  expect(existsSync(made.path)).toBe(true);
  removeWorkDirectory(made);
  expect(readdirSync(parent)).toEqual([]);
});

test("clearWorkDirectories also removes folders with the names of earlier versions, and no others", async () => {
  const dead = `${spawnSync("true").pid}.12.k3jd8a`;
  const alive = `${process.pid}.${startTimeOf(process.pid)}.k3jd8a`;
  const kept = [
    old(`sheaf-work-${hostname()}.${alive}`),
    old(`sheaf-work-not-${hostname()}.${dead}`),
    // Folders of other programs, whose names resemble work folders.
    old(`sheaf-work-${hostname()}.notes`),
    old("sheaf-work-photos"),
    old("sheaf-work"),
  ];
  old(`sheaf-work-${hostname()}.${dead}`);
  await clearWorkDirectories(parent);
  expect(readdirSync(parent).sort()).toEqual(kept.sort());
});

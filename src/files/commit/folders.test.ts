import { existsSync, mkdirSync, mkdtempSync, rmdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { removedSoFar, removeSoon } from "./folders.ts";

test("removeSoon returns at once, and removedSoFar waits for all that it has begun", async () => {
  const parent = mkdtempSync(join(tmpdir(), "sheaf-folders-"));
  const folders = ["a", "b"].map((name) => join(parent, name));
  for (const folder of folders) {
    mkdirSync(join(folder, "inner"), { recursive: true });
    writeFileSync(join(folder, "inner", "run"), "bytes");
  }
  for (const path of [...folders, join(parent, "missing")]) removeSoon(path);
  expect(folders.map((it) => existsSync(it))).toEqual([true, true]);
  await removedSoFar();
  expect(folders.map((it) => existsSync(it))).toEqual([false, false]);
  rmdirSync(parent);
});

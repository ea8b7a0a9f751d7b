/** The cache of Sheaf's compiled code. */

import { readdirSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

test("it gets the functions of a new kind of job, and stays as it is for a known one", async () => {
  using folder = new RunFolder({ "a.log": "one line\n", "a.csv": "id,day\n7,2024-01-02\n" });
  const savedAfter = async (input: string) => {
    const env = { ...process.env, SHEAF_CACHE: folder.at("code") };
    const { code } = await new Command(folder.path, ["eval", "rows", input], false, env).ended();
    expect(code).toBe(0);
    const name = readdirSync(env.SHEAF_CACHE).find((each) => each.startsWith("slot-engine"));
    const { size, ino } = statSync(folder.at(`code/${name}`));
    return { size, ino };
  };
  const forText = await savedAfter("a.log");
  const forBoth = await savedAfter("a.csv");
  expect(forBoth.size).toBeGreaterThan(forText.size);
  expect(await savedAfter("a.log")).toEqual(forBoth);
});

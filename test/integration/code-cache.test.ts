/** The cache of Sheaf's compiled code. */

import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

test("it gets the functions of a new kind of job, and stays as it is for a known one", async () => {
  using folder = new RunFolder({ "a.log": "one line\n", "a.csv": "id,day\n7,2024-01-02\n" });
  const savedAfter = async (input: string, query = "rows") => {
    const env = { ...process.env, SHEAF_CACHE: folder.at("code") };
    const { code } = await new Command(folder.path, ["eval", query, input], false, env).ended();
    expect(code).toBe(0);
    const name = readdirSync(env.SHEAF_CACHE).find((each) => each.startsWith("slot-engine"));
    const { size, ino } = statSync(folder.at(`code/${name}`));
    return { size, ino };
  };
  const forText = await savedAfter("a.log");
  const forBoth = await savedAfter("a.csv");
  expect(forBoth.size).toBeGreaterThan(forText.size);
  expect(await savedAfter("a.log")).toEqual(forBoth);
  // Its first step only stores a side, and calls few of the functions that the others need.
  const joined = ["a.csv", 'rows.join(rows.take(1), "id", "id").count()'] as const;
  const forJoin = await savedAfter(...joined);
  expect(forJoin.size).toBeGreaterThan(forBoth.size);
  const twice =
    'rows.join(rows.take(1), "id", "id").join(rows.take(2), ([it]) => it.id, "id").count()';
  const forTwo = await savedAfter("a.csv", twice);
  expect(await savedAfter("a.csv", twice.replace("rows.take(2)", "rows.take(2).take(1)"))).toEqual(
    forTwo,
  );
});

/** A job whose map makes V8 collect its whole heap about so many times. */
const collecting = (times: number) => `import { from, text } from "sheaf";
  export default from(text()).map((line) => {
    const kept = [];
    for (let i = 0; i < 4 * ${times}; i++) kept[i % 8] = [Buffer.alloc(4e7), new Array(1e5)];
    return line + kept.length;
  });`;

test("a long job leaves as much code as a short one", async () => {
  using folder = new RunFolder({
    "a.log": "one\n",
    "short.ts": collecting(0),
    "long.ts": collecting(30),
  });
  const bytesAfter = async (job: string) => {
    const env = { ...process.env, SHEAF_CACHE: folder.at(`code-${job}`) };
    await new Command(folder.path, ["run", `${job}.ts`, "a.log", "-o", job], false, env).ended();
    const name = readdirSync(env.SHEAF_CACHE).find((each) => each.startsWith("slot-engine"));
    return statSync(join(env.SHEAF_CACHE, name!)).size;
  };
  expect(await bytesAfter("long")).toBeGreaterThan(0.98 * (await bytesAfter("short")));
});

test("a program whose flags let V8 flush code leaves no incomplete file", () => {
  using folder = new RunFolder({
    "a.log": "one\n",
    "short.ts": collecting(0),
    "long.ts": collecting(30),
  });
  const hasSavedAfter = (job: string) => {
    const index = JSON.stringify(join(import.meta.dirname, "../../dist/index.cjs"));
    const script = `require(${index}).run("${job}.ts", { inputs: ["a.log"], output: "${job}" })`;
    const env = { ...process.env, SHEAF_CACHE: folder.at("code") };
    execFileSync(process.execPath, ["-e", script], { env, cwd: folder.path });
    return readdirSync(env.SHEAF_CACHE).some((each) => each.startsWith("slot-engine"));
  };
  expect(hasSavedAfter("long")).toBe(false);
  expect(hasSavedAfter("short")).toBe(true);
});

test("a file that was saved under other flags of V8 is taken", () => {
  using folder = new RunFolder({});
  const chunks = join(import.meta.dirname, "../../dist/chunks");
  const savedAfter = (flags: string) => {
    const script = `const launch = require(${JSON.stringify(join(chunks, "launch.cjs"))});
      launch.useCodeCache("test");
      require("node:v8").setFlagsFromString("${flags}");
      require(${JSON.stringify(join(chunks, "engine.cjs"))});
      launch.saveCodeCache();`;
    const env = { ...process.env, SHEAF_CACHE: folder.at("code") };
    execFileSync(process.execPath, ["-e", script], { env });
    return readdirSync(env.SHEAF_CACHE).map((name) => [
      name,
      statSync(folder.at(`code/${name}`)).ino,
    ]);
  };
  const first = savedAfter("--no-allocation-site-pretenuring");
  expect(first.length).toBeGreaterThan(0);
  expect(savedAfter("--heap-growing-percent=50")).toEqual(first);
});

test("a job with a large package runs from it as it does without it", async () => {
  using folder = new RunFolder({
    "a.log": "one\ntwo\n",
    "node_modules/large/index.js": `export const TEXT = "${"x".repeat(140_000)}";
      export const separator = async () => (await import("node:path")).posix.sep;`,
    "job.ts": `import { basename } from "node:path";
      import { separator, TEXT } from "large";
      import { from, text } from "sheaf";
      const sep = await separator();
      export default from(text()).map((line) => {
        if (line === process.env.BAD) throw new Error("bad line");
        return [basename("a/" + line), TEXT.length, typeof globalThis.sep].join(sep);
      });`,
  });
  const run = (more: NodeJS.ProcessEnv) => {
    const env = { ...process.env, SHEAF_CACHE: folder.at("code"), ...more };
    return new Command(folder.path, ["run", "job.ts", "a.log", "-o", "-"], false, env).ended();
  };
  const { stdout } = await run({ SHEAF_CACHE: "off" });
  expect(stdout).toContain("two/140000/undefined");
  expect((await run({})).stdout).toBe(stdout);
  expect(readdirSync(folder.at("code")).some((name) => name.startsWith("slot-job-"))).toBe(true);
  expect((await run({})).stdout).toBe(stdout);
  expect((await run({ BAD: "two" })).stderr).toContain("job.ts:6");
});

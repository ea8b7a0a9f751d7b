/** The caches of compiled code and of bundles save time, and never change what a run does. */

import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { childEnvironment } from "../support/child-environment.ts";

const ROOT = join(import.meta.dirname, "../..");
/** With this, a run fails if it needs esbuild. */
const NO_ESBUILD = { ESBUILD_BINARY_PATH: "/bin/false" };

let folder: string;
const at = (name: string) => join(folder, name);
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sheaf-caches-"));
  mkdirSync(at("jobs"));
  writeFileSync(at("in.txt"), "line\n");
});
afterEach(() => rmSync(folder, { recursive: true }));

/** A job that writes the value of `key`. */
function writeJob(key: string, before = ""): void {
  const job = `import { defineJob, int, string, sum, text } from "sheaf"; ${before}
    export default defineJob({
      input: text(),
      intermediate: { key: string(), value: int() },
      map: (_position, _line, emit) => emit(${key}, 1),
      reduce: sum,
    });`;
  writeFileSync(at("jobs/job.ts"), job);
}

/** The key that the job wrote, or its messages if it failed. */
function run(variables: Record<string, string> = {}, root = ROOT): string {
  const words = [join(root, "bin/sheaf"), "run", "jobs/job.ts", "in.txt", "-o", "-", "-q"];
  const env = childEnvironment({ SHEAF_CACHE: at("cache"), ...variables });
  const ended = spawnSync(process.execPath, words, { cwd: folder, env, encoding: "utf8" });
  return ended.status === 0 ? ended.stdout.replace("\t1\n", "") : ended.stderr;
}

const cacheFiles = () =>
  readdirSync(at("cache")).map((name) => `${name} ${statSync(at(`cache/${name}`)).ino}`);

test("a second run finds everything in the cache, and does not start esbuild", () => {
  writeJob('"one"');
  expect(run()).toBe("one");
  const files = cacheFiles();
  for (const stem of ["run-engine", "slot-engine", "job"]) {
    expect(files).toContainEqual(expect.stringMatching(`^${stem}-`));
  }
  expect(run(NO_ESBUILD)).toBe("one");
  expect(cacheFiles()).toEqual(files);
  expect(run({ ...NO_ESBUILD, SHEAF_CACHE: "off" })).toContain("esbuild");
});

test("damaged files are replaced", () => {
  writeJob('"one"');
  run();
  for (const name of readdirSync(at("cache"))) {
    const bytes = readFileSync(at(`cache/${name}`));
    writeFileSync(at(`cache/${name}`), bytes.fill(0xee, bytes.length >> 1));
  }
  expect(run()).toBe("one");
  expect(run(NO_ESBUILD)).toBe("one");
});

test("a job is bundled again when it changes, or a tsconfig above it, or the one that this extends", () => {
  writeJob('"one"');
  expect(run()).toBe("one");
  writeJob('"two"');
  expect(run()).toBe("two");
  const options = (useDefineForClassFields: boolean) =>
    JSON.stringify({ compilerOptions: { useDefineForClassFields } });
  writeJob('String("field" in new Row())', "class Row { field?: number }");
  expect(run()).toBe("true");
  writeFileSync(at("tsconfig.json"), options(false));
  expect(run()).toBe("false");
  writeFileSync(at("tsconfig.json"), '{ "extends": "./base.json" }');
  for (const value of [false, true]) {
    writeFileSync(at("base.json"), options(value));
    expect(run()).toBe(String(value));
  }
});

test("a job sees the changes of the files that it imports", () => {
  writeJob("key", 'import { key } from "./key.ts";');
  for (const key of ["one", "two"]) {
    writeFileSync(at("jobs/key.ts"), `export const key = "${key}";`);
    expect(run()).toBe(key);
  }
});

test("Sheaf's own code is compiled again in another place, or after a change of equal length", () => {
  const copy = at("sheaf");
  const filter = (path: string) => !/\.(map|ts)$/.test(path);
  for (const name of ["bin", "dist", "package.json"]) {
    cpSync(join(ROOT, name), join(copy, name), { recursive: true, filter });
  }
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
  // Two installations with the same code share the cache, but each stack names its own files.
  writeJob("new Error().stack.match(/[^ (]+engine.cjs/)[0]");
  expect(run()).toBe(join(ROOT, "dist/chunks/engine.cjs"));
  expect(run({}, copy)).toBe(join(copy, "dist/chunks/engine.cjs"));
  const engine = join(copy, "dist/chunks/engine.cjs");
  const code = readFileSync(engine, "utf8");
  writeFileSync(engine, code.replace('"use strict";', 'throw "mine";'));
  expect(run({}, copy)).toContain("mine");
});

test("SHEAF_CACHE=off writes nothing", () => {
  writeJob('"one"');
  expect(run({ SHEAF_CACHE: "off", XDG_CACHE_HOME: at("cache") })).toBe("one");
  expect(existsSync(at("cache"))).toBe(false);
});

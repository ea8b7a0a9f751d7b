import { chmod, cp, readFile, rename, symlink, truncate } from "node:fs/promises";
import { createRequire } from "node:module";
import { afterAll, beforeAll, expect, test } from "vitest";
import { buildRuntime, JobFolder, jobSource } from "../../../../test/support/job-folder.ts";
import { SHIPPED_BYTES_MAX } from "../../../base/limits.ts";
import { bundleJob } from "../bundle-job.ts";
import type { JobBundle, RuntimeModules } from "../job-bundle.ts";
import { loadBundle } from "../load-bundle.ts";
import { packBundle, unpackBundle } from "../packed-bundle.ts";
import { describeUserError } from "../user-error.ts";
import { receiveBundle } from "./shipment-folder.ts";

let root: JobFolder;
let runtime: RuntimeModules;

beforeAll(async () => {
  root = await JobFolder.create();
  runtime = await buildRuntime(root);
});
afterAll(() => root.remove());

/** A project whose job returns `value` from its `map`. */
function project(value: string, before: string, files: Record<string, string> = {}) {
  const imports = `import * as fs from "node:fs"; const read = (path) => fs.readFileSync(path, "utf8");`;
  const map = `async map() { return ${value}; }`;
  return root.folder({ "job.ts": jobSource({ before: `${imports}\n${before}`, map }), ...files });
}

/** The bundle as a worker has it. Unless `isShared`, the project's path no longer exists. */
async function sent(folder: JobFolder, files: string[] = [], isShared = false): Promise<JobBundle> {
  const { bytes } = packBundle(
    await bundleJob("job.ts", folder.path, { leavesMachine: true, files }),
  );
  if (!isShared) await rename(folder.path, `${folder.path}.away`);
  return await receiveBundle(bytes, `${folder.path}.worker`);
}

async function result(bundle: JobBundle): Promise<unknown> {
  const { steps } = await loadBundle(bundle, { runtime });
  return await (steps[0]!.job.definition.map as unknown as () => unknown)();
}

test("--file: a job opens files and folders by their relative paths, in all usual ways", async () => {
  const outside = await root.folder({ "far.txt": "far" });
  const folder = await project(
    `[top, await readFile("./data/deep/b.txt", "utf8"), fs.readdirSync("data"), read("far.txt"),
      read("new.txt"), read(join(process.cwd(), "a.txt")), read(resolve("a.txt")),
      read(join(import.meta.dirname, "a.txt")), read(new URL("data/" + "deep/b.txt", import.meta.url)),
      String(execSync("./run.sh")), (await promisify(execFile)("cat", ["a.txt"])).stdout, old]`,
    `import { readFile } from "fs/promises"; import { join, resolve } from "node:path";
     import { execFile, execSync } from "node:child_process"; import { promisify } from "node:util";
     import old from "./old.cjs"; const top = read("a.txt");`,
    {
      "a.txt": "a",
      "v7.txt": "v7",
      "data/deep/b.txt": "b",
      "run.sh": "#!/bin/sh\nprintf ran",
      "old.cjs": 'module.exports = require("fs").readFileSync("a.txt", "utf8");',
    },
  );
  await chmod(folder.file("run.sh"), 0o700);
  const files = ["a.txt", "data/", "a.txt", outside.file("far.txt"), "v7.txt#new.txt", "run.sh"];
  const expected = ["a", "b", ["deep"], "far", "v7", "a", "a", "a", "b", "ran", "a", "a"];
  expect(await result(await sent(folder, files))).toEqual(expected);
});

test.each([[[]], [["a.txt"]]])("a file that was not sent names the flag (%j)", async (files) => {
  const folder = await project('fs.readFileSync("b.txt")', "", { "a.txt": "", "b.txt": "" });
  const bundle = await sent(folder, files);
  const error = await result(bundle).catch((thrown: unknown) => thrown);
  expect(describeUserError(error, bundle).message).toMatch(/: --file b\.txt$/);
  expect(bundle.warnings.join().includes("add --file b.txt")).toBe(files.length === 0);
});

test.each([
  [["none.txt"], "there is no file"],
  [["a.txt", "b.txt#a.txt"], "Give one of them another name"],
  [["a.txt", "b.txt#a.txt/b"], "Give one of them another name"],
  [["a.txt#../a"], 'after "#" comes a name'],
  [["s3://bucket/a.txt"], "Download it first"],
  [["large"], "may have 128 MB and 10,000 files"],
  [[""], "takes a path"],
])("--file refuses %j", async (files, words) => {
  const folder = await project("1", "", { "a.txt": "", "b.txt": "", large: "" });
  await truncate(folder.file("large"), SHIPPED_BYTES_MAX + 1);
  await expect(bundleJob("job.ts", folder.path, { files })).rejects.toThrow(words);
});

test("a file beside a module travels unasked; large and missing ones and folders stay", async () => {
  const urls = ["large", "missing", "lib/"].map((it) => `new URL("${it}", import.meta.url).href`);
  const folder = await project(`[read(table), ${urls}]`, 'import { table } from "./lib/t.ts";', {
    "lib/t.ts":
      'import { URL } from "url"; export const table = new URL("../é t.csv", import.meta.url);',
    "é t.csv": "table",
    large: "",
  });
  await truncate(folder.file("large"), SHIPPED_BYTES_MAX + 1);
  const bundle = await sent(folder);
  const originals = ["large", "missing", "lib/"].map((it) => `file://${folder.path}/${it}`);
  expect(await result(bundle)).toEqual(["table", ...originals]);
  expect(bundle.warnings).toEqual([expect.stringMatching(/^large does not travel/)]);
});

test("on a shared disk, a job writes to the original of a file beside its module", async () => {
  const append = 'fs.appendFileSync(new URL("log.txt", import.meta.url), "b")';
  const folder = await project(append, "", { "log.txt": "a" });
  await result(await sent(folder, [], true));
  expect(await readFile(folder.file("log.txt"), "utf8")).toBe("ab");
});

test("packages find their addons, their files and their linked dependencies", async () => {
  const store = "node_modules/.pnpm/loader/node_modules";
  const folder = await project(
    "[typeof native.extractStrings, wasm, modern, loader('dep')]",
    ["native", "wasm", "modern", "loader"].map((it) => `import ${it} from "${it}";`).join(""),
    {
      "node_modules/native/package.json": '{ "optionalDependencies": { "binary": "1" } }',
      "node_modules/native/index.js":
        'module.exports = require(process.env.UNSET ?? "binary/a.node");',
      "node_modules/wasm/index.js":
        'module.exports = require("fs").readFileSync(__dirname + "/a.wasm", "utf8");',
      "node_modules/wasm/a.wasm": "wasm",
      "node_modules/modern/index.js": `import { createRequire } from "module";
        export default createRequire(import.meta.url)("./a.json");`,
      "node_modules/modern/a.json": '"modern"',
      [`${store}/loader/package.json`]: '{ "dependencies": { "dep": "1" } }',
      [`${store}/loader/index.js`]: "module.exports = (name) => require(name);",
      "node_modules/.pnpm/dep/node_modules/dep/index.js": 'module.exports = "dep";',
    },
  );
  const require = createRequire(import.meta.url);
  require("msgpackr-extract");
  const addon = Object.keys(require.cache).find((path) => /msgpackr.*\.node$/.test(path))!;
  await cp(addon, folder.file("node_modules/binary/a.node"));
  await symlink(".pnpm/loader/node_modules/loader", folder.file("node_modules/loader"));
  await symlink("../../dep/node_modules/dep", folder.file(`${store}/dep`));
  const bundle = await sent(folder);
  expect(await result(bundle)).toEqual(["function", "wasm", "modern", "dep"]);
  expect(bundle.warnings).toEqual([expect.stringMatching(/: loader, modern, native, wasm\.$/)]);
});

test("a job finds what it names with createRequire and import.meta.resolve", async () => {
  const folder = await project(
    `[require("a"), createRequire(import.meta.url)("./b.json"), read(require.resolve("c/c.wasm")),
      read(new URL(import.meta.resolve("d/d.wasm")))]`,
    'import { createRequire } from "module"; const require = createRequire(import.meta.url);',
    {
      "node_modules/a/index.js": 'module.exports = "a";',
      "b.json": '"b"',
      "node_modules/c/c.wasm": "c",
      "node_modules/d/d.wasm": "d",
    },
  );
  expect(await result(await sent(folder))).toEqual(["a", "b", "c", "d"]);
});

test.each([
  [0, "does not load on this"],
  [SHIPPED_BYTES_MAX, "is too large to travel"],
])("a native package that a machine cannot use is named (%i bytes)", async (bytes, why) => {
  const folder = await project("fast", 'import fast from "fast";', {
    "node_modules/fast/package.json": '{ "version": "1.2.3" }',
    "node_modules/fast/index.js": 'module.exports = require("./fast.node");',
    "node_modules/fast/fast.node": "",
  });
  await truncate(folder.file("node_modules/fast/fast.node"), bytes);
  await expect(result(await sent(folder))).rejects.toMatchObject({
    code: "JOB_INVALID",
    message: expect.stringMatching(new RegExp(`${why}.*npm install --prefix DIR fast@1.2.3`)),
  });
});

test("unpackBundle refuses files that are cut, or that lead out of their folder", async () => {
  const folder = await project("1", "", { "a.txt": "abc" });
  const text = `${packBundle(await bundleJob("job.ts", folder.path, { files: ["a.txt"] })).bytes}`;
  expect(() => unpackBundle(Buffer.from(text.slice(0, -1)))).toThrow("incomplete");
  const outside = text.replace('"name":"files/a.txt"', '"name":"../a.txt"');
  expect(() => unpackBundle(Buffer.from(outside))).toThrow("not a list of files");
});

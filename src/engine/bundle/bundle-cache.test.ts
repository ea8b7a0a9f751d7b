import { mkdirSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { JobFolder } from "../../../test/support/job-folder.ts";
import { userCache } from "../../base/cache/user-cache.ts";
import { BundleCache } from "./bundle-cache.ts";
import { bundleJob } from "./bundle-job.ts";

let root: JobFolder;

beforeAll(async () => {
  root = await JobFolder.create();
  vi.stubEnv("SHEAF_CACHE", join(root.path, "cache"));
});

afterAll(async () => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  await root.remove();
});

const FILES = {
  "job.ts": 'import { a } from "./lib/a.js";\nexport default a;\n',
  "lib/a.ts": 'import { b } from "./b";\nexport const a = [b];\n',
  "lib/b.js": 'export const b = "old";\n',
};
const NEW = 'export const a = "new", b = "new";\n';

test.each<[string, (lib: string) => void]>([
  ["an import of an import changes", (lib) => writeFileSync(join(lib, "b.js"), NEW)],
  ["a file with a better ending appears", (lib) => writeFileSync(join(lib, "b.ts"), NEW)],
  ["the named file appears", (lib) => writeFileSync(join(lib, "a.js"), NEW)],
  ["an import gets settings", (lib) => writeFileSync(join(lib, "tsconfig.json"), "{}")],
  [
    "an import becomes a link",
    (lib) => {
      writeFileSync(join(lib, "../b.js"), FILES["lib/b.js"]);
      rmSync(join(lib, "b.js"));
      symlinkSync(join(lib, "../b.js"), join(lib, "b.js"));
    },
  ],
])("the bundle of a job with several files is kept until %s", async (_, change) => {
  const { path } = await root.folder(FILES);
  const { code } = await bundleJob("job.ts", path);
  const read = () => new BundleCache(join(path, "job.ts")).read();
  expect(read()?.bundled.code).toBe(code);
  expect(read()?.paths.sort()).toEqual(Object.keys(FILES).map((name) => join(path, name)));
  change(join(path, "lib"));
  expect(read()).toBeUndefined();
});

test.each(["job", "bundle"])("an older %s entry is neither read nor replaced", async (prefix) => {
  const { path } = await root.folder(FILES);
  const name = `${prefix}-${crc32(join(path, "job.ts"))}`;
  const old = Buffer.from(JSON.stringify(["sources", { code: "", map: "", hash: "" }]));
  userCache()!.write(name, () => old);
  const { code } = await bundleJob("job.ts", path);
  expect(new BundleCache(join(path, "job.ts")).read()?.bundled.code).toBe(code);
  expect(userCache()!.read(name)).toEqual(old);
});

const WITH_PACKAGES = {
  "src/job.ts": 'import { a } from "@s/a";\nimport c from "c";\nexport default [a, c];\n',
  "node_modules/@s/a/package.json": '{ "exports": "./lib/a.js", "type": "module" }',
  "node_modules/@s/a/lib/a.js": 'export { b as a } from "./b";\n',
  "node_modules/@s/a/lib/b.js": 'export const b = "old";\n',
  "node_modules/c/package.json": '{ "main": "dist/c.js" }',
  "node_modules/c/dist/other.js": "",
  "node_modules/c/index.js": 'try { module.exports = require("optional"); } catch {}\n',
};

test.each([
  ["a file is rewritten with its size and its time", "node_modules/@s/a/lib/b.js"],
  ["a file with a better ending appears", "node_modules/@s/a/lib/b.ts"],
  ["a manifest changes", "node_modules/@s/a/package.json"],
  ["a nearer copy appears", "src/node_modules/c/index.js"],
  ["a missing main file appears", "node_modules/c/dist/c.js"],
  ["an optional package is installed", "node_modules/optional/index.js"],
  ["an alias is declared", "tsconfig.json"],
])("the bundle of a job with packages is kept until %s", async (_, name) => {
  const { path } = await root.folder(WITH_PACKAGES);
  const read = () => new BundleCache(join(path, "src/job.ts")).read();
  const now = Date.now();
  const clock = vi.spyOn(Date, "now").mockReturnValue(now);
  await bundleJob("src/job.ts", path);
  // So soon after an installation, another change could leave the same stamps.
  expect(read()).toBeUndefined();
  clock.mockReturnValue(now + 60_000);
  const { code, map } = await bundleJob("src/job.ts", path);
  clock.mockRestore();
  writeFileSync(join(path, "output.csv"), "");
  expect(read()?.bundled).toMatchObject({ code, map });

  const file = join(path, name);
  const before = statSync(file, { throwIfNoEntry: false });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, 'export const b = "new";\n');
  if (before) utimesSync(file, before.atime, before.mtime);
  expect(read()).toBeUndefined();
});

const WITH_ALIASES = {
  "tsconfig.json": '{ "extends": ["@s/config", "./base"] }',
  "base.json":
    '{ "compilerOptions": { "baseUrl": "src", "paths": { "@/*": ["new/*", "lib/*"] } } }',
  "node_modules/@s/config/package.json": "{}",
  "node_modules/@s/config/tsconfig.json": "{}",
  "node_modules/c/index.js": "export default 1;\n",
  "src/job.ts": 'import { a } from "@/a";\nimport c from "c";\nexport default [a, c];\n',
  "src/lib/a/index.ts": 'export const a = "old";\n',
};

test.each([
  ["the file of an alias changes", "src/lib/a/index.ts", NEW],
  ["an earlier path of the alias gets a file", "src/new/a.ts", NEW],
  ["a file takes the place of a folder", "src/lib/a.ts", NEW],
  ["a file in the base folder hides a package", "src/c.ts", NEW],
  ["an extended file changes", "base.json", "{}"],
  ["an extended package changes", "node_modules/@s/config/tsconfig.json", "{ }"],
])("the bundle of a job with aliases is kept until %s", async (_, name, text) => {
  const { path } = await root.folder(WITH_ALIASES);
  const read = () => new BundleCache(join(path, "src/job.ts")).read();
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
  const { code } = await bundleJob("src/job.ts", path);
  clock.mockRestore();
  writeFileSync(join(path, "output.csv"), "");
  expect(read()?.bundled.code).toBe(code);
  mkdirSync(dirname(join(path, name)), { recursive: true });
  writeFileSync(join(path, name), text);
  expect(read()).toBeUndefined();
});

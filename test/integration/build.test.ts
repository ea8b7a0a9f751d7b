/**
 * `scripts/build.mjs` in a small project: dist is always a complete build, either the old one or
 * the new one.
 */

import { spawnSync } from "node:child_process";
import {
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
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const project = mkdtempSync(join(tmpdir(), "sheaf-build-"));
afterAll(() => rmSync(project, { recursive: true }));

symlinkSync(join(ROOT, "node_modules"), join(project, "node_modules"));
// Every build uses the same list of binaries.
const { optionalDependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const PACKAGE = { type: "module", optionalDependencies };
write("package.json", JSON.stringify(PACKAGE));
write(
  "tsconfig.build.json",
  JSON.stringify({
    compilerOptions: {
      rootDir: "src",
      outDir: "dist",
      module: "nodenext",
      rewriteRelativeImportExtensions: true,
      declaration: true,
      emitDeclarationOnly: true,
      types: [],
    },
    include: ["src"],
  }),
);
write("src/pages/browser/main.tsx", "document.title = String(1);\n");
write("src/pages/browser/style/page.css", "p { margin: 0 }\n");
write("src/pages/browser/style/icon.svg", "<svg/>\n");
write("src/spark/python/sheaf.py", "pass\n");
write("src/shared.ts", "export const shared = { uses: 0 };\n");
write("src/api/record-calls.ts", "export const recordCalls = (all: object): object => all;\n");
for (const entry of [
  "index",
  "testing",
  "cli/launch",
  "engine/slot/cached-slot-thread",
  "cluster/master/driver/cached-driver-thread",
  "engine/bundle/shipped/load-process",
  "spark/task-runner",
]) {
  const path = `./${"../".repeat(entry.split("/").length - 1)}shared.ts`;
  write(`src/${entry}.ts`, `export { shared } from "${path}";\n`);
}

interface Built {
  readonly status: number | null;
  readonly printed: string;
  readonly refused: string;
}

function write(name: string, text: string): void {
  mkdirSync(dirname(join(project, name)), { recursive: true });
  writeFileSync(join(project, name), text);
}

function build(): Built {
  const script = join(ROOT, "scripts", "build.mjs");
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], {
    cwd: project,
    encoding: "utf8",
  });
  return { status, printed: stdout, refused: stderr };
}

/** The folders that builds have made: `dist`, and temporary ones. */
const folders = (): string[] => readdirSync(project).filter((name) => name.startsWith("dist"));

/** The files of dist. */
function built(): string[] {
  return readdirSync(join(project, "dist"), { recursive: true, encoding: "utf8" }).sort();
}

test("build: dist has declarations and code, no old files, and there are no leftovers beside it", () => {
  write("src/one.ts", "export const one: number = 1;\n");
  expect(build()).toEqual({ status: 0, printed: "", refused: "" });
  expect(built()).toContain("one.d.ts");

  rmSync(join(project, "src/one.ts"));
  expect(build().status).toBe(0);
  // Besides the code, dist has copies of packages and the entry point for CommonJS.
  expect(
    built().filter((name) => !/^(api|build-id|commonjs|packages|THIRD-PARTY)\b/.test(name)),
  ).toEqual([
    "chunks",
    "chunks/launch.cjs",
    "chunks/launch.cjs.map",
    "cli",
    "cli/launch.cjs",
    "cli/launch.d.ts",
    "cluster",
    "cluster/master",
    "cluster/master/driver",
    "cluster/master/driver/cached-driver-thread.cjs",
    "cluster/master/driver/cached-driver-thread.d.ts",
    "engine",
    "engine/bundle",
    "engine/bundle/shipped",
    "engine/bundle/shipped/load-process.cjs",
    "engine/bundle/shipped/load-process.d.ts",
    "engine/slot",
    "engine/slot/cached-slot-thread.cjs",
    "engine/slot/cached-slot-thread.d.ts",
    "index-for-jobs.js",
    "index.cjs",
    "index.d.ts",
    "index.js",
    "pages",
    "pages/browser",
    "pages/browser/main.d.ts",
    "pages/icon.svg",
    "pages/page.css",
    "pages/page.js",
    "shared.d.ts",
    "spark",
    "spark/python",
    "spark/python/sheaf.py",
    "spark/task-runner.cjs",
    "spark/task-runner.d.ts",
    "testing-for-jobs.js",
    "testing.cjs",
    "testing.d.ts",
    "testing.js",
  ]);
  expect(folders()).toEqual(["dist"]);
});

test("build: runs again only if something has changed", () => {
  const folder = () => statSync(join(project, "dist")).ino;
  expect(build().status).toBe(0);
  const first = folder();
  expect(build().status).toBe(0);
  expect(folder()).toBe(first);
  write("src/two.ts", "export const two: number = 2;\n");
  expect(build().status).toBe(0);
  expect(built()).toContain("two.d.ts");
  rmSync(join(project, "src/two.ts"));
  expect(build().status).toBe(0);
  expect(built()).not.toContain("two.d.ts");
});

test("build: a file that several entries import is one module, with a source map", async () => {
  expect(build().status).toBe(0);
  const load = async (name: string) =>
    (await import(pathToFileURL(join(project, "dist", name)).href)) as { shared: object };
  expect((await load("index.js")).shared).toBe((await load("cli/launch.cjs")).shared);
  const map = JSON.parse(
    readFileSync(join(project, "dist/chunks/launch.cjs.map"), "utf8"),
  ) as object;
  expect(map).toMatchObject({ sources: ["../../src/shared.ts"] });
});

test("build: refuses imports of packages that users would not have", () => {
  write("src/index.ts", 'import "yaml";\nexport { shared } from "./shared.ts";\n');
  const { status, refused } = build();
  expect(status).toBe(1);
  expect(refused).toMatch(/imports yaml, which a user of the package does not have/);
  write("package.json", JSON.stringify({ ...PACKAGE, dependencies: { yaml: "*" } }));
  expect(build()).toEqual({ status: 0, printed: "", refused: "" });
});

test("build: dist stays unchanged if the source does not compile", () => {
  expect(build().status).toBe(0);
  const before = built();
  write("src/three.ts", 'export const three: number = "3";\n');
  const { status, printed } = build();
  expect(status).not.toBe(0);
  expect(printed).toContain("src/three.ts");
  expect(built()).toEqual(before);
  expect(folders()).toEqual(["dist"]);
});

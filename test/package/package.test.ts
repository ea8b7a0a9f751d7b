/**
 * The published package. Its tarball is installed in an empty project, where a job compiles with
 * the published types and runs, and `sheaf init` makes another project.
 */

import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PAGE_FILES } from "../../src/pages/page-files.ts";
import { allPages, linksOf } from "../docs/support/pages.ts";
import { INSTALL_TIMEOUT_MS, type PackedFile, pack, ROOT, UserProject } from "./user-project.ts";

const project = new UserProject();
let files: readonly PackedFile[] = [];

beforeAll(() => {
  const packed = pack(project.path);
  files = packed.files;
  project.write("package.json", '{ "name": "user", "private": true, "type": "module" }\n');
  project.install([packed.tarball, "typescript-5.4@npm:typescript@5.4.5"]);
}, INSTALL_TIMEOUT_MS);

afterAll(() => project.remove());

const JOB = `import { type ByteView, defineJob, int, string, sum, text, textOutput } from "sheaf";

/** A Buffer in a program without the types of Node. */
export const bytesOf = (view: ByteView): Uint8Array => view.bytes.subarray(view.start, view.end);

export const output = textOutput<string, number>({ line: (word, count) => word + ": " + count });

export default defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    for (const word of line.split(" ")) emit(word, 1);
  },
  combine: sum,
  reduce: sum,
  output,
});
`;

/**
 * The strictest settings: all type declarations are checked, without those of Node and browsers.
 */
const COMPILER_OPTIONS = {
  module: "nodenext",
  target: "es2023",
  lib: ["es2023"],
  types: [],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  declaration: true,
  isolatedModules: true,
  skipLibCheck: false,
  // Only the compiler's own declarations, which take most of the time.
  skipDefaultLibCheck: true,
  noEmit: true,
};

function writeConfig(options: object = {}): void {
  const compilerOptions = { ...COMPILER_OPTIONS, ...options };
  project.write("tsconfig.json", JSON.stringify({ compilerOptions, files: ["job.ts"] }));
}

describe("the tarball", () => {
  test("has the code, its types, the examples and the pages, but no tests and no source", () => {
    const folders = new Set(files.map(({ path }) => path.replace(/\/.*/, "/")));
    expect([...folders].sort()).toEqual([
      "ARCHITECTURE.md",
      "CONTRIBUTING.md",
      "LICENSE",
      "README.md",
      "SECURITY.md",
      "bench/",
      "bin/",
      "dist/",
      "docs/",
      "examples/",
      "package.json",
      "proto/",
      "scripts/",
    ]);
    const paths = files.map(({ path }) => path);
    expect(paths.filter((path) => path.startsWith("scripts/"))).toEqual(["scripts/prepare.mjs"]);
    expect(paths).toContain("bin/sheaf");
    expect(paths).toContain("bin/package.json");
    expect(paths).toContain("dist/index.js");
    expect(paths).toContain("dist/index.d.ts");
    expect(paths).toContain("dist/testing.js");
    expect(paths).toContain("dist/cli/launch.cjs");
    expect(paths).toContain("examples/word-count.ts");
    expect(paths.filter((path) => /test\.|\.map$|(^|\/)\./.test(path))).toEqual([]);
    const code = paths.filter((path) => /^dist\/(?!packages\/|commonjs\/package)/.test(path));
    const isCode = (path: string) => /\.(c?js|d\.ts)$|^dist\/spark\/python\/.+\.py$/.test(path);
    // It also has what the pages load, and the licences of all bundled packages.
    expect(code.filter((path) => !isCode(path)).sort()).toEqual([
      "dist/THIRD-PARTY.txt",
      "dist/build-id.txt",
      "dist/pages/icon.svg",
      "dist/pages/page.css",
    ]);
  });

  test("has the web pages built, in less than 100 KB compressed", () => {
    const sizes = Object.keys(PAGE_FILES).map(
      (name) => gzipSync(project.read(`node_modules/sheaf/dist/pages/${name}`)).length,
    );
    expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(100_000);
  });

  test("has all files that its README links to, and the pages that the help names", () => {
    const paths = new Set(files.map(({ path }) => path));
    const readme = allPages().find(({ path }) => path === "README.md")!;
    const links = linksOf(readme).filter((link) => !/^(\w+:|#)/.test(link));
    expect(links.length).toBeGreaterThan(5);
    expect(links.filter((link) => !paths.has(link.replace(/#.*/, "")))).toEqual([]);
    expect(paths).toContain("docs/how-to/s3.md");
  });

  test("installs no package that runs a script, which some users do not allow", () => {
    const { packages } = JSON.parse(project.read("package-lock.json")) as {
      packages: Readonly<Record<string, { hasInstallScript?: boolean }>>;
    };
    const names = Object.keys(packages);
    expect(names).toContain("node_modules/sheaf");
    expect(names.filter((name) => packages[name]?.hasInstallScript === true)).toEqual([]);
  });

  test("installs no package that only the tests need", () => {
    const list = project.run(["npm", "ls", "--all", "--parseable"]).output;
    const names = list.split("\n").map((path) => path.replace(/.*node_modules\//, ""));
    for (const name of ["vitest", "esbuild", "fast-check", "htmlparser2", "ts-proto"]) {
      expect(names).not.toContain(name);
    }
  });
});

describe("a job of a user's", () => {
  test("compiles with the published types, without the types of Node, in the strictest mode", () => {
    project.write("job.ts", JOB);
    writeConfig();
    expect(project.check()).toEqual({ status: 0, output: "" });
  });

  test("compiles with the types of the browser as well", () => {
    writeConfig({ lib: ["es2023", "dom"] });
    expect(project.check()).toEqual({ status: 0, output: "" });
  });

  /** The compiler settings of projects with ES modules, and of those with CommonJS. */
  test.each([
    ["node10", "commonjs", { module: "commonjs", moduleResolution: "node10" }],
    ["node16, CommonJS", "commonjs", { module: "node16" }],
    ["nodenext, CommonJS", "commonjs", { module: "nodenext" }],
    ["nodenext", "module", { module: "nodenext" }],
    ["bundler", "commonjs", { module: "esnext", moduleResolution: "bundler" }],
  ])("compiles with %s, by TypeScript 5.4 and by the current one", (_name, type, options) => {
    project.write("as/package.json", JSON.stringify({ type }));
    const testing = 'import { testJob } from "sheaf/testing";\nexport const tested = testJob;\n';
    project.write("as/job.ts", `${testing}${JOB}`);
    const compilerOptions = { ...COMPILER_OPTIONS, target: "es2022", lib: ["es2023"], ...options };
    project.write("as/tsconfig.json", JSON.stringify({ compilerOptions, files: ["job.ts"] }));
    const old = join(project.path, "node_modules/typescript-5.4/bin/tsc");
    expect(project.check("as", old)).toEqual({ status: 0, output: "" });
    // The current compiler does not support node10.
    if (options.module !== "commonjs")
      expect(project.check("as")).toEqual({ status: 0, output: "" });
  });

  test("with a mistake does not compile", () => {
    project.write("job.ts", JOB.replace("emit(word, 1)", 'emit(word, "1")'));
    writeConfig();
    const { status, output } = project.check();
    expect(status).not.toBe(0);
    expect(output).toMatch(/^job\.ts\(12,\d+\): error TS2345: .*'string'.*'number'/);
  });

  test("runs with npx", () => {
    project.write("job.ts", JOB);
    project.write("input.txt", "to be or\nnot to be\n");
    const ended = project.run(["npx", "sheaf", "run", "job.ts", "input.txt", "-o", "out"]);
    expect(ended.status, ended.output).toBe(0);
    expect(project.read("out/part-00000")).toBe("be: 2\nnot: 1\nor: 1\nto: 2\n");
  });

  test("runs from a program", () => {
    project.write(
      "program.js",
      `import { ByteView, run } from "sheaf";
import { testJob } from "sheaf/testing";
const result = await run("job.ts", { inputs: ["input.txt"], output: "from-program" });
console.log(result.counters.task.MAP_OUTPUT_RECORDS, typeof testJob, ByteView.name);
`,
    );
    const { status, output } = project.run(["node", "program.js"]);
    expect({ status, output }).toEqual({ status: 0, output: "6 function ByteView\n" });
  });

  test("runs from a CommonJS program, without a warning", () => {
    project.write(
      "program.cjs",
      `const { ByteView, run } = require("sheaf");
const { testJob } = require("sheaf/testing");
import("sheaf").then((module) => console.log(module.run === run, typeof testJob, ByteView.name));
`,
    );
    const { status, output } = project.run(["node", "program.cjs"]);
    expect({ status, output }).toEqual({ status: 0, output: "true function ByteView\n" });
  });

  test.each(["esm", "cjs"])(
    "cannot run from a program that contains Sheaf in its bundle, as %s",
    (format) => {
      const program =
        'import { run } from "sheaf"; run("job.ts", { inputs: [], output: "bundled" })';
      project.write("bundled.js", `${program}.catch(({ message }) => console.log(message));\n`);
      const words = ["bundled.js", "--bundle", "--platform=node", `--format=${format}`];
      const outfile = `bundled/program.${format === "esm" ? "mjs" : "cjs"}`;
      const esbuild = join(ROOT, "node_modules/esbuild/bin/esbuild");
      const built = project.run([esbuild, ...words, `--outfile=${outfile}`, "--log-level=error"]);
      expect(built).toEqual({ status: 0, output: "" });
      const { status, output } = project.run(["node", outfile]);
      expect({ status, output }).toEqual({
        status: 0,
        output: expect.stringMatching(/^Cannot run a job: Sheaf was bundled .* --external:sheaf/),
      });
    },
  );

  test("can import only public modules", () => {
    project.write("private.js", 'import "sheaf/dist/local/run.js";\n');
    expect(project.run(["node", "private.js"]).output).toContain("ERR_PACKAGE_PATH_NOT_EXPORTED");
  });

  test("may be an example of the package", () => {
    const examples = "node_modules/sheaf/examples";
    const words = ["run", `${examples}/word-count.ts`, `${examples}/data/notes`, "-o", "notes"];
    const { status, output } = project.run(["npx", "sheaf", ...words]);
    expect(status, output).toBe(0);
    expect(project.read("notes/part-00000")).toContain("\t");
  });
});

describe("sheaf init", () => {
  test(
    "makes a project that installs, passes its test and its check, and runs",
    () => {
      const init = project.run(["npx", "sheaf", "init", "app"]);
      expect(init.status, init.output).toBe(0);
      project.install([], "app");
      for (const words of [
        ["npm", "test"],
        ["npm", "start"],
        ["npm", "run", "check"],
      ]) {
        const { status, output } = project.run(words, "app");
        expect(status, `${words.join(" ")}:\n${output}`).toBe(0);
      }
      expect(project.read("app/out/counts.csv")).toContain("sheaf,2\n");
    },
    INSTALL_TIMEOUT_MS,
  );
});

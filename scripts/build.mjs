/**
 * Builds src into dist. tsc checks the types and writes the declarations. rolldown joins the code
 * into a few files, because each file that a run loads takes time in each of its threads. Running
 * jobs and tests read files from dist when they start a thread. So everything is compiled into
 * another folder, which then replaces dist in one step. If nothing has changed since the last
 * build, nothing is built. `--no-check` skips the check of types, which takes half of the time.
 */

import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { isBuiltin } from "node:module";
import { isAbsolute, join, resolve } from "node:path";
import process from "node:process";
import { rolldown } from "rolldown";
import { computeBuildId } from "./build-id.mjs";
import { commonJsPlugin, DEFINES } from "./commonjs-chunks.mjs";
import { copiedPackagesPlugin, copyPackages } from "./copied-packages.mjs";
import { buildPages } from "./pages.mjs";
import { addPublicModules } from "./public-modules.mjs";
import { splitDeclarationsPlugin } from "./split-declarations.mjs";
import { thirdPartyNotices } from "./third-party.mjs";

const PUBLIC = ["index", "testing"];
/**
 * The modules that are loaded by their names: the public ones, the command line, and the entries of
 * threads and processes.
 */
const ENTRIES = [
  ...PUBLIC,
  "api/record-calls",
  "cli/launch",
  "engine/slot/cached-slot-thread",
  "cluster/master/driver/cached-driver-thread",
  "engine/bundle/shipped/load-process",
  "spark/task-runner",
];

/**
 * The files in dist/chunks that contain most of the code, each with the modules that need it. These
 * modules are files of their own. A chunk contains everything that its modules import and that is
 * in no chunk before it. So no chunk needs a later one. Modules that are in none of these chunks
 * get a file of their own, or are joined with modules that are loaded at the same times.
 */
const CHUNKS = {
  launch: ["cli/launch"],
  engine: ["index", "testing", "engine/slot/slot-thread"],
  local: ["local/run"],
  flow: ["engine/query/operators/flow-code"],
  operators: ["flow-attempts", "flow-sample"].map((name) => `engine/query/operators/${name}`),
  parquet: ["parquet-file", "parquet-fields", "pruning/pruner", "table-schema"].map(
    (name) => `formats/parquet/${name}`,
  ),
  driver: ["cluster/master/driver/driver-thread"],
  "command-line": ["cli/main", "cli/run/run-command"],
  s3: ["files/stores/s3/s3-sdk"],
  cluster: ["cli/run/cluster-run-command", "cli/cluster/cluster-command"],
  pages: ["cli/ui/ui-command"],
};

const PLANNER = ["dataset-program", "optimize-plan"].map((name) => `engine/plan/dataset/${name}`);

/**
 * A thread may need any of the `parts` without the others. So what two of them import is in the
 * chunk of `owner`.
 */
const INDEPENDENT = [
  {
    owner: "engine/slot/slot-thread",
    parts: [CHUNKS.local, [...CHUNKS.flow, ...CHUNKS.operators], CHUNKS.parquet],
  },
  { owner: "engine/query/operators/flow-code", parts: [PLANNER, CHUNKS.operators] },
];

/** Slots need these, and would load another large chunk for them. */
const ALSO_IN_ENGINE = [
  "api/scan",
  "base/fine-date",
  "engine/task/attempt-metrics",
  "engine/task/task-files",
  "base/package-facts",
  "base/paths/rename",
  "files/commit/one-file/join-parts",
  "files/commit/step-runs",
  "formats/records/destination",
];

/**
 * Packages that are joined with our code. To load a file takes about a millisecond, and gRPC has a
 * hundred files. All other packages are dependencies, or are copied (`copied-packages.mjs`).
 */
const JOINED = new RegExp(
  `^(${[
    ...["hyparquet", "hyparquet-writer", "fzstd", "@uwdata/(flechette|wk-geojson)"],
    ...[
      "@grpc/(grpc-js|proto-loader)",
      "@js-sdsl/ordered-map",
      "@bufbuild/protobuf",
      "commander",
      "msgpackr",
    ],
    ...["@exodus/bytes", "chardet", "encoding-sniffer"],
    ...[
      "@babel/parser",
      "eslint-scope",
      "estraverse",
      "get-tsconfig",
      "resolve-pkg-maps",
      "magic-string",
      "@jridgewell/sourcemap-codec",
    ],
    // What opens a browser, and the packages that it consists of.
    ...["open", "default-browser(-id)?", "bundle-name", "run-applescript", "define-lazy-prop"],
    ...["is-(in-ssh|inside-container|docker|wsl)", "(powershell|wsl)-utils"],
    // Decompressors, and the reader of zip archives.
    ...["snappyjs", "xz-decompress", "zstddec", "yauzl", "pend"],
    // The reader of Hadoop's XML files, and the packages that it consists of.
    ...["htmlparser2", "entities", "dom(elementtype|handler|utils|-serializer)"],
    // The writer of the archive for Spark.
    ...["yazl", "buffer-crc32"],
    // AWS's library, and the packages that it consists of.
    ...["@aws-sdk/[^/]+", "@smithy/[^/]+", "@aws/[^/]+"],
  ].join("|")})(/|$)`,
);

/**
 * The files that a build depends on, besides this script. The lock file stands for the installed
 * packages.
 */
const SOURCES = [
  "src",
  "scripts/build-id.mjs",
  "scripts/commonjs-chunks.mjs",
  "scripts/copied-packages.mjs",
  "scripts/copied",
  "scripts/pages.mjs",
  "scripts/public-modules.mjs",
  "scripts/split-declarations.mjs",
  "scripts/third-party.mjs",
  "tsconfig.json",
  "tsconfig.build.json",
  "package.json",
  "package-lock.json",
];

// This folder is beside dist, because source maps contain paths relative to their own.
const fresh = `dist.${process.pid}`;
const stale = `${fresh}.old`;

if (isUpToDate()) process.exit();
const begun = new Date();
try {
  const isBuilt = writeDeclarations() && (await writeCode());
  if (isBuilt) {
    // Files that change during this build are part of the next one.
    utimesSync(fresh, begun, begun);
    if (existsSync("dist")) renameSync("dist", stale);
    renameSync(fresh, "dist");
  }
  process.exitCode = isBuilt ? 0 : 1;
} finally {
  for (const folder of [fresh, stale]) rmSync(folder, { recursive: true, force: true });
}

/** Whether no file has changed since the last build began. */
function isUpToDate() {
  const last = statSync("dist", { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const paths = SOURCES.flatMap((path) => {
    if (!existsSync(path)) return [];
    // The time of a folder changes when a file is added or removed.
    const within = statSync(path).isDirectory() ? readdirSync(path, { recursive: true }) : [];
    return [path, ...within.map((name) => join(path, name))];
  });
  return [import.meta.filename, ...paths].every((path) => statSync(path).mtimeMs < last);
}

function writeDeclarations() {
  const tsc = ["node_modules/typescript/bin/tsc", "-p", "tsconfig.build.json", "--outDir", fresh];
  if (process.argv.includes("--no-check")) tsc.push("--noCheck");
  return spawnSync(process.execPath, tsc, { stdio: "inherit" }).status === 0;
}

async function writeCode() {
  const entries = Object.fromEntries(ENTRIES.map((name) => [name, sourceOf(name)]));
  const chunks = new Map();
  try {
    const code = await rolldown({
      input: entries,
      platform: "node",
      external: (id) => !(id.startsWith(".") || isAbsolute(id) || JOINED.test(id)),
      transform: { target: "node26", define: DEFINES },
      // Unused code of ES modules is left out.
      resolve: { mainFields: ["module", "main"] },
      preserveEntrySignatures: "allow-extension",
      plugins: [
        chunksPlugin(chunks),
        copiedPackagesPlugin,
        splitDeclarationsPlugin,
        commonJsPlugin,
        noProtoLoaderPlugin(),
      ],
    });
    // The code is not minified, because stack traces would lose the names of functions.
    const { output } = await code.write({
      dir: fresh,
      format: "cjs",
      strict: true,
      entryFileNames: "[name].cjs",
      // A module that finds a file relative to its own URL is one folder below src, and must be one
      // folder below dist.
      chunkFileNames: "chunks/[name].cjs",
      codeSplitting: {
        includeDependenciesRecursively: false,
        groups: [{ name: (module) => chunks.get(module) ?? null, debugName: "chunks" }],
      },
      comments: { legal: true, annotation: false, jsdoc: false },
      sourcemap: true,
    });
    await code.close();
    refuseStrangers(output);
    const exportsOf = (name) => output.find(({ fileName }) => fileName === `${name}.cjs`).exports;
    addPublicModules(fresh, new Map(PUBLIC.map((name) => [name, exportsOf(name)])));
    cpSync("src/spark/python", `${fresh}/spark/python`, { recursive: true });
    writeFileSync(`${fresh}/build-id.txt`, computeBuildId());
    const joined = output.flatMap(({ moduleIds = [] }) => moduleIds);
    const pages = await buildPages(fresh);
    const notices = thirdPartyNotices([...joined, ...pages, ...copyPackages(fresh)]);
    writeFileSync(`${fresh}/THIRD-PARTY.txt`, notices);
    return true;
  } catch (failure) {
    console.error(failure.message);
    return false;
  }
}

/**
 * Throws if the code imports a package that is not a dependency. In a checkout, all packages are
 * installed, but users have only the dependencies.
 */
function refuseStrangers(output) {
  const { dependencies = {} } = JSON.parse(readFileSync("package.json", "utf8"));
  const files = new Set(output.map(({ fileName }) => fileName));
  for (const { fileName, imports = [], dynamicImports = [] } of output) {
    const strangers = [...imports, ...dynamicImports].filter((id) => {
      const [name] = /^(@[^/]+\/)?[^/]+/.exec(id) ?? [id];
      return !(files.has(id) || isBuiltin(id) || name in dependencies);
    });
    if (strangers.length === 0) continue;
    throw new Error(
      `${fileName} imports ${strangers.join(", ")}, which a user of the package does not have: ` +
        "join it (JOINED in scripts/build.mjs), or add it to the dependencies.",
    );
  }
}

/**
 * gRPC loads this package for services of its own, which Sheaf never starts. Users do not have it,
 * so a bundler that follows `run()` into gRPC would fail at it.
 */
function noProtoLoaderPlugin() {
  const id = "\0no-proto-loader";
  return {
    name: "no-proto-loader",
    resolveId: (name) => (name === "@grpc/proto-loader" ? id : null),
    load: (name) => (name === id ? "module.exports = {};" : null),
  };
}

/** Finds the chunk of each module after all modules are read. */
function chunksPlugin(chunks) {
  const importsOf = new Map();
  const byThemselves = new Set([...ENTRIES, ...Object.values(CHUNKS).flat()].map(sourceOf));
  const assignImports = (module, chunk) => {
    for (const imported of importsOf.get(module) ?? []) {
      if (chunks.has(imported) || byThemselves.has(imported) || !importsOf.has(imported)) continue;
      chunks.set(imported, chunk);
      assignImports(imported, chunk);
    }
  };
  return {
    name: "chunks",
    moduleParsed({ id, importedIds }) {
      importsOf.set(id, [...importedIds]);
    },
    buildEnd() {
      importsOf.get(sourceOf("engine/slot/slot-thread"))?.push(...ALSO_IN_ENGINE.map(sourceOf));
      const reach = (names) => {
        const modules = new Set(names.map(sourceOf));
        for (const module of modules) for (const it of importsOf.get(module) ?? []) modules.add(it);
        return [...modules];
      };
      for (const { owner, parts } of INDEPENDENT) {
        const reached = parts.flatMap(reach);
        const shared = reached.filter((module, index) => reached.indexOf(module) !== index);
        importsOf.get(sourceOf(owner))?.push(...shared);
      }
      for (const [chunk, modules] of Object.entries(CHUNKS))
        for (const name of modules) assignImports(sourceOf(name), chunk);
    },
  };
}

function sourceOf(name) {
  return resolve("src", `${name}.ts`);
}

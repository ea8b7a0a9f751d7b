/**
 * Bundles a job file: esbuild turns the user's TypeScript, its imports and its npm dependencies
 * into one ES module with a source map. Errors refer to the lines of the user's files.
 */

import { createHash } from "node:crypto";
import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { BuildOptions, BuildResult, Message, Metafile, Plugin } from "esbuild";
import { splitBundle } from "../../base/bundle-files.ts";
import { jobInvalid } from "../../base/error.ts";
import { JOB_CODE_BYTES_MAX } from "../../base/limits.ts";
import { noteUsedPaths } from "../../base/used-paths.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { BundleCache } from "./bundle-cache.ts";
import {
  compileFailure,
  esbuildFailure,
  isAboutMetadata,
  isAboutRequire,
  isBuildFailure,
  isTypeofRequire,
  LOG_OVERRIDES,
  machineOnlyImports,
  optionalPackages,
  warningsToShow,
  warningText,
} from "./bundle-error.ts";
import {
  ADDRESS_DEFINES,
  addressPlugin,
  runtimePlugin,
  sourcePlugin,
  usesAddresses,
  withoutAddressImport,
} from "./bundle-plugin.ts";
import { COMMON_JS, installedFiles, installedPlugin } from "./installed-packages.ts";
import { type JobBundle, mayMakeDataset } from "./job-bundle.ts";
import { findJobFile, namedExportModule } from "./job-file.ts";
import { displayPath, jobName } from "./job-name.ts";
import { withNames } from "./kept-names.ts";
import { withCheckpoints } from "./mappings.ts";
import { plainModule } from "./module-text.ts";
import type { Shipping } from "./shipped/shipping.ts";
import { withoutLargePackages } from "./source-map.ts";
import { type TsconfigPluginMaker, tsconfigPluginFor } from "./tsconfig/needs-tsconfig.ts";

export type { JobBundle } from "./job-bundle.ts";

/** The helper that esbuild adds for a `require()` of a module that is not in the bundle. */
const USES_REQUIRE = /^var __require = /m;
/** A source in the map that is not a path, such as `sheaf-address:...` or `webpack://...`. */
const HAS_SCHEME = /^[a-z][a-z0-9+.-]+:/i;

/** Bundled code that may open files. */
const MAY_OPEN_FILES = /\b__sheaf_|"(?:node:)?fs\b/;

/** Where a bundle will run. */
export interface BundleOptions {
  /**
   * Whether the job will run on other machines. Then the bundle must contain all modules that the
   * job's own files load. False by default.
   */
  readonly leavesMachine?: boolean;
  /** The paths of `--file`. */
  readonly files?: readonly string[] | undefined;
  /** The text to bundle in the place of the job file's own. */
  readonly source?: string | undefined;
  /** Set if there is only `source`, and no file. */
  readonly isInMemory?: boolean;
  /** See `ModuleText`. */
  readonly isPlain?: boolean;
}

/**
 * Bundles the job file at `entryPath`, relative to `cwd`, without running it.
 *
 * @throws SheafError `JOB_INVALID` when there is no such file, when the file or one of its imports
 *   does not compile, or when an import cannot be found or sent; the message shows the line.
 */
export async function bundleJob(
  entryPath: string,
  cwd = process.cwd(),
  options: BundleOptions = {},
): Promise<JobBundle> {
  const { leavesMachine = false, files = [], source: text, isInMemory, isPlain } = options;
  const { entry, source } = (await namedExportModule(entryPath, cwd)) ?? {
    entry: isInMemory ? resolve(cwd, entryPath) : await findJobFile(entryPath, cwd),
    source: text,
  };
  const names = { entry, entryName: jobName(resolve(cwd, entryPath)), cwd };
  const hasFiles = !Array.isArray(files) || files.length > 0;
  const cache = source === undefined && !hasFiles ? new BundleCache(entry) : undefined;
  const cached = cache?.read();
  if (cached !== undefined && !(leavesMachine && MAY_OPEN_FILES.test(cached.bundled.code))) {
    noteUsedPaths("code", () => cached.paths);
    return { ...cached.bundled, ...names, warnings: [] };
  }
  const shipping =
    leavesMachine || hasFiles
      ? new (await import("./shipped/shipping.ts")).Shipping(files, cwd, leavesMachine)
      : undefined;
  const given = source === undefined ? [] : [sourcePlugin(entry, source), addressPlugin];
  const quick = await withQuickCode(
    isPlain && shipping === undefined
      ? { ...plainModule(entry, source!), metafile: { inputs: {}, outputs: {} }, warnings: [] }
      : await build(entry, cwd, given, shipping),
  );
  const output = await withNames(quick, entry);
  noteUsedPaths("code", () =>
    Object.keys(output.metafile.inputs).map((path) => resolve(entry, "..", path)),
  );
  const unsendable = leavesMachine ? machineOnlyImports(output.warnings) : [];
  if (unsendable.length > 0) throw compileFailure(unsendable, entry, cwd);
  const sources = absoluteSources(output.map, dirname(entry));
  const shipped = shipping?.finish(output.code, sources);
  const firstLine = (shipped?.firstLine ?? "") + requireLine(output.code, entry);
  const code = (firstLine && `${firstLine}\n`) + (shipped?.code ?? output.code);
  const map = { ...sources, mappings: (firstLine && ";") + sources.mappings };
  const bytes = Buffer.byteLength(code);
  if (bytes > JOB_CODE_BYTES_MAX) {
    throw jobInvalid(
      `Cannot bundle the job ${displayPath(entry, cwd)}: its code and dependencies take ` +
        `${sizeInWords(bytes)}, and the limit is ${sizeInWords(JOB_CODE_BYTES_MAX)}. ` +
        "Read data from files instead of importing it.",
    );
  }
  const hash = createHash("sha256").update(code).digest("hex");
  const lean = withCheckpoints(withoutLargePackages(map, entry));
  const bundled = { code, map: JSON.stringify(lean), hash };
  const open = output.warnings.filter((warning) => {
    const file = resolve(dirname(entry), warning.location?.file ?? "");
    return !(isAboutRequire(warning) && shipping?.hasPackageOf(file));
  });
  const warnings = warningsToShow(open, leavesMachine).map((warning) =>
    warningText(warning, dirname(entry), cwd),
  );
  warnings.push(...(shipped?.warnings ?? []));
  if (shipped?.shipment) return { ...bundled, ...names, warnings, shipment: shipped.shipment };
  // The plugin for a tsconfig reads files that are not inputs of the bundle.
  if (warnings.length + output.warnings.length === 0 && !output.ownTsconfig)
    await cache?.write(bundled, output.metafile);
  return { ...bundled, ...names, warnings };
}

interface BuildOutput {
  readonly code: string;
  readonly map: SourceMapJson;
  readonly metafile: Metafile;
  readonly warnings: readonly Message[];
  /**
   * Creates the plugin that compiles each file with its own tsconfig. Undefined if no file needs
   * that.
   */
  readonly ownTsconfig?: TsconfigPluginMaker | undefined;
}

/** A bundle without any of these is not parsed. That may cost speed, and never changes a result. */
const MAY_BE_SLOW = / [<>]=? [^\d"-]|\b(Number|parseFloat)\(/;
const SLOW_IN_JOB = /\bnew Date\(|\b(Number|parseFloat)\(|\.split\(["']/;
/** Parsing more own code would delay the start by more than a quarter of a second. */
const REWRITTEN_CHARS_MAX = 512 * 1024;

async function withQuickCode(output: BuildOutput): Promise<BuildOutput> {
  const { code, map } = output;
  const mayBeSlow = mayMakeDataset(code) ? MAY_BE_SLOW : SLOW_IN_JOB;
  const { own } = splitBundle(code);
  if (own.length > REWRITTEN_CHARS_MAX || !mayBeSlow.test(own)) return output;
  const { quickCode } = await import("./quick-code.ts");
  const isOwn = (source: number) => !map.sources[source]!.includes("node_modules");
  const quick = quickCode({ code, mappings: map.mappings }, isOwn);
  return { ...output, code: quick.code, map: { ...map, mappings: quick.mappings } };
}

/** The fields of a source map that are used here. */
interface SourceMapJson {
  sources: string[];
  sourcesContent?: (string | null)[];
  mappings: string;
}

async function build(
  entry: string,
  cwd: string,
  ownPlugins: readonly Plugin[],
  shipping: Shipping | undefined,
): Promise<BuildOutput> {
  const folder = dirname(entry);
  const addons = installedPlugin(/\.node$/, shipping?.loadOf);
  const plugins = [runtimePlugin, addons, ...(shipping?.plugins ?? [])];
  const options = {
    entryPoints: [entry],
    // Paths in comments and messages are relative to this folder, so the code does not depend on
    // the folder in which the command runs.
    absWorkingDir: folder,
    outdir: folder,
    write: false,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    supported: {
      // esbuild assumes that Node lacks these features, and would replace a regular expression
      // literal by `new RegExp(...)`, which would be compiled for every record.
      "regexp-set-notation": true,
      "regexp-unicode-property-escapes": true,
      // Disposal becomes a call, which every analysis of the code sees.
      using: false,
    },
    sourcemap: "external",
    sourcesContent: true,
    metafile: true,
    legalComments: "none",
    charset: "utf8",
    // `original-names.ts` does this without a cost for each closure.
    keepNames: false,
    define: ADDRESS_DEFINES,
    logLevel: "silent",
    logOverride: LOG_OVERRIDES,
    plugins: [...plugins, ...ownPlugins],
  } satisfies BuildOptions;
  const output = await withOwnTsconfig(options, entry, cwd);
  const installed = shipping?.installedFiles(output, folder) ?? installedFiles(output, folder);
  const hasAddresses = usesAddresses(output.code);
  if (installed.size === 0 && !hasAddresses) return output;
  const { ownTsconfig } = output;
  const allPlugins = [
    ...plugins,
    ...(installed.size > 0 ? [installedPlugin(COMMON_JS, shipping?.loadOf, installed)] : []),
    ...ownPlugins,
    ...(ownTsconfig ? [ownTsconfig(hasAddresses)] : []),
    ...(hasAddresses ? [addressPlugin] : []),
  ];
  return await runEsbuild({ ...options, plugins: allPlugins }, entry, cwd, ownTsconfig);
}

/**
 * Runs esbuild. If the result shows that some files need the tsconfig plugin, runs it again with
 * that plugin.
 */
async function withOwnTsconfig(
  options: BuildOptions,
  entry: string,
  cwd: string,
): Promise<BuildOutput> {
  const first = await runEsbuild(options, entry, cwd);
  if (first.ownTsconfig) return first;
  const { sources, sourcesContent = [] } = first.map;
  const folder = dirname(entry);
  const texts = sources.map((path, i) => [resolve(folder, path), sourcesContent[i] ?? ""] as const);
  const ownTsconfig = await tsconfigPluginFor(texts);
  if (ownTsconfig === undefined) return first;
  return await runEsbuild(withPlugin(options, ownTsconfig(false)), entry, cwd, ownTsconfig);
}

function withPlugin(options: BuildOptions, plugin: Plugin): BuildOptions {
  return { ...options, plugins: [...(options.plugins ?? []), plugin] };
}

/** It is loaded only here, because the threads that run tasks never need it. */
function loadEsbuild(): typeof import("esbuild") {
  return createRequire(import.meta.url)("esbuild") as typeof import("esbuild");
}

/** Starts esbuild's process for a job that is still being made. `bundleJob` reports a failure. */
export function startBundlerAhead(): void {
  (async () => await loadEsbuild().transform(""))().catch(() => undefined);
}

async function runEsbuild(
  options: BuildOptions,
  entry: string,
  cwd: string,
  ownTsconfig?: TsconfigPluginMaker,
): Promise<BuildOutput> {
  try {
    return { ...outputOf(await loadEsbuild().build(options)), ownTsconfig };
  } catch (error) {
    if (!isBuildFailure(error)) throw esbuildFailure(error, entry, cwd);
    // An import that was not found may be an alias from a tsconfig that esbuild does not use.
    const files = error.errors.flatMap(({ location }) => location?.file ?? []);
    const texts = files.map((file) => [resolve(dirname(entry), file), ""] as const);
    const maker = ownTsconfig ? undefined : await tsconfigPluginFor(texts);
    if (maker) return await runEsbuild(withPlugin(options, maker(false)), entry, cwd, maker);
    const { external = [] } = options;
    const missing = optionalPackages(error.errors).filter((name) => !external.includes(name));
    if (missing.length === 0) throw compileFailure(error.errors, entry, cwd);
    // A `require` of a package that is left out throws an error only if it runs.
    const withoutMissing = { ...options, external: [...external, ...missing] };
    return await runEsbuild(withoutMissing, entry, cwd, ownTsconfig);
  }
}

function outputOf({
  outputFiles,
  metafile,
  warnings,
}: BuildResult): Omit<BuildOutput, "ownTsconfig"> {
  const code = outputFiles!.find(({ path }) => !path.endsWith(".map"))!.text;
  const map = outputFiles!.find(({ path }) => path.endsWith(".map"))!.text;
  return {
    code,
    map: JSON.parse(map) as SourceMapJson,
    metafile: metafile!,
    warnings: warnings.filter((warning) => !isTypeofRequire(warning) && !isAboutMetadata(warning)),
  };
}

/** The source map with absolute paths, and with the original texts of the sources. */
function absoluteSources(map: SourceMapJson, folder: string): SourceMapJson {
  return {
    ...map,
    sources: map.sources.map((path) => (HAS_SCHEME.test(path) ? path : resolve(folder, path))),
    sourcesContent: (map.sourcesContent ?? []).map((text) => text && withoutAddressImport(text)),
  };
}

/**
 * Defines `require` on a line before the code, because CommonJS dependencies need it for built-in
 * modules.
 */
function requireLine(code: string, entry: string): string {
  if (!USES_REQUIRE.test(code)) return "";
  const address = JSON.stringify(pathToFileURL(entry).href);
  return (
    'import { createRequire as __sheaf_createRequire } from "node:module"; ' +
    `const require = __sheaf_createRequire(${address});`
  );
}

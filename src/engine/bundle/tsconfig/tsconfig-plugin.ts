/**
 * An esbuild plugin for two tsconfig features that esbuild lacks: project references and
 * `emitDecoratorMetadata`. It applies to the job's own files, not to packages. It is used only for
 * jobs that need these features, because it reads every file again.
 */

import { readFile } from "node:fs/promises";
import { SourceMap, type SourceMapPayload } from "node:module";
import { basename, resolve } from "node:path";
import type { Loader, Location, OnLoadResult, PartialMessage, Plugin, PluginBuild } from "esbuild";
import { isAboutMetadata } from "../bundle-error.ts";
import { packageOf, withAddressImport } from "../bundle-plugin.ts";
import type { MappedText } from "./decorator-metadata.ts";
import { hasDecorator, TYPESCRIPT } from "./has-decorator.ts";
import { type OwnConfig, OwnConfigs } from "./own-config.ts";
import { TYPES_OF } from "./serialized-type.ts";

/** Marks the resolutions that this plugin itself requests. It does not handle these again. */
const OWN_REQUEST = Symbol("asked by sheaf-tsconfig");

/** Whether esbuild would not follow the tsconfig of one of the files. */
export function needsPlugin(files: Iterable<readonly [path: string, text: string]>): boolean {
  const configs = new OwnConfigs();
  for (const [path, text] of files) {
    const config = configs.of(path);
    if (config?.isNearest === false) return true;
    if (config !== undefined && emitsMetadata(config) && hasDecorator(path, text)) return true;
  }
  return false;
}

/**
 * Set `hasAddresses` if the job uses `import.meta`, `__dirname` or `__filename`. The plugin then
 * appends the import that defines them for each file (see `addressPlugin`).
 */
export function tsconfigPlugin(hasAddresses: boolean): Plugin {
  return {
    name: "sheaf-tsconfig",
    setup(build) {
      const configs = new OwnConfigs();
      const compiledTexts = new Map<string, MappedText>();
      resolveTypes(build);
      build.onResolve({ filter: /^[^.]/ }, async ({ path, importer, pluginData, ...args }) => {
        if (pluginData === OWN_REQUEST || args.kind === "entry-point") return undefined;
        if (args.namespace !== "file" || packageOf(importer) !== undefined) return undefined;
        const config = configs.of(importer);
        if (config === undefined || config.isNearest) return undefined;
        for (const candidate of config.pathsOf?.(path) ?? []) {
          const options = { ...args, importer, pluginData: OWN_REQUEST };
          const found = await build.resolve(candidate, options);
          if (found.errors.length === 0) return found;
        }
        return undefined;
      });
      build.onLoad({ filter: TYPESCRIPT, namespace: "file" }, async ({ path }) => {
        const config = packageOf(path) === undefined ? configs.of(path) : undefined;
        if (config === undefined) return undefined;
        const source = await readFile(path, "utf8");
        const { result, text } = await compiled(source, path, config, build);
        if (text === undefined) return result;
        compiledTexts.set(path, text);
        const contents = withMap(text);
        return { ...result, contents: hasAddresses ? withAddressImport(contents, path) : contents };
      });
      // esbuild's messages refer to the compiled text, so they are mapped back to the source.
      build.onEnd(({ errors, warnings }) => {
        const folder = build.initialOptions.absWorkingDir ?? "";
        for (const message of [...errors, ...warnings]) {
          const { location } = message;
          const text = location && compiledTexts.get(resolve(folder, location.file));
          if (text && !isAboutMetadata(message))
            Object.assign(location, toSource(location, text.map));
        }
      });
    },
  };
}

function emitsMetadata({ options }: OwnConfig): boolean {
  return options.experimentalDecorators === true && options.emitDecoratorMetadata === true;
}

interface Compiled {
  /**
   * The result for esbuild, still without the text. Undefined if esbuild should read the file
   * itself.
   */
  readonly result?: OnLoadResult;
  readonly text?: MappedText;
}

async function compiled(
  source: string,
  path: string,
  config: OwnConfig,
  build: PluginBuild,
): Promise<Compiled> {
  let extended: MappedText | undefined;
  if (emitsMetadata(config) && hasDecorator(path, source)) {
    const { strict = false, strictNullChecks = strict } = config.options;
    // Imported only here, because its parser is larger than all other code that most jobs load.
    const { withDecoratorMetadata } = await import("./decorator-metadata.ts");
    try {
      extended = withDecoratorMetadata(source, path, strictNullChecks);
    } catch (error) {
      return { result: { errors: [unreadable(error as SyntaxError, source, path)] } };
    }
  }
  const loader = (/x$/.test(path) ? "tsx" : "ts") satisfies Loader;
  if (config.isNearest) return extended ? { result: { loader }, text: extended } : {};
  try {
    const { code, map } = await build.esbuild.transform(extended ? withMap(extended) : source, {
      loader,
      tsconfigRaw: { compilerOptions: config.options as object },
      sourcefile: basename(path),
      sourcemap: "external",
      charset: "utf8",
      logLevel: "silent",
    });
    // Without this option, unused imports may remain. esbuild removes them only from TypeScript, so
    // the code is passed on as TypeScript.
    const isFinal = config.options.verbatimModuleSyntax === true;
    return { result: { loader: isFinal ? "js" : "ts" }, text: { text: code, map } };
  } catch (error) {
    const { errors } = error as { errors: PartialMessage[] };
    const located = errors.map((it) => ({ ...it, location: { ...it.location, file: path } }));
    return { result: { errors: located } };
  }
}

function withMap({ text, map }: MappedText): string {
  const encoded = Buffer.from(map).toString("base64");
  return `${text}\n//# sourceMappingURL=data:application/json;base64,${encoded}\n`;
}

/**
 * The error for syntax that the parser of `decorator-metadata.ts` does not know, in a file that
 * esbuild has accepted.
 */
function unreadable(error: SyntaxError, source: string, path: string): PartialMessage {
  const { line = 1, column = 0 } = (error as { loc?: { line: number; column: number } }).loc ?? {};
  return {
    text: `Cannot read the types that emitDecoratorMetadata asks for: ${error.message}`,
    location: { file: path, line, column, lineText: source.split("\n")[line - 1] ?? "" },
  };
}

/**
 * Resolves the imports that were added for decorator metadata. If a module has only types and does
 * not exist at run time, an empty module replaces it.
 */
function resolveTypes(build: PluginBuild): void {
  const namespace = "sheaf-types";
  build.onResolve({ filter: new RegExp(`^${TYPES_OF}`) }, async ({ path, pluginData, ...args }) => {
    const found = await build.resolve(path.slice(TYPES_OF.length), args);
    return found.errors.length === 0 ? found : { path, namespace };
  });
  build.onLoad({ filter: /.*/, namespace }, () => ({ contents: "export {};" }));
}

/**
 * Maps the location of an esbuild message to the source; empty if the map has none. `map` is JSON.
 * Columns are in bytes.
 */
function toSource(place: Location, map: string): Partial<Location> {
  const payload = JSON.parse(map) as SourceMapPayload;
  const before = Buffer.from(place.lineText).subarray(0, place.column).toString();
  const entry = new SourceMap(payload).findEntry(place.line - 1, before.length);
  if (!("originalLine" in entry)) return {};
  const source = payload.sourcesContent?.[payload.sources.indexOf(entry.originalSource)] ?? "";
  const lineText = source.split(/\r?\n/)[entry.originalLine] ?? "";
  const column = Buffer.byteLength(lineText.slice(0, entry.originalColumn));
  return { line: entry.originalLine + 1, column, lineText };
}

/**
 * The esbuild plugins for bundling a job. They make imports of `sheaf` refer to the running Sheaf.
 * They let each file keep its own *address* (`import.meta.url`, `__dirname`, ...).
 */

import { readFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import type { Loader, Plugin, PluginBuild } from "esbuild";
import { RUNTIME_TOKENS } from "./job-bundle.ts";

/**
 * For esbuild's `define`: replaces `import.meta.url` and the like by variables. `addressPlugin`
 * defines these variables for each file.
 */
export const ADDRESS_DEFINES: Readonly<Record<string, string>> = {
  "import.meta.url": "__sheaf_url",
  "import.meta.dirname": "__sheaf_dirname",
  "import.meta.filename": "__sheaf_filename",
  "import.meta.resolve": "__sheaf_resolve",
  __dirname: "__sheaf_dirname",
  __filename: "__sheaf_filename",
};

const ADDRESS_USE = /\bimport\.meta\b|\b__dirname\b|\b__filename\b/;
const ADDRESS_IMPORT =
  "\nimport { __sheaf_url, __sheaf_dirname, __sheaf_filename, __sheaf_resolve } from 'sheaf-address:";

/** Whether bundled code uses the address of one of its files. */
export function usesAddresses(code: string): boolean {
  return /\b__sheaf_(?:url|dirname|filename|resolve)\b/.test(code);
}

/** Appends an import that defines the source's own address, if the source uses its address. */
export function withAddressImport(source: string, path: string): string {
  if (!ADDRESS_USE.test(source)) return source;
  return `${source}${ADDRESS_IMPORT}${encodeURIComponent(path).replaceAll("'", "%27")}';`;
}

/** The original source, without the import that `withAddressImport` appended. */
export function withoutAddressImport(source: string): string {
  const appended = source.lastIndexOf(ADDRESS_IMPORT);
  return appended === -1 ? source : source.slice(0, appended);
}

/**
 * Replaces the import paths `sheaf` and `sheaf/testing` by placeholders (`RUNTIME_TOKENS`). It also
 * checks that Node has each imported built-in module; otherwise such an import would fail only when
 * a thread loads the job.
 */
export const runtimePlugin: Plugin = {
  name: "sheaf-runtime",
  setup(build: PluginBuild) {
    const namespace = "sheaf-runtime";
    build.onResolve({ filter: /^sheaf(?:\/testing)?$/ }, ({ path, kind }) => {
      // `import()` and `require()` go through an intermediate module, so that a placeholder is
      // always part of an import statement on its own line.
      if (kind !== "import-statement") return { path, namespace };
      return { path: RUNTIME_TOKENS.get(path)!, external: true };
    });
    build.onResolve({ filter: /^(?:sheaf\/|node:)/ }, ({ path, kind }) => {
      if (path.startsWith("sheaf/")) return { errors: [{ text: `Sheaf has no module "${path}"` }] };
      if (isBuiltin(path) || kind !== "import-statement") return undefined;
      return { errors: [{ text: `Node ${process.versions.node} has no module "${path}"` }] };
    });
    build.onLoad({ filter: /.*/, namespace }, ({ path }) => {
      return { contents: `export * from ${JSON.stringify(path)};` };
    });
  },
};

/** Gives esbuild another text for the file at `entry`. It needs `addressPlugin` after it. */
export function sourcePlugin(entry: string, source: string): Plugin {
  return {
    name: "sheaf-source",
    setup(build) {
      // The file need not exist.
      build.onResolve({ filter: /.*/ }, ({ kind }) =>
        kind === "entry-point" ? { path: entry } : undefined,
      );
      build.onLoad({ filter: /.*/, namespace: "file" }, ({ path }) => {
        if (path !== entry) return undefined;
        return { contents: withAddressImport(source, path), loader: loaderOf(path) };
      });
    },
  };
}

/** The package that a file below `node_modules` belongs to. */
export function packageOf(path: string): string | undefined {
  const [, ...below] = path.replaceAll("\\", "/").split(/(?:^|\/)node_modules\//);
  const parts = below.at(-1)?.split("/");
  if (parts === undefined) return undefined;
  return parts[0]!.startsWith("@") ? parts.slice(0, 2).join("/") : parts[0];
}

/**
 * Gives every file its own address, if the file uses it. The variables come from an import at the
 * end of the file: imports are hoisted, so no line or column changes. The plugin reads every file
 * in a JavaScript callback, which is slow, so it is used only for the few jobs that need it.
 */
export const addressPlugin: Plugin = {
  name: "sheaf-address",
  setup(build) {
    build.onLoad({ filter: /\.[cm]?[jt]sx?$/, namespace: "file" }, async ({ path }) => {
      const source = await readFile(path, "utf8");
      const contents = withAddressImport(source, path);
      return contents === source ? undefined : { contents, loader: loaderOf(path) };
    });
    build.onResolve({ filter: /^sheaf-address:/ }, ({ path }) => {
      return {
        path: decodeURIComponent(path.slice(path.indexOf(":") + 1)),
        namespace: "sheaf-address",
      };
    });
    build.onLoad({ filter: /.*/, namespace: "sheaf-address" }, ({ path }) => ({
      contents: [
        `export const __sheaf_url = ${JSON.stringify(pathToFileURL(path).href)};`,
        `export const __sheaf_dirname = ${JSON.stringify(dirname(path))};`,
        `export const __sheaf_filename = ${JSON.stringify(path)};`,
        RESOLVE,
      ].join("\n"),
    }));
  },
};

/** Replaces `import.meta.resolve` of a file. Packages are resolved as with `require`. */
const RESOLVE = `export const __sheaf_resolve = (name) => {
  if (URL.canParse(name) || /^\\.{0,2}\\//.test(name)) return new URL(name, __sheaf_url).href;
  const { createRequire, isBuiltin } = process.getBuiltinModule("node:module");
  if (isBuiltin(name)) return "node:" + name;
  const { pathToFileURL } = process.getBuiltinModule("node:url");
  return pathToFileURL(createRequire(__sheaf_url).resolve(name)).href;
};`;

function loaderOf(path: string): Loader {
  const extension = extname(path).slice(1).replace(/^[cm]/, "");
  return /^[jt]sx?$/.test(extension) ? (extension as Loader) : "js";
}

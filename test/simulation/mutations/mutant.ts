/**
 * Builds a module from sources with a bug. The source files stay unchanged.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { build, type Plugin } from "esbuild";
import { edited } from "./edited.ts";
import type { Mutation } from "./mutations.ts";

const ROOT = process.cwd();

/** Applies the edits of a mutation while files are loaded. */
function applied({ name, edits }: Mutation): Plugin {
  return {
    name,
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const its = edits.filter(({ file }) => join(ROOT, "src", file) === path);
        if (its.length === 0) return undefined;
        const text = await readFile(path, "utf8");
        return { contents: its.reduce(edited, text), loader: "ts" };
      });
    },
  };
}

/**
 * Returns the path of a module that Node can run. `module` is below test/simulation. `name` names
 * the file of the mutant.
 */
export async function buildMutant(
  mutation: Mutation,
  module: string,
  name: string,
): Promise<string> {
  const outfile = join(ROOT, "node_modules", ".scripts", `${name}.mjs`);
  await build({
    entryPoints: [join(ROOT, "test/simulation", module)],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    packages: "external",
    plugins: [applied(mutation)],
  });
  return outfile;
}

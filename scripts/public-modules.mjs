/**
 * Writes the files by which programs load the public modules: an ES module for `import`, and a file
 * in dist/commonjs for `require`. A third is for the bundles of jobs. All load the same file of the
 * build, so there is only one copy of the code. The declarations are copied, because TypeScript treats
 * a module as CommonJS only if its declarations, and those that they import, are CommonJS too.
 */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const FOLDER = "commonjs";
const IMPORT = /(?:\bfrom |\bimport\(|^import )"(\.[^"]+)\.ts"/gm;

/** Adds the files to a build. `exportsOf` maps the name of each public module to its exports. */
export function addPublicModules(dist, exportsOf) {
  const names = [...exportsOf.keys()];
  const folder = join(dist, FOLDER);
  const paths = new Set(names.map((name) => join(dist, `${name}.d.ts`)));
  // The loop also visits names that are added to the set meanwhile.
  for (const path of paths) {
    const imported = [...readFileSync(path, "utf8").matchAll(IMPORT)].map(
      ([, name]) => `${name}.d.ts`,
    );
    for (const name of imported) paths.add(join(dirname(path), name));
    const copy = join(folder, relative(dist, path));
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(path, copy);
  }
  for (const [name, exported] of exportsOf) {
    const all = `export const { ${exported.join(", ")} }`;
    writeFileSync(
      join(dist, `${name}.js`),
      `import code from "./${FOLDER}/${name}.js";\n${all} = code;\n`,
    );
    // Bundlers follow only the `import`. But Node scans an imported file for its exports, which
    // would cost each thread of a run 5 ms.
    writeFileSync(
      join(dist, `${name}-for-jobs.js`),
      `import { createRequire } from "node:module";\n${all} = createRequire(import.meta.url)("./${name}.cjs");\n`,
    );
    const plain = `require("../${name}.cjs")`;
    const code =
      name === "index" ? `require("../api/record-calls.cjs").recordCalls(${plain})` : plain;
    writeFileSync(join(folder, `${name}.js`), `module.exports = ${code};\n`);
  }
  writeFileSync(join(folder, "package.json"), '{ "type": "commonjs" }\n');
}

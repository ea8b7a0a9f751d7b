/**
 * The build is CommonJS, because Node can load only that from V8's code cache
 * (src/base/cache/code-cache.ts). This file replaces what ES modules have and such code lacks.
 */

import { isBuiltin } from "node:module";

const STATIC_REQUIRE = /(?<![\w$.])require\(("[\w:/]+")\)/g;
const STATIC_IMPORT = /(?<![\w$.`])import\(("[^"]+")\)/g;
const EXPORT =
  /^Object\.defineProperty\(exports, ["']([\w$]+)["'], \{[^{]+\{\s+return ([\w$]+);\s+\}\s+\}\);$/gm;
const BUILT_IN = /^let ([\w$]+) = globalThis\.process\.getBuiltinModule\(/gm;
const AS_MODULE = /(?<= = )require_rolldown_runtime\.__toESM\(([\w$]+)(?:, 1)?\);$/gm;
const CONSTANT = /^(?:const |(?:async )?function\*? |var (?=[\w$]+ = class))([\w$]+)/gm;
/** A program that bundles Sheaf as an ES module has no `__filename`. */
const OWN_URL =
  '(typeof __filename === "string" ? ' +
  'globalThis.process.getBuiltinModule("node:url").pathToFileURL(__filename).href : undefined)';

/** For rolldown's option `transform.define`. */
export const DEFINES = { "import.meta.url": OWN_URL };

/** A plugin for rolldown. */
export const commonJsPlugin = {
  name: "commonjs-chunks",
  renderChunk(code) {
    const constants = new Set([...code.matchAll(CONSTANT)].map(([, name]) => name));
    const replaced = code
      // Hot loops read limits from other chunks, and a getter would slow them down.
      .replace(EXPORT, (getter, key, name) =>
        constants.has(name) ? `exports.${key} = ${name};` : getter,
      )
      // Code from the cache cannot call `import()`.
      .replace(STATIC_IMPORT, (_, name) => `Promise.resolve().then(() => require(${name}))`)
      // A program that bundles Sheaf as an ES module has no `require`.
      .replace(STATIC_REQUIRE, (call, name) =>
        isBuiltin(JSON.parse(name)) ? `globalThis.process.getBuiltinModule(${name})` : call,
      );
    const builtIn = [...replaced.matchAll(BUILT_IN)].map(([, name]) => name);
    // `__toESM` defines a getter for each export, which takes a thread 3 ms for Node's modules.
    const wrapped = replaced.replace(AS_MODULE, (call, name) =>
      builtIn.includes(name) ? `{ __proto__: ${name}, default: ${name} };` : call,
    );
    // The exports are at the end, and all other lines stay where they are. So no source map is needed.
    return { code: wrapped, map: null };
  },
  // V8 decodes ASCII at once. One other character costs each thread 8 ms for a large chunk. rolldown
  // prints the code once more after `renderChunk`, and would write the characters again.
  generateBundle(_, files) {
    const escaped = (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`;
    for (const file of Object.values(files))
      if (file.type === "chunk") file.code = file.code.replace(/[\u0080-\uffff]/g, escaped);
  },
};

/**
 * Turns a bundle into a function that evaluates its code and gives its exports. Lines and columns
 * stay as they are, but for the columns of the first line. There are two reasons:
 *
 * - Node evaluates a module only once and never frees it. With a function, each run in a process
 *   gets variables of its own, and they are freed after the run.
 * - V8 can keep the compiled code of a script, but not of a module. With a package such as zod,
 *   compiling would take longer in each thread than a small query.
 */

export interface Outline {
  /** Where the imports and the exports are. */
  readonly removed: readonly (readonly [start: number, end: number])[];
  readonly imports: readonly string[];
  /** The variables that the imports declare. */
  readonly names: readonly string[];
  /** The exports, as the properties of an object. */
  readonly fields: readonly string[];
  /** Where packages call `import()`. Undefined if the code cannot be a script. */
  readonly calls: readonly number[] | undefined;
}

/** Each reads the imports of a script again. Call them after `syncBuiltinESMExports`. */
export const importBinders: Set<() => void> = new Set();

/** A module whose default export is that function. */
export function asFunction(code: string, outline: Outline): string {
  return `export default async () => {${bodyOf(code, outline, [])}\n};\n${outline.imports.join("\n")}`;
}

/**
 * A script whose value is that function. It takes the default export of `imports`, which is a
 * module, and `importBinders`.
 */
export function asScript(code: string, outline: Outline): { script: string; imports: string } {
  const names = ["$mport", ...outline.names].join();
  const bind = `const __sheafBind = () => { [${names}] = __sheafImports(); };`;
  const head = `"use strict"; let ${names}; ${bind} __sheafBinders.add(__sheafBind); __sheafBind();`;
  const values = ["(name, options) => import(name, options)", ...outline.names];
  return {
    script: `(async function (__sheafImports, __sheafBinders) {${head}${bodyOf(code, outline, outline.calls!)}\n})`,
    imports: `${outline.imports.join("\n")}\nexport default () => [${values}];`,
  };
}

function bodyOf(code: string, { removed, fields }: Outline, calls: readonly number[]): string {
  const blank = (start: number, end: number) => code.slice(start + 1, end).replace(/[^\r\n]/g, " ");
  const edits = [
    ...removed.map(([start, end]) => [start, `;${blank(start, end)}`] as const),
    ...calls.map((at) => [at, "$"] as const),
  ].sort(([a], [b]) => a - b);
  let [body, done] = ["", 0];
  for (const [start, text] of edits)
    [body, done] = [body + code.slice(done, start) + text, start + text.length];
  return `${body}${code.slice(done)}\nreturn { ${fields.join(", ")} };`;
}

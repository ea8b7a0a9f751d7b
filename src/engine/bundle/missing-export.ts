/**
 * Explains an import of a name that a module of Sheaf or Node does not export. This is the only
 * loading error without a stack in the user's code, so this code searches the user's sources for
 * the import.
 */

import { importModule } from "../../base/cache/code-cache.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { codeFrame } from "./code-frame.ts";
import type { JobBundle, RuntimeModules } from "./job-bundle.ts";
import { displayPath } from "./job-name.ts";
import { sourcesOf } from "./source-map.ts";

const MISSING_EXPORT = /^The requested module '(.+)' does not provide an export named '(.+)'/s;

/** If `error` is about a missing export, returns an error that shows the user's import. */
export async function missingExport(
  error: unknown,
  bundle: JobBundle,
  runtime: RuntimeModules,
): Promise<SheafError | undefined> {
  const match = error instanceof SyntaxError ? MISSING_EXPORT.exec(error.message) : null;
  if (match === null) return undefined;
  const [, address, name] = match as unknown as [string, string, string];
  const module = importedName(address, runtime);
  const names = Object.keys(await importModule(address).catch(() => ({})));
  const near = nearest(name, names);
  const hint = near === undefined ? "" : ` Did you mean "${near}"?`;
  const job = displayPath(bundle.entry, bundle.cwd);
  const message = `Cannot load the job ${job}: "${module}" exports no "${name}".${hint}`;
  const place = findImport(bundle, module, name);
  return jobInvalid(place === undefined ? message : `${message}\n\n${place}`, error);
}

/** The name by which the user's code imports a module. */
function importedName(address: string, runtime: RuntimeModules): string {
  if (address === runtime.index) return "sheaf";
  return address === runtime.testing ? "sheaf/testing" : address;
}

/** The user's import of a name from a module, as `file:line:column` and a code frame. */
function findImport(bundle: JobBundle, module: string, name: string): string | undefined {
  const sources = sourcesOf(bundle);
  for (const file of sources.files) {
    const text = sources.isOwn(file) ? (sources.textOf(file) ?? "") : "";
    for (const statement of text.matchAll(/\bimport\b([^;'"]*)\bfrom\s*['"]([^'"\n]+)['"]/g)) {
      if (statement[2] !== module) continue;
      const at = wordIndex(statement[0], name);
      if (at === -1) continue;
      const before = text.slice(0, statement.index + at).split("\n");
      const [line, column] = [before.length, before.at(-1)!.length + 1];
      const frame = codeFrame(text, line, column) ?? "";
      return `${displayPath(file, bundle.cwd)}:${line}:${column}\n${frame}`;
    }
  }
  return undefined;
}

/** The index of a name in a text, as a whole word; -1 if there is none. */
function wordIndex(text: string, name: string): number {
  for (const word of text.matchAll(/[\p{ID_Continue}$]+/gu)) {
    if (word[0] === name) return word.index;
  }
  return -1;
}

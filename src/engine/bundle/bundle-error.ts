/**
 * Turns errors of esbuild into messages of Sheaf: the user's file, line and column, the code around
 * it, and what to do. Stack frames of Sheaf and esbuild are not shown.
 */

import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import type { Location, Message, Note } from "esbuild";
import { jobInvalid, messageOf, SheafError } from "../../base/error.ts";
import { noteUsedPaths } from "../../base/used-paths.ts";
import { packageOf } from "./bundle-plugin.ts";
import { codeFrame } from "./code-frame.ts";
import { nearName } from "./job-file.ts";
import { displayPath } from "./job-name.ts";
import type { SourceLocation } from "./source-map.ts";
import { COMPUTED_PATHS } from "./user-error.ts";

/** Only the first errors are shown, because a syntax error usually causes more errors. */
const ERRORS_SHOWN_MAX = 3;
const NOTES_SHOWN_MAX = 3;
const UNRESOLVED = /^Could not resolve "(.+)"$/;
/**
 * The name of a package at the start of an import path: `lodash` in `lodash/fp`, `@scope/name` in
 * `@scope/name/deep`. An alias such as `~/x` does not match.
 */
const PACKAGE = /^(?!~\/)(?:@[a-z0-9~-][a-z0-9._~-]*\/)?[a-z0-9~-][a-z0-9._~-]*(?=\/|$)/;

/** Whether esbuild threw this error because it found errors in the code. */
export function isBuildFailure(error: unknown): error is Error & { errors: Message[] } {
  return error instanceof Error && "errors" in error && Array.isArray(error.errors);
}

/**
 * If every error is a package's `require` of a missing package, returns the missing names;
 * otherwise returns an empty list. Such a `require` may never run: a query library, for example,
 * can load a driver for every database.
 */
export function optionalPackages(errors: readonly Message[]): string[] {
  const names = errors.flatMap(({ text, location }) => {
    const name = UNRESOLVED.exec(text)?.[1];
    if (name === undefined || location === null || packageOf(location.file) === undefined)
      return [];
    return /\brequire\(\s*$/.test(textBefore(location)) ? [name] : [];
  });
  return names.length === errors.length ? names : [];
}

/** The error for a job that does not compile, or that imports something that cannot be found. */
export function compileFailure(errors: readonly Message[], entry: string, cwd: string): SheafError {
  const folder = dirname(entry);
  noteUsedPaths("code", () => [folder, ...errors.flatMap((error) => placesToMend(error, folder))]);
  const shown = errors.slice(0, ERRORS_SHOWN_MAX).map((error) => describe(error, folder, cwd));
  const more = errors.length - shown.length;
  if (more > 0) shown.push(`... and ${more} more.`);
  const count = errors.length === 1 ? "1 error" : `${errors.length} errors`;
  const job = displayPath(entry, cwd);
  const first = errors[0]?.location;
  const place = first ? locate(first, folder) : undefined;
  return new SheafError(
    "JOB_INVALID",
    `Cannot load the job ${job}: ${count}.\n\n${shown.join("\n\n")}`,
    {
      data: { file: place?.file ?? entry, line: place?.line, column: place?.column },
    },
  );
}

/** The folder of the file with the error, and where a missing import may appear. */
function placesToMend({ text, location }: Message, folder: string): string[] {
  const own = dirname(resolve(folder, location?.file ?? "none"));
  const missing = UNRESOLVED.exec(text)?.[1];
  return missing?.startsWith(".")
    ? [own, resolve(own, missing), resolve(own, missing, "..")]
    : [own];
}

/** The error if esbuild itself does not run: its binary is missing, or is for another system. */
export function esbuildFailure(error: unknown, entry: string, cwd: string): SheafError {
  const reason = messageOf(error).trim().split("\n", 1)[0]!;
  return jobInvalid(
    `Cannot bundle the job ${displayPath(entry, cwd)}: esbuild did not run (${reason}). ` +
      "Install Sheaf again on the machine that runs it, with its optional dependencies: one of them " +
      "is esbuild for this system.",
    error,
  );
}

/** A warning on one line. */
export function warningText(warning: Message, folder: string, cwd: string): string {
  const text = WARNINGS[warning.id] ?? `${warning.text}.`;
  if (warning.location === null) return text;
  return `${placeText(locate(warning.location, folder), cwd)}: ${text}`;
}

/** The id of esbuild's warning for `import()` of a path that is computed at run time. */
const COMPUTED_IMPORT = "unsupported-dynamic-import";
/** The id of esbuild's warning for `require()` of a path that is computed at run time. */
const COMPUTED_REQUIRE = "unsupported-require-call";
/** The id of esbuild's warning for `require` without a call, such as `const load = require`. */
const INDIRECT_REQUIRE = "indirect-require";

const WARNINGS: Readonly<Record<string, string>> = {
  [COMPUTED_IMPORT]:
    "The bundle lacks the module of this import(), because its path is computed: a relative path " +
    `will not be found, and an absolute one only on this machine. ${COMPUTED_PATHS}`,
  [COMPUTED_REQUIRE]:
    "The bundle lacks the module of this require(), because its path is computed: it will be found " +
    `only on this machine. ${COMPUTED_PATHS}`,
  [INDIRECT_REQUIRE]:
    "The bundle lacks the modules that are loaded through this require, because it is not called " +
    "here: they will be found only on this machine.",
};

/**
 * For esbuild's `logOverride`: shows these messages as warnings. By default, esbuild hides them.
 */
export const LOG_OVERRIDES = {
  [COMPUTED_IMPORT]: "warning",
  [COMPUTED_REQUIRE]: "warning",
  [INDIRECT_REQUIRE]: "warning",
} as const;

/**
 * Whether a warning is about `typeof require`. Packages use it to detect their environment, and it
 * loads nothing.
 */
export function isTypeofRequire({ id, location }: Message): boolean {
  if (id !== INDIRECT_REQUIRE || location === null) return false;
  return /\btypeof\s*\(?$/.test(textBefore(location));
}

/**
 * Whether a warning is about a type-only name in an import that Sheaf added for decorator metadata.
 */
export function isAboutMetadata({ location }: Message): boolean {
  return location !== null && /\b__sheaf_types_\d+\["?$/.test(textBefore(location));
}

/** Whether a warning is about a `require` that may load any module at run time. */
export function isAboutRequire({ id }: Message): boolean {
  return id === COMPUTED_REQUIRE || id === INDIRECT_REQUIRE;
}

/**
 * Leaves out warnings about packages that would only be noise. Each package gets one, and on this
 * machine none about a `require`, because that finds its modules here.
 */
export function warningsToShow(warnings: readonly Message[], leavesMachine: boolean): Message[] {
  const warned = new Set<string>();
  return warnings.filter((warning) => {
    const owner = packageOf(warning.location?.file ?? "");
    if (owner === undefined || !Object.hasOwn(WARNINGS, warning.id)) return true;
    if (warned.has(owner) || (!leavesMachine && isAboutRequire(warning))) return false;
    warned.add(owner);
    return true;
  });
}

/**
 * Returns the warnings about `import()` or `require()` of a computed path in the job's own files.
 * They are errors if the job will run on other machines, because only this machine has the modules.
 * The same calls in packages stay warnings, because they often load plug-ins that are never used.
 * If such a call runs and finds nothing, it throws.
 */
export function machineOnlyImports(warnings: readonly Message[]): Message[] {
  return warnings.flatMap((warning) => {
    const call = { [COMPUTED_IMPORT]: "import()", [COMPUTED_REQUIRE]: "require()" }[warning.id];
    if (call === undefined || packageOf(warning.location?.file ?? "") !== undefined) return [];
    const text =
      `A job on a cluster cannot use this ${call}, because its path is computed: the module would ` +
      `not be sent to the cluster. ${COMPUTED_PATHS}`;
    return [{ ...warning, text }];
  });
}

/** `file:line:column`, which many terminals turn into a link. */
function placeText({ file, line, column }: SourceLocation, cwd: string): string {
  return `${displayPath(file, cwd)}:${line}:${column}`;
}

/** The part of the line before the location. esbuild counts columns in bytes, from 0. */
function textBefore({ lineText, column }: Location): string {
  return Buffer.from(lineText).subarray(0, column).toString();
}

/** The place in the source to which a message refers. */
function locate(location: Location, folder: string): SourceLocation {
  const file = location.namespace === "" || location.namespace === "file" ? location.file : "";
  return {
    file: resolve(folder, file),
    line: location.line,
    column: textBefore(location).length + 1,
  };
}

function describe(error: Message, folder: string, cwd: string): string {
  const place = error.location === null ? undefined : locate(error.location, folder);
  const lines: string[] = [];
  if (place === undefined) {
    lines.push(error.text);
  } else {
    lines.push(`${placeText(place, cwd)}: ${error.text}`);
    const frame = codeFrame(readSource(place.file), place.line, place.column);
    if (frame !== undefined) lines.push(frame);
  }
  const unresolved = UNRESOLVED.exec(error.text)?.[1];
  const notes = error.notes
    .filter(({ text }) => !/mark the path|^The plugin "sheaf-/.test(text))
    .map((note) => noteText(note, folder, cwd));
  if (unresolved !== undefined)
    lines.push(...adviseImport(unresolved, notes, place?.file ?? folder, cwd));
  else lines.push(...notes.slice(0, NOTES_SHOWN_MAX));
  return lines.join("\n");
}

/** The text of a note of esbuild. The location is added, because a note may end with "here:". */
function noteText({ text, location }: Note, folder: string, cwd: string): string {
  const place = location === null ? undefined : locate(location, folder);
  const sentence = text.replace(/:$/, ".");
  return place === undefined ? sentence : `${placeText(place, cwd)}: ${sentence}`;
}

/** The advice for an import that cannot be resolved. */
function adviseImport(path: string, notes: string[], importer: string, cwd: string): string[] {
  if (/^\.{0,2}\//.test(path)) {
    const target = resolve(dirname(importer), path);
    const near = nearName(basename(target), namesIn(dirname(target)));
    if (near === undefined) return [`There is no file ${displayPath(target, cwd)}.`];
    const suggestion = path.slice(0, path.length - basename(path).length) + near;
    return [`There is no such file. Did you mean "${suggestion}"?`];
  }
  if (notes.length > 0) return notes.slice(0, NOTES_SHOWN_MAX);
  const name = PACKAGE.exec(path)?.[0];
  if (name === undefined) {
    const place = path.startsWith("#") ? '"imports" in package.json' : '"paths" in tsconfig.json';
    return [`This is not a package name. If it is an alias, declare it under ${place}.`];
  }
  return [`The package "${name}" is not installed. Run: npm install ${name}`];
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function readSource(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

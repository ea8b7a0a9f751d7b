/**
 * Matches globs with tinyglobby. The folders are read here, because tinyglobby silently skips
 * folders that it cannot read and some links, and the job's result would lack their files.
 */

import { resolve } from "node:path";
import type { GlobOptions } from "tinyglobby";
import { SUCCESS_FILE } from "../../api/results/manifest.ts";
import { usage } from "../../base/error.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { withoutRanges } from "./glob-ranges.ts";
import { isMarker } from "./hidden-names.ts";
import type { LeftOutNames } from "./left-out-names.ts";
import type { Tree, TreeEntry } from "./tree.ts";

/** The first special character of a glob. A parenthesis is special only after one of `?*+@!`. */
const MAGIC = /(?<!\\)(?:[*?[{]|[!+@]\()/;
/** The characters after which a name, or an alternative for one, begins. */
const BEFORE_PART = /[/{,(|]/;
/** The end of a list of alternatives, and all that follows it. */
const AFTER_CHOICES = /[})].*/;
/** Alternatives that begin no name, as in `*.csv{,.gz}`. */
const CHOICES_IN_NAME = /(?<=[^/{,])\{[^/{}]*\}/g;
/** What is escaped or in brackets, or else parentheses that tinyglobby would take for a group. */
const PARENTHESES = /\\.|\[[^\]]*\]|(?<![?*+@!])\(([^()|\\]*)\)/g;

const NONCHARACTERS: Readonly<Record<string, string>> = {
  "\n": "\ufdd0",
  "\r": "\ufdd1",
  "\u2028": "\ufdd2",
  "\u2029": "\ufdd3",
};

/** Whether a pattern has special characters. It may still be the name of a file. */
export function isGlob(pattern: string): boolean {
  return MAGIC.test(pattern);
}

/** Splits a glob into the folder before its first special character and the pattern below it. */
export function splitGlob(pattern: string): { folder: string; rest: string } {
  const magicAt = MAGIC.exec(pattern)?.index ?? pattern.length;
  const slash = pattern.lastIndexOf("/", magicAt);
  const folder = pattern.slice(0, slash + 1).replace(/\\(.)/g, "$1");
  return { folder: folder === "" ? "." : folder, rest: pattern.slice(slash + 1) };
}

/** The text before the first special character. Every match begins with it. */
export function literalStart(pattern: string): string {
  const magicAt = MAGIC.exec(pattern)?.index ?? pattern.length;
  return pattern.slice(0, magicAt).replace(/\\(.)/g, "$1");
}

/**
 * The files that match a glob, as unsorted names relative to the tree's root. As in a shell, a
 * wildcard does not match a "." at the start of a name. It also does not match a marker file such
 * as `_SUCCESS`, nor job output in a folder whose name begins with "_", because neither is meant as
 * input. Names that the glob spells out always match. A folder that matches is read with all its
 * files, except if the glob has "**", which already matches the files below it. A slash at the end
 * asks for folders only.
 */
export async function matchGlob(
  tree: Tree,
  glob: string,
  leftOut: LeftOutNames,
  platform: NodeJS.Platform = process.platform,
): Promise<string[]> {
  if (/[{,]\.\.\//.test(glob))
    throw usage(`The alternatives in ${glob} cannot begin with "..". Give each as an input.`);
  const starts = glob.replace(CHOICES_IN_NAME, "*").split(BEFORE_PART);
  const parts = starts.map((part) => part.replace(AFTER_CHOICES, ""));
  const onlyFolders = /(?<!\*\*)\/$/.test(glob);
  const withFolders = onlyFolders || !glob.includes("**");
  const matched = await match(tree, glob, parts, withFolders, new NormalizedNames(platform));
  const outputs = new HiddenOutputs(tree, parts, leftOut);
  const names = new Set<string>();
  for (const name of matched) {
    const isFolder = name.endsWith("/");
    if (onlyFolders && !isFolder) continue;
    const path = isFolder ? name.slice(0, -1) : name;
    if (isMarker(baseName(path)) && !isSpelt(parts, baseName(path))) leftOut.hidden(path);
    else if (await outputs.holds(name)) continue;
    else if (!isFolder) names.add(path);
    else {
      for (const file of await tree.listFiles(path, leftOut)) {
        if (!(await outputs.holds(file))) names.add(file);
      }
    }
  }
  return [...names];
}

/**
 * Whether the glob explicitly asks for a name that wildcards skip. For a name that begins with "_",
 * a literal prefix is enough.
 */
function isSpelt(parts: readonly string[], name: string): boolean {
  if (!name.startsWith("_")) return parts.some(isMarker);
  return parts.some((part) => part.startsWith("_") && name.startsWith(literalStart(part)));
}

/** Finds outputs of jobs in or below folders whose names begin with "_". */
class HiddenOutputs {
  readonly #tree: Tree;
  readonly #parts: readonly string[];
  readonly #isOutput = new Map<string, boolean>();
  readonly #leftOut: LeftOutNames;

  constructor(tree: Tree, parts: readonly string[], leftOut: LeftOutNames) {
    this.#tree = tree;
    this.#parts = parts;
    this.#leftOut = leftOut;
  }

  /** Whether a file, or a folder with a slash at its end, is in such an output. */
  async holds(path: string): Promise<boolean> {
    if (!path.startsWith("_") && !path.includes("/_")) return false;
    const names = path.split("/").slice(0, -1);
    const first = names.findIndex((name) => name.startsWith("_") && !isSpelt(this.#parts, name));
    if (first === -1) return false;
    for (let depth = first + 1; depth <= names.length; depth++) {
      if (await this.#isOutputIn(names.slice(0, depth).join("/"))) return true;
    }
    return false;
  }

  async #isOutputIn(folder: string): Promise<boolean> {
    const known = this.#isOutput.get(folder);
    if (known !== undefined) return known;
    const entries = await this.#tree.read(folder);
    const isOutput = entries.some(({ name }) => name === SUCCESS_FILE);
    this.#isOutput.set(folder, isOutput);
    if (isOutput) this.#leftOut.hidden(folder);
    return isOutput;
  }
}

function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Returns the matching names. Folder names end with a slash. */
async function match(
  tree: Tree,
  glob: string,
  parts: readonly string[],
  withFolders: boolean,
  normalized: NormalizedNames,
): Promise<string[]> {
  const wantsHidden = parts.some((part) => part.startsWith("."));
  let failure: unknown;
  const stop = new AbortController();
  // The root as tinyglobby names it: on Windows it adds a drive if there is none.
  const root = resolve(tree.root);
  const readFolder = async (path: string): Promise<Listed[]> => {
    const folder = withSlashes(path.slice(root.length)).replace(/^\/|\/$/g, "");
    const entries = await tree.read(normalized.onDisk(folder));
    return entries
      .filter(({ name }) => wantsHidden || !name.startsWith("."))
      .filter(({ name, isFolder }) => !isFolder || !isMarker(name) || isSpelt(parts, name))
      .map(({ name, isFolder }) => new Listed({ name: normalized.note(folder, name), isFolder }));
  };
  const readdir = (
    path: string,
    _options: unknown,
    done: (error: null, found: Listed[]) => void,
  ) => {
    readFolder(path).then(
      (found) => done(null, found),
      (error: unknown) => {
        failure ??= error;
        stop.abort();
        done(null, []);
      },
    );
  };
  const { glob: run } = await import("tinyglobby");
  const pattern = withoutRanges(normalized.form(glob)).replace(PARENTHESES, (text, inner) =>
    inner === undefined ? text : `\\(${inner}\\)`,
  );
  // At the start of a pattern, tinyglobby reads a "!" as "exclude these files".
  const needsEscape = pattern.startsWith("!") && !pattern.startsWith("!(");
  const found = await run(needsEscape ? `\\${pattern}` : pattern, {
    cwd: root,
    dot: true,
    expandDirectories: false,
    followSymbolicLinks: false,
    onlyFiles: !withFolders,
    signal: stop.signal,
    fs: { readdir } as unknown as NonNullable<GlobOptions["fs"]>,
  });
  if (failure !== undefined) throw failure;
  return found.filter((name) => name !== "." && name !== "").map((name) => normalized.onDisk(name));
}

/**
 * On macOS, names are compared in normalized form (NFC). Its file systems treat a composed and a
 * decomposed "é" as the same, so users may type one form while the file has the other. On all
 * systems, line breaks are replaced by noncharacters, because tinyglobby's "**" matches none.
 */
class NormalizedNames {
  readonly #normalizes: boolean;
  /** Names on the disk by their normalized form, if the two differ. */
  readonly #onDisk = new Map<string, string>();

  constructor(platform: NodeJS.Platform) {
    this.#normalizes = platform === "darwin";
  }

  form(text: string): string {
    const formed = this.#normalizes ? text.normalize("NFC") : text;
    return formed.replace(/[\n\r\u2028\u2029]/g, (end) => NONCHARACTERS[end]!);
  }

  /** Returns the normalized form of a name, and records it. `folder` is normalized already. */
  note(folder: string, name: string): string {
    const formed = this.form(name);
    const above = this.onDisk(folder);
    if (formed !== name || above !== folder) {
      this.#onDisk.set(joined(folder, formed), joined(above, name));
    }
    return formed;
  }

  /** The path on the disk for a normalized path; a folder may end with a slash. */
  onDisk(path: string): string {
    const end = path.endsWith("/") ? "/" : "";
    const name = this.#onDisk.get(end === "" ? path : path.slice(0, -1));
    return name === undefined ? path : name + end;
  }
}

function joined(folder: string, name: string): string {
  return folder === "" ? name : `${folder}/${name}`;
}

/** An entry with the methods that tinyglobby calls. Links were already followed. */
class Listed {
  readonly name: string;
  readonly #isFolder: boolean;

  constructor({ name, isFolder }: TreeEntry) {
    this.name = name;
    this.#isFolder = isFolder;
  }

  isFile(): boolean {
    return !this.#isFolder;
  }

  isDirectory(): boolean {
    return this.#isFolder;
  }

  isSymbolicLink(): boolean {
    return false;
  }
}

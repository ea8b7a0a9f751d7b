/**
 * Checks, before the first task runs, whether the inputs of a job would include its own output.
 * Then the next run would read this run's results. The check matches the input patterns against an
 * imaginary folder that contains only a part and a manifest.
 */

import { statSync } from "node:fs";
import { isAbsolute, relative, resolve, sep } from "node:path";
import { SUCCESS_FILE } from "../../api/results/manifest.ts";
import { usage } from "../../base/error.ts";
import { pathText } from "../../base/paths/path-bytes.ts";
import { realPath } from "../../base/paths/real-path.ts";
import { isHidden } from "../find/hidden-names.ts";
import { KeyTree } from "../find/key-tree.ts";
import { LeftOutNames } from "../find/left-out-names.ts";
import { isGlob, matchGlob, splitGlob } from "../find/match-glob.ts";
import type { TreeEntry } from "../find/tree.ts";
import { canonicalPath } from "../stores/disk/check-folder.ts";
import { isRemoteUrl, remoteStoreOf } from "../stores/remote-stores.ts";

/** An output, and the inputs that must not include it. */
export interface OutputInInputOptions {
  /** The output, as the user wrote it. */
  readonly output: string;
  /** The path of a part in it; undefined if the output is one file. */
  readonly partName: string | undefined;
  /** The inputs as the user named them. */
  readonly patterns: readonly string[];
  readonly cwd: string;
}

/** @throws SheafError `USAGE` when a pattern would include the output. */
export async function refuseOutputInInput(options: OutputInInputOptions): Promise<void> {
  const why = await whyOutputIsInput(options);
  if (why !== undefined) throw usage(`Cannot write to ${options.output}: ${why}`);
}

/** Undefined if no pattern would include the output. */
export async function whyOutputIsInput(options: OutputInInputOptions): Promise<string | undefined> {
  const { output, partName, patterns, cwd } = options;
  const includes = isRemoteUrl(output)
    ? inputInStore(output, partName)
    : inputOnDisk(output, partName, cwd);
  for (const pattern of patterns) {
    if (!(await includes(pattern))) continue;
    return (
      `the input "${pattern}" includes it, so the next run would read the output of this one. ` +
      'Choose an output folder elsewhere, or one whose name begins with "_", because inputs skip such names.'
    );
  }
  return undefined;
}

/** Tells whether a pattern would match a part of the output. */
type Includes = (pattern: string) => Promise<boolean>;

function inputInStore(output: string, partName: string | undefined): Includes {
  const below = partName === undefined ? "" : `/${partName}`;
  const written = `${output.replace(/\/+$/, "")}${below}`;
  return async (pattern) => {
    const store = await remoteStoreOf(written);
    const place = store?.writer?.place;
    if (place === undefined || (await remoteStoreOf(pattern)) !== store) return false;
    const [{ root: outputRoot, key }, input] = [place(written), place(pattern)];
    if (input.root !== outputRoot) return false;
    const { folder, rest } = isGlob(input.key)
      ? splitGlob(input.key)
      : { folder: input.key.replace(/\/?$/, "/"), rest: undefined };
    const root = folder === "." || folder === "/" ? "" : folder;
    const name = key.slice(root.length);
    if (!key.startsWith(root) || name === "") return false;
    if (partName !== undefined && !name.includes("/")) return false;
    const manifest = name.slice(0, name.lastIndexOf("/") + 1) + SUCCESS_FILE;
    const tree = new KeyTree(partName === undefined ? [name] : [name, manifest]);
    const leftOut = new LeftOutNames();
    if (rest === undefined) return tree.listFiles("", leftOut).length > 0;
    return (await matchGlob(tree, rest, leftOut)).includes(name);
  };
}

function inputOnDisk(output: string, partName: string | undefined, cwd: string): Includes {
  const path = resolve(canonicalPath(resolve(cwd, output)), partName ?? "");
  const part = { path, isInFolder: partName !== undefined };
  return async (pattern) =>
    !isRemoteUrl(pattern) && (await includesFile(pathText(pattern), part, cwd));
}

/** A file that the job writes, and whether it is a part in a folder of its own. */
interface WrittenFile {
  readonly path: string;
  readonly isInFolder: boolean;
}

async function includesFile(pattern: string, part: WrittenFile, cwd: string): Promise<boolean> {
  const named = folderAt(resolve(cwd, pattern));
  if (named !== undefined) {
    const tree = PartTree.below(named, part);
    return tree !== undefined && tree.listFiles("").length > 0;
  }
  if (!isGlob(pattern)) return false;
  const { folder, rest } = splitGlob(pattern);
  const root = folderAt(resolve(cwd, folder));
  const tree = root === undefined ? undefined : PartTree.below(root, part);
  if (tree === undefined) return false;
  return (await matchGlob(tree, rest, new LeftOutNames())).includes(tree.file);
}

/** The folder at a path, without links; undefined if there is none. */
function folderAt(path: string): string | undefined {
  try {
    return statSync(path).isDirectory() ? realPath(path) : undefined;
  } catch {
    // It is not a folder, or it is a glob that cannot be a file name. Unreadable inputs were
    // refused before.
    return undefined;
  }
}

/** An imaginary folder that contains only the output: one part in a subfolder, or one file. */
class PartTree {
  readonly root: string;
  /** The names on the path from the root to the file. */
  readonly #names: readonly string[];
  readonly #isInFolder: boolean;

  private constructor(root: string, names: readonly string[], isInFolder: boolean) {
    this.root = root;
    this.#names = names;
    this.#isInFolder = isInFolder;
  }

  /** Undefined if the output is not in the folder. */
  static below(root: string, { path, isInFolder }: WrittenFile): PartTree | undefined {
    const relativePath = relative(root, path);
    const names = relativePath.split(sep);
    // Between two drives of Windows, the relative path is absolute.
    const isOutside = names[0] === ".." || isAbsolute(relativePath);
    if (isOutside || names.length < (isInFolder ? 2 : 1)) return undefined;
    return new PartTree(root, names, isInFolder);
  }

  read(folder: string): TreeEntry[] {
    const depth = folder === "" ? 0 : folder.split("/").length;
    const isParentOfPart = this.#names.slice(0, depth).join("/") === folder;
    const name = this.#names[depth];
    if (!isParentOfPart || name === undefined) return [];
    if (depth < this.#names.length - 1) return [{ name, isFolder: true }];
    const files = this.#isInFolder ? [name, SUCCESS_FILE] : [name];
    return files.map((each) => ({ name: each, isFolder: false }));
  }

  /** The path of the part, relative to the root. */
  get file(): string {
    return this.#names.join("/");
  }

  listFiles(top: string): string[] {
    const rest = top === "" ? this.file : this.file.slice(top.length + 1);
    return rest.split("/").some(isHidden) ? [] : [this.file];
  }
}

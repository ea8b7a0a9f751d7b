/**
 * Gives input files the names that the job sees. The name of a file is its path relative to the
 * input folder, or its base name if the input is the file itself. If files of several inputs would
 * have the same name, the names in these inputs are relative to the folder that contains them all.
 * So the names stay the same if the shell expands a glob into one input for each file.
 */

import type { InputFile } from "../../api/input.ts";
import { isFileUrl, pathText, portableName } from "../../base/paths/path-bytes.ts";
import { withSlashes } from "../../base/paths/slashes.ts";

/** A file whose name and index may still change. */
export type FoundFile = { -readonly [Field in keyof InputFile]: InputFile[Field] };

/** The files of one input, and the folder or URL to which their names are relative. */
export interface FoundInput {
  readonly folder: string;
  readonly files: readonly FoundFile[];
}

/** All files in order. Two of them have the same name only if they are the same file. */
export function nameFiles(inputs: readonly FoundInput[]): InputFile[] {
  const alike = inputsWithSameNames(inputs);
  if (alike.size > 0) {
    nameBelowCommonFolder(inputs.filter((input) => alike.has(input)));
    // A new name may be equal to the name of a file in another input.
    if (inputsWithSameNames(inputs).size > 0) nameBelowCommonFolder(inputs);
  }
  const files: FoundFile[] = [];
  for (const input of inputs) {
    for (const file of input.files) {
      file.index = files.length;
      files.push(file);
    }
  }
  resolveEscapedNames(files);
  return files;
}

/** Finds the inputs that have a file name in common with another input. */
function inputsWithSameNames(inputs: readonly FoundInput[]): ReadonlySet<FoundInput> {
  const alike = new Set<FoundInput>();
  if (inputs.length < 2) return alike;
  const owners = new Map<string, { readonly input: FoundInput; readonly path: string }>();
  for (const input of inputs) {
    for (const { name, path } of input.files) {
      const owner = owners.get(name);
      if (owner === undefined) owners.set(name, { input, path });
      else if (owner.path !== path && owner.input !== input) alike.add(owner.input).add(input);
    }
  }
  return alike;
}

function nameBelowCommonFolder(inputs: readonly FoundInput[]): void {
  const { length } = commonFolder(inputs.map(({ folder }) => folder));
  for (const { files } of inputs) {
    for (const file of files)
      file.name = portableName(withSlashes(pathText(file.path)).slice(length));
  }
}

/**
 * The folder that contains all `folders`, with a slash at the end; empty if some are on disk and
 * others on S3.
 */
function commonFolder(folders: readonly string[]): string {
  const [first = [], ...others] = folders.map((folder) =>
    withSlashes(folder).replace(/\/$/, "").split("/"),
  );
  let depth = first.length;
  for (const other of others) {
    const differs = first.findIndex((name, index) => name !== other[index]);
    if (differs !== -1) depth = Math.min(depth, differs);
  }
  return first
    .slice(0, depth)
    .map((name) => `${name}/`)
    .join("");
}

/**
 * A name that is not UTF-8 is written like `caf%E9`. If another file really has that name, the
 * first one gets its URL as its name.
 */
function resolveEscapedNames(files: readonly FoundFile[]): void {
  const escaped = files.filter(({ path }) => isFileUrl(path));
  if (escaped.length === 0) return;
  const names = new Set(files.filter(({ path }) => !isFileUrl(path)).map(({ name }) => name));
  for (const file of escaped) if (names.has(file.name)) file.name = file.path;
}

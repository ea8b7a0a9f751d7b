/** An output that is one file on a disk. */

import { chmodSync, linkSync, lstatSync, rmSync, statSync } from "node:fs";
import { basename, join, parse } from "node:path";
import type { JoinedFile } from "../../../api/results/manifest.ts";
import { usage } from "../../../base/error.ts";
import { mayHaveLostBytes, pathInText } from "../../../base/paths/path-bytes.ts";
import { renameWhenFree } from "../../../base/paths/rename.ts";
import { folderBeside, isEntryBeside } from "../../commit/one-file/folder-beside.ts";
import {
  fileAppeared,
  fileExists,
  type OutputFile,
  type OutputFileOptions,
  PRIVATE_NAME,
  type StoredPart,
  writeJoined,
} from "../../commit/one-file/output-file.ts";
import { outputError } from "../../commit/output-error.ts";
import type { SizeAndChecksum } from "../../commit/part/part-writer.ts";
import { checksumOf } from "../../commit/verify-output.ts";
import { isRemoteUrl } from "../remote-stores.ts";
import { canonicalPath, entriesOf } from "./check-folder.ts";
import { linkIfAbsent } from "./write-if-absent.ts";

export class LocalOutputFile implements OutputFile {
  readonly output: string;
  readonly #options: OutputFileOptions & { readonly shown: string };

  constructor(path: string, options: OutputFileOptions) {
    this.output = canonicalPath(path);
    this.#options = { ...options, shown: path };
  }

  check(inputs: readonly string[], code: () => Iterable<string>): void {
    const { shown, overwrite } = this.#options;
    const { output } = this;
    if (parse(output).root === output || mayHaveLostBytes(basename(output))) {
      throw usage(`Cannot write to ${shown}: it cannot be the name of a file. Choose another.`);
    }
    this.#checkFolder();
    const found = statSync(output, { throwIfNoEntry: false });
    if (found === undefined) return;
    if (found.isDirectory()) {
      throw usage(
        `Cannot write the file ${shown}: there is a folder with this name. Choose another name, or ` +
          `write ${shown}/ to get a folder of parts.`,
      );
    }
    if (!found.isFile()) throw usage(`Cannot write to ${shown}: it is not a regular file.`);
    const isOutput = (path: string): boolean => canonicalPath(path) === output;
    if (inputs.some((path) => !isRemoteUrl(path) && isOutput(pathInText(path)))) {
      throw usage(`Cannot write to ${shown}: it is an input of the job. Choose another name.`);
    }
    if ([...code()].some(isOutput)) {
      throw usage(`Cannot write to ${shown}: it is the job's code. Choose another name.`);
    }
    if (!overwrite) throw fileExists(shown);
  }

  /** The folder beside the file is replaced, so it must not hold anything else. */
  #checkFolder(): void {
    const folder = folderBeside(this.output);
    const foreign = entriesOf(folder, this.#options.shown).find((name) => !isEntryBeside(name));
    if (foreign === undefined) return;
    throw usage(
      `Cannot write to ${this.#options.shown}: its manifest belongs in ${folder}, which holds ` +
        `something else (${foreign}). Choose another name.`,
    );
  }

  async join(parts: readonly StoredPart[], folder: string): Promise<JoinedFile> {
    const path = join(folder, PRIVATE_NAME);
    rmSync(path, { force: true });
    const { join: joinParts } = this.#options;
    const linked = joinParts.rewrites === true ? undefined : linkSinglePart(parts, path);
    const facts = linked ?? (await writeJoined(path, joinParts, parts));
    return { name: basename(this.output), ...facts };
  }

  place(file: JoinedFile, folder: string): void {
    const { output } = this;
    const path = join(folder, PRIVATE_NAME);
    try {
      copyMode(output, path);
      if (this.#options.overwrite) renameWhenFree(path, output);
      else if (!linkIfAbsent(path, output) && !this.isPlaced(file)) throw fileAppeared(output);
    } catch (error) {
      throw outputError("commit the output at", output, error);
    } finally {
      rmSync(path, { force: true });
    }
  }

  isPlaced({ bytes, crc32 }: JoinedFile): boolean {
    const found = statSync(this.output, { throwIfNoEntry: false });
    return found?.size === bytes && found.isFile() && checksumOf(this.output).crc32 === crc32;
  }
}

/** A single part is the whole file, so it need not be copied. */
function linkSinglePart(parts: readonly StoredPart[], path: string): SizeAndChecksum | undefined {
  const [only] = parts;
  if (only === undefined || parts.length > 1) return undefined;
  try {
    linkSync(only.path, path);
    return { bytes: only.bytes, crc32: only.crc32 };
  } catch {
    // Many network and FUSE file systems do not support hard links.
    return undefined;
  }
}

/** Gives the new file the permissions of the old one, if that is allowed. */
function copyMode(from: string, to: string): void {
  try {
    if (lstatSync(from).isFile()) chmodSync(to, statSync(from).mode & 0o777);
  } catch {
    // There is no old file, or this user may not change permissions.
  }
}

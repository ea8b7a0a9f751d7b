/** Opens the committer for an output: a folder or one file in a store, or standard output. */

import { writerOf } from "../stores/remote-stores.ts";
import { storeOf } from "../stores/store-of.ts";
import { folderBeside } from "./one-file/folder-beside.ts";
import type { JoinParts } from "./one-file/output-file.ts";
import { STANDARD_STREAM, StandardOutputCommitter } from "./one-file/standard-output.ts";
import type { OutputCommitter, OutputCommitterOptions } from "./output-committer.ts";

/** The options of a committer, and how the output is written. */
export interface OpenOptions extends Omit<OutputCommitterOptions, "file"> {
  /** Joins the parts into one file. Undefined if the output is a folder of parts. */
  readonly join: JoinParts | undefined;
  /** Called before the first byte is written to standard output. */
  readonly beforeOutput?: (() => void) | undefined;
  /** Aborts the writing to standard output. */
  readonly signal?: AbortSignal | undefined;
}

/** @throws SheafError `USAGE` for a URL that names no bucket or NameNode. */
export async function openCommitter(options: OpenOptions): Promise<OutputCommitter> {
  const { join, beforeOutput, signal, table, ...rest } = options;
  const { output, overwrite } = rest;
  if (output === STANDARD_STREAM && join !== undefined) {
    return new StandardOutputCommitter({ join, beforeOutput, signal });
  }
  const store = await storeOf(output);
  const writer = writerOf(store, output);
  if (table !== undefined) {
    const { PartitionsCommitter } = await import("./partitions/partitions-committer.ts");
    return new PartitionsCommitter(store, writer, table, rest);
  }
  if (join === undefined) return writer.committer(rest);
  const file = writer.outputFile(output, { overwrite, join });
  return writer.committer({
    ...rest,
    ending: undefined,
    output: folderBeside(file.output),
    overwrite: true,
    file,
  });
}

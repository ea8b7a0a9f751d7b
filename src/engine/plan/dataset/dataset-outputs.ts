/**
 * Decides how the outputs of a dataset are written, from the program and the output's name, and
 * commits the parts that tasks have written.
 */

import { renameSync } from "node:fs";
import type { Written } from "../../../api/dataset/nodes.ts";
import { joinFramed } from "../../../files/commit/one-file/join-parts.ts";
import type { JoinParts } from "../../../files/commit/one-file/output-file.ts";
import type { OutputCommitter } from "../../../files/commit/output-committer.ts";
import type { TaskFile } from "../../../files/commit/part/written.ts";
import type { Destination, KnownField } from "../../../formats/records/destination.ts";

/** An output as the program states it. */
export interface StatedOutput {
  /** Empty for an only output. */
  readonly name: string;
  /** Undefined without `write()`. */
  readonly how: Written | undefined;
  readonly fields: readonly KnownField[] | undefined;
}

/** The output as the run names it. */
export interface NamedOutput {
  readonly output: string;
  readonly oneFile?: boolean | undefined;
  /** Whether a program reads the records, and no format is used. */
  readonly asRecords?: boolean | undefined;
}

export interface OutputsPlan {
  /** One for each stated output. */
  readonly destinations: readonly Destination[];
  /** Set if the output is one file. */
  readonly join: JoinParts | undefined;
  readonly compression: "none" | "gzip";
}

/** @throws SheafError `USAGE` if the name and the program do not fit together. */
export function planOutputs(stated: readonly StatedOutput[], named: NamedOutput): OutputsPlan {
  const isOneFile = named.oneFile ?? /^-$|\.(ndjson|jsonl)$/.test(named.output);
  const destinations = stated.map(({ name, how, fields }): Destination => {
    const isSink = how !== undefined && "sink" in how;
    const format = named.asRecords ? "records" : isSink ? "sink" : "ndjson";
    const partitionBy = (isSink ? undefined : how?.partitionBy) ?? [];
    return { name, format, isOneFile, partitionBy, fields, needsShapes: false };
  });
  const join = isOneFile ? joinFramed(undefined, "none") : undefined;
  return { destinations, join, compression: "none" };
}

/** A part in a location of `committer.stepRuns`, with its path or URL. */
export type WrittenFile = TaskFile & { readonly path: string };

/**
 * Hands the parts of all outputs to the committer: for each destination its files, in the order of
 * their records. It is called once, before `commitJob`. A new leader calls it again with the same
 * files, of which the leader before may have moved some.
 */
export async function commitOutputs(
  committer: OutputCommitter,
  _plan: OutputsPlan,
  files: readonly (readonly WrittenFile[])[],
): Promise<void> {
  for (const [index, file] of files.flat().entries()) {
    renameSync(file.path, committer.partPath(index, 0));
    committer.commitTask(index, 0, file);
  }
}

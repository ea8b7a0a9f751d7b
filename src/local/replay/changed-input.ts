/**
 * Checks that the input files of a failed task have not changed since the run, because a replay
 * with other content would mislead. Objects on S3 are checked by their readers.
 */

import { closeSync, openSync } from "node:fs";
import { type InputFile, isRemote } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { systemPath } from "../../base/paths/path-bytes.ts";
import { counted } from "../../base/wording/numbers.ts";
import type { MapTaskSpec } from "../../engine/task/task-spec.ts";
import type { FileChange } from "../../files/input-error.ts";
import { changeOf } from "../../files/read/same-file.ts";
import { isPiece } from "../../formats/source/piece.ts";

const NAMED_MAX = 5;
const WORDS: Readonly<Record<Exclude<FileChange, "same">, string>> = {
  cut: "is shorter now",
  written: "was written to",
  replaced: "was replaced by another file",
};

/** Throws `INPUT_CHANGED`, with the names of the changed files. */
export function refuseChangedInput({ split }: Pick<MapTaskSpec, "split">): void {
  const files = split.segments.filter(({ run }) => run === undefined).map(({ file }) => file);
  const changes = files.flatMap((file) => {
    const change = isRemote(file) || isPiece(file) ? undefined : changeInWords(file);
    return change === undefined ? [] : [`  ${file.path} ${change}`];
  });
  if (changes.length === 0) return;
  const more = changes.length - NAMED_MAX;
  const lines = [
    ...changes.slice(0, NAMED_MAX),
    ...(more > 0 ? [`  and ${counted(more, "more file")}`] : []),
  ];
  throw new SheafError(
    "INPUT_CHANGED",
    `Cannot replay the task: its input is not what it was in the run.\n${lines.join("\n")}\n` +
      "Restore the original files, or run the job again.",
  );
}

function changeInWords(file: InputFile): string | undefined {
  let descriptor: number;
  try {
    descriptor = openSync(systemPath(file.path), "r");
  } catch {
    return "cannot be opened any more";
  }
  try {
    const { change } = changeOf(file, descriptor);
    return change === "same" ? undefined : WORDS[change];
  } finally {
    closeSync(descriptor);
  }
}

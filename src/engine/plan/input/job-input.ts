/**
 * The inputs of a program: the files that the run was given, or the pieces that a
 * `source()` lists.
 */

import type { InputFile, InputFormat, Split } from "../../../api/input.ts";
import { jobInvalid } from "../../../base/error.ts";
import { SPLITS_MAX } from "../../../base/limits.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { show } from "../../../base/wording/show.ts";
import { fileOfPiece } from "../../../formats/source/piece.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { callInterruptibly, jobFailure } from "../job-function.ts";
import type { Program } from "../program.ts";
import { withCutPoints } from "./cut-points.ts";

/**
 * Lists each input of a program, given the files that were found for it. The functions of a source
 * may take long, so they can be async.
 *
 * @throws SheafError `JOB_INVALID`, or `USER_CODE` if `pieces` throws.
 */
export async function listInputs(
  { bundle, inputs }: Pick<Program, "bundle" | "inputs">,
  found: readonly (readonly InputFile[])[],
): Promise<(readonly InputFile[])[]> {
  const listed: (readonly InputFile[])[] = [];
  for (const [index, { format }] of inputs.entries())
    listed.push(await listInput(bundle, format, found[index]!));
  return listed;
}

async function listInput(
  bundle: JobBundle,
  format: InputFormat<unknown, unknown>,
  files: readonly InputFile[],
): Promise<readonly InputFile[]> {
  const { pieces } = format;
  if (pieces === undefined) return await withCutPoints(format, files);
  const [listed] = await callInterruptibly(bundle, "pieces", () => pieces(files));
  let list: unknown;
  try {
    list = await listed;
  } catch (thrown) {
    throw jobFailure(bundle, "pieces", thrown);
  }
  if (!Array.isArray(list)) {
    throw jobInvalid(
      `The function "pieces" of source() returned ${show(list)}; it must return an array.`,
    );
  }
  if (list.length > SPLITS_MAX) {
    throw jobInvalid(
      `The function "pieces" of source() returned ${withCommas(list.length)} pieces, and ` +
        `${withCommas(SPLITS_MAX)} is the limit. Make them larger.`,
    );
  }
  return list.map(fileOfPiece);
}

/** Makes a split for each piece, so that each piece has its own map task and its own retries. */
export function splitsOfPieces(pieces: readonly InputFile[]): Split[] {
  return pieces.map((file, index) => ({
    index,
    segments: [{ file, start: 0, end: 0 }],
    sizeBytes: 0,
  }));
}

/**
 * The input of a job's first step: the files that the run was given, or the pieces that a
 * `source()` lists.
 */

import type { InputFile, InputFormat, Split } from "../../../api/input.ts";
import { jobInvalid, usage } from "../../../base/error.ts";
import { SPLITS_MAX } from "../../../base/limits.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { show } from "../../../base/wording/show.ts";
import { fileOfPiece } from "../../../formats/source/piece.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { callInterruptibly, jobFailure } from "../job-function.ts";

/** The arguments of `listInput`. */
export interface InputListing {
  readonly bundle: JobBundle;
  readonly format: InputFormat<unknown, unknown>;
  /** The inputs, as the user named them. */
  readonly inputs: readonly string[];
  /** The files that were found for the inputs. */
  readonly files: readonly InputFile[];
}

/**
 * Checks that a job that reads files has inputs, and that a `source()` that takes no files has
 * none.
 *
 * @throws SheafError `USAGE`.
 */
export function checkInputs({ format, inputs }: Pick<InputListing, "format" | "inputs">): void {
  const { name, pieces } = format;
  if (pieces === undefined) {
    if (inputs.length > 0) return;
    throw usage(
      `There is no input, and this job reads files with ${name}. Name files, folders or globs: ` +
        "sheaf run JOB INPUT... -o DIR",
    );
  }
  if (inputs.length === 0 || pieces.length > 0) return;
  throw usage(
    `This job reads no files: its source() lists all of its input. Leave out ${show(inputs[0])}, ` +
      "or give the function pieces a parameter for the files.",
  );
}

/**
 * Lists the input of a job. The functions of a source may take long, so they can be async.
 *
 * @throws SheafError `USAGE`, `JOB_INVALID`, or `USER_CODE` if `pieces` throws.
 */
export async function listInput(listing: InputListing): Promise<readonly InputFile[]> {
  checkInputs(listing);
  const { bundle, format, files } = listing;
  const { pieces } = format;
  if (pieces === undefined) return files;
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
        `${withCommas(SPLITS_MAX)} are the most. Make them larger.`,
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

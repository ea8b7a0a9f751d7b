/**
 * Plans the input of a job: its files in order, each with a fingerprint, which shows whether the
 * file is still the same when it is read.
 */

import type { InputFile } from "../../../api/input.ts";
import type { LeftOutNames } from "../../../files/find/left-out-names.ts";
import { withFingerprints } from "../../../files/read/fingerprint.ts";
import { findCurrentFiles } from "../../../formats/tables/current-files.ts";

/** The files that the patterns name, as {@link findCurrentFiles} finds them. */
export async function planInput(
  patterns: readonly string[],
  cwd: string,
  leftOut?: LeftOutNames,
): Promise<InputFile[]> {
  return await withFingerprints(await findCurrentFiles(patterns, cwd, leftOut));
}

/**
 * The files of several inputs. Inputs with the same patterns get the same files. `begun` is a
 * listing that was started earlier.
 */
export async function planInputs(
  inputs: readonly (readonly string[])[],
  cwd: string,
  leftOut: LeftOutNames,
  begun?: { readonly patterns: readonly string[]; readonly files: Promise<InputFile[]> },
): Promise<InputFile[][]> {
  const listings = new Map(begun && [[begun.patterns.join("\0"), begun.files]]);
  return await Promise.all(
    inputs.map((patterns) => {
      const key = patterns.join("\0");
      if (!listings.has(key)) listings.set(key, planInput(patterns, cwd, leftOut));
      return listings.get(key)!;
    }),
  );
}

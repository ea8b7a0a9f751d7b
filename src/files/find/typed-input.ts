/**
 * Converts inputs from the command line. On Windows users write `logs\*.gz`, and the shell does not
 * expand it. In a glob, the backslash would escape the next character.
 */

import { withSlashes } from "../../base/paths/slashes.ts";
import { refuseOtherStore, refuseWebAddress } from "../stores/other-stores.ts";
import { isRemoteUrl } from "../stores/remote-stores.ts";

/**
 * The pattern with slashes instead of backslashes on Windows.
 *
 * @throws SheafError `USAGE` for the URL of a store that Sheaf cannot read.
 */
export function typedInput(input: string, platform: NodeJS.Platform = process.platform): string {
  if (isRemoteUrl(input)) return input;
  refuseWebAddress(input);
  refuseOtherStore(input);
  return withSlashes(input, platform);
}

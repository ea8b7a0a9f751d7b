/**
 * Converts inputs from the command line. On Windows users write `logs\*.gz`, and the shell does not
 * expand it. In a glob, the backslash would escape the next character.
 */

import { SheafError } from "../../base/error.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { refuseOtherStore } from "../stores/other-stores.ts";
import { isRemoteUrl } from "../stores/remote-url.ts";

/**
 * The pattern with slashes instead of backslashes on Windows.
 *
 * @throws SheafError `USAGE` for the address of a web page, or of a store that Sheaf cannot read.
 */
export function typedInput(input: string, platform: NodeJS.Platform = process.platform): string {
  if (/^(https?|ftp):\/\//i.test(input)) throw webAddressError(input);
  refuseOtherStore(input);
  return isRemoteUrl(input) ? input : withSlashes(input, platform);
}

function webAddressError(input: string): SheafError {
  const quoted = `'${input.replaceAll("'", "%27")}'`;
  return new SheafError(
    "USAGE",
    `Cannot read ${input}: Sheaf reads files, standard input, S3 and HDFS. Fetch it with another program: ` +
      `curl -fL ${quoted} | sheaf run JOB - -o DIR`,
  );
}

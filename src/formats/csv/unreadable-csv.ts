/**
 * The error for a file that `csv()` cannot read with the job's options.
 */

import type { InputFile } from "../../api/input.ts";
import { UnreadableContent } from "../../files/input-error.ts";

/** `why` completes the sentence, and `advice` is a sentence of its own. */
export function unreadableCsv(file: InputFile, why: string, advice: string): UnreadableContent {
  return new UnreadableContent(file, `Cannot read ${file.path} as CSV: ${why}. ${advice}`);
}

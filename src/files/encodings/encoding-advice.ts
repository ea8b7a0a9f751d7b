/**
 * The advice in error messages about text that is not in the expected encoding.
 */

import { detectEncoding } from "./detect-encoding.ts";

/**
 * Returns a sentence of advice for text that is not valid UTF-8. `format` is the name of the
 * function that reads it, and `bytes` is some of the text.
 */
export async function encodingAdvice(format: "text" | "files", bytes: Buffer): Promise<string> {
  const { encoding, likely } = await detectEncoding(bytes);
  const other = `or with ${format}({ invalid: "replace" })`;
  if (encoding !== undefined && encoding !== "utf-8") {
    return `It looks like ${encoding}: read it with ${format}({ encoding: "${encoding}" }), ${other}.`;
  }
  const named = likely === undefined || likely === "utf-8" ? "latin1" : likely;
  return `Read it with ${format}({ encoding: "${named}" }) if that is what it is, ${other}.`;
}

/**
 * The option `encoding` of the formats that read text.
 */

import { jobInvalid } from "../../base/error.ts";

/**
 * The encoding of text: a label that `TextDecoder` knows, in any letter case, such as
 * `"windows-1252"`, `"shift_jis"`, `"gb18030"` or `"utf-16le"`.
 *
 * As in browsers, `"iso-8859-1"` and `"ascii"` are windows-1252. Only `"latin1"` is ISO-8859-1 byte
 * for byte: each byte becomes the character with its number.
 */
export type TextEncoding = "utf-8" | "latin1" | "windows-1252" | (string & Record<never, never>);

/**
 * Labels that Node's `TextDecoder` must not normalize. It does not know the first two, and it turns
 * "utf-16" into "utf-16le", although that label leaves the byte order open.
 */
const UNNORMALIZED_LABELS = ["iso-8859-16", "x-user-defined", "utf-16"];

/** Checks the option. Returns "latin1" or the encoding's standard name; undefined if not set. */
export function encodingOption(call: string, value: string | undefined): string | undefined {
  if (value === undefined || value === "latin1") return value;
  const label = String(value).trim().toLowerCase();
  if (UNNORMALIZED_LABELS.includes(label)) return label;
  try {
    return new TextDecoder(label).encoding;
  } catch {
    throw jobInvalid(
      `${call} cannot take encoding ${JSON.stringify(value)}: it must be a TextDecoder label, ` +
        'such as "utf-8", "windows-1252", "shift_jis" or "utf-16le".',
    );
  }
}

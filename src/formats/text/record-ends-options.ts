/**
 * The options `delimiter` and `firstLine` of `text()`.
 */

import { pattern, someText } from "../../api/format-options.ts";
import { jobInvalid } from "../../base/error.ts";
import { isStreamed } from "../../files/encodings/utf8-source.ts";
import { beforeNewline } from "./lines/line-blocks.ts";
import { DelimiterEnds, FirstLineEnds, type RecordEnds } from "./lines/record-ends.ts";

interface RecordOptions {
  readonly delimiter?: string | undefined;
  readonly firstLine?: RegExp | undefined;
}

/** In these encodings, a byte from `SECOND_BYTE_MIN` on may be the second half of a character. */
const MULTIBYTE = /^(gb|big5|euc|shift)/;
const SECOND_BYTE_MIN = 0x30;

/**
 * Checks the options. Returns a function that creates the `RecordEnds` of one reader; undefined if
 * records are lines. `encoding` is the result of `encodingOption`.
 */
export function recordEnds(
  call: string,
  options: RecordOptions,
  exact: boolean,
  encoding: string | undefined,
): (() => RecordEnds) | undefined {
  const delimiter = someText(call, "delimiter", options.delimiter);
  const firstLine = pattern(call, "firstLine", options.firstLine);
  if (delimiter !== undefined && firstLine !== undefined) {
    throw jobInvalid(`${call} takes delimiter or firstLine, not both.`);
  }
  if (firstLine !== undefined) return () => new FirstLineEnds(firstLine, beforeNewline(exact));
  if (delimiter === undefined) return undefined;
  const isUtf8 = encoding === undefined || encoding === "utf-8" || isStreamed(encoding);
  if (!isUtf8 && !isSearchableIn(delimiter, encoding)) {
    throw jobInvalid(
      `${call} cannot find the delimiter ${JSON.stringify(delimiter)} in text in ${encoding}, where ` +
        "its bytes may be parts of other characters. Convert the files to UTF-8 first.",
    );
  }
  return () => new DelimiterEnds(delimiter, isUtf8 ? "utf8" : "latin1", exact);
}

/** Whether the bytes of a delimiter can never be parts of other characters. */
function isSearchableIn(delimiter: string, encoding: string): boolean {
  if (encoding === "latin1") return /^[\0-\xFF]*$/.test(delimiter);
  const isAscii = /^\p{ASCII}*$/u.test(delimiter);
  return isAscii && (!MULTIBYTE.test(encoding) || delimiter.charCodeAt(0) < SECOND_BYTE_MIN);
}

/**
 * Finds the declared encoding of an HTML or XML page as browsers do: from a byte order mark,
 * `<meta charset>`, `<meta http-equiv>` or the XML declaration.
 *
 * Import this module with `import()`, when a page is not UTF-8.
 */

import { isUtf8 } from "node:buffer";
import { ResultType, Sniffer } from "encoding-sniffer/sniffer";
import { HEAD_BYTES } from "../read/file-head.ts";
import { isSurelyUtf8 } from "./decode-text.ts";

/**
 * Browsers look for a declaration in at least this many bytes. They also accept a later one, up to
 * the body.
 */
const SEARCHED_BYTES_MIN = 1024;

/**
 * The encoding of a page; undefined if it is not UTF-8 and declares nothing. Valid UTF-8 is UTF-8,
 * whatever the page declares. The exception is ISO-2022-JP, whose bytes are all ASCII.
 */
export function encodingOfPage(page: Buffer): string | undefined {
  if (isSurelyUtf8(page)) return "utf-8";
  const declared = declaredEncoding(page);
  return isUtf8(page) && declared !== "iso-2022-jp" ? "utf-8" : declared;
}

/** The name of the declared encoding; undefined if there is none that a `TextDecoder` knows. */
function declaredEncoding(page: Buffer): string | undefined {
  const head = page.subarray(0, HEAD_BYTES);
  const body = head.toString("latin1").search(/<body[\s>]|<\/head>/i);
  const maxBytes = Math.max(SEARCHED_BYTES_MIN, body === -1 ? head.length : body);
  const sniffer = new Sniffer({ maxBytes });
  sniffer.write(head);
  const isDeclared =
    sniffer.resultType !== ResultType.DEFAULT && sniffer.encoding !== "replacement";
  return isDeclared ? sniffer.encoding.toLowerCase() : undefined;
}

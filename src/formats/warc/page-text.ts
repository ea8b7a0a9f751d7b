/**
 * Decodes a page from a web archive as the HTML standard says ("determining the character
 * encoding"). The first of these decides: a byte order mark, the charset of the HTTP header, the
 * page's own declaration. A page with none of them is UTF-8 if it is valid, or else Windows-1252.
 *
 * Import this module with `import()`, because its tables are large.
 */

import { isAscii, isUtf8 } from "node:buffer";
import { legacyHookDecode, normalizeEncoding } from "@exodus/bytes/encoding.js";
import { ResultType, Sniffer } from "encoding-sniffer/sniffer";
import type { MediaType } from "./media-type.ts";

/** The encoding that browsers assume for a page that declares none. */
const USUAL_ENCODING = "windows-1252";
/** A browser begins again if it meets a `<meta>` after the first 1,024 bytes, so these count. */
const SEARCHED_BYTES = 64 * 1024;
const PIECE_BYTES = 1024;
/** Types that a browser reads as HTML, or whose content it looks at. */
const MAY_BE_HTML = /^(text\/html|(application|unknown)\/unknown|\*\/\*|[^/]*)$/;
const XML = /[/+]xml$/;
const XML_DECLARATION = /^<\?xml[^>]*?encoding\s*=\s*["']([^"'>]+)/;
const ESCAPE = 0x1b;

/** The text of a page. `isCut` says whether it may end within a character. */
export function textOfPage(page: Buffer, type: MediaType, isCut: boolean): string {
  const encoding =
    normalizeEncoding(type.charset ?? "") ??
    declaredEncoding(page, type.essence) ??
    (isUtf8(isCut ? withoutLastCharacter(page) : page) ? "utf-8" : USUAL_ENCODING);
  // This function lets a byte order mark win.
  return legacyHookDecode(page, encoding);
}

function declaredEncoding(page: Buffer, essence: string): string | undefined {
  // ASCII is the same in all encodings, but for those that switch with an escape, and UTF-16.
  if (isAscii(page) && !page.includes(ESCAPE) && !page.includes(0)) return undefined;
  if (essence === "text/css") {
    return asWritten(/^@charset "([^"]+)";/.exec(page.toString("latin1", 0, PIECE_BYTES))?.[1]);
  }
  if (XML.test(essence)) {
    const label = XML_DECLARATION.exec(page.toString("latin1", 0, PIECE_BYTES))?.[1];
    if (label !== undefined) return asWritten(label);
  } else if (!MAY_BE_HTML.test(essence)) return undefined;
  const sniffer = new Sniffer({ maxBytes: SEARCHED_BYTES });
  const end = Math.min(page.length, SEARCHED_BYTES);
  for (let at = 0; at < end && sniffer.resultType > ResultType.META_TAG; at += PIECE_BYTES) {
    sniffer.write(page.subarray(at, at + PIECE_BYTES));
  }
  return sniffer.resultType === ResultType.DEFAULT ? undefined : sniffer.encoding.toLowerCase();
}

/** A declaration that could be read as ASCII is not in UTF-16, whatever it says. */
function asWritten(label: string | undefined): string | undefined {
  return normalizeEncoding(label ?? "")?.replace(/^utf-16.*/, "utf-8");
}

function withoutLastCharacter(page: Buffer): Buffer {
  const tail = /[\xc2-\xf4][\x80-\xbf]{0,2}$/.exec(page.subarray(-3).toString("latin1"));
  return page.subarray(0, page.length - (tail?.[0].length ?? 0));
}

/**
 * Decodes a page from a web archive. It uses the charset of the HTTP header, or else finds the
 * encoding as `files()` does.
 *
 * Import this module with `import()`, because its tables are large.
 */

import { encodingOfPage } from "../../read/encoding/declared-encoding.ts";
import { TextDecoder } from "../../read/encoding/web-encodings.ts";

/** The encoding that browsers assume for a page that declares none. */
const USUAL_ENCODING = "windows-1252";

/** The text of a page that a server sent with this `Content-Type`. */
export function textOfPage(page: Buffer, contentType: string): string {
  const label = /;\s*charset\s*=\s*["']?([^\s"';]+)/i.exec(contentType)?.[1];
  const decoder = label === undefined ? undefined : decoderOf(label);
  return (decoder ?? new TextDecoder(encodingOfPage(page) ?? USUAL_ENCODING)).decode(page);
}

/** Undefined for a label that browsers do not know either. */
function decoderOf(label: string): InstanceType<typeof TextDecoder> | undefined {
  try {
    return new TextDecoder(label);
  } catch {
    return undefined;
  }
}

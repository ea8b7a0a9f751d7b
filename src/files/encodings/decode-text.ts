/**
 * Decodes bytes to text, with vector instructions in all supported versions of Node.
 */

import * as buffer from "node:buffer";

// Absent in a Node that was built without ICU.
const { transcode } = buffer as { transcode?: typeof buffer.transcode };

/**
 * Decodes valid UTF-8 that is not all ASCII. Before Node 24, `toString("utf8")` decodes only 0.2 to
 * 0.3 GB/s of such text; through UTF-16 it is 3 GB/s or more in all versions.
 */
export function decodeUtf8(bytes: Buffer): string {
  return transcode === undefined
    ? bytes.toString("utf8")
    : transcode(bytes, "utf8", "ucs2").toString("ucs2");
}

/** The escape sequence before Japanese characters in ISO-2022-JP. All bytes there are ASCII. */
const TO_JAPANESE = "\x1B$";

/** Whether bytes are UTF-8 for certain: they are valid, and not text in ISO-2022-JP. */
export function isSurelyUtf8(bytes: Buffer): boolean {
  return buffer.isUtf8(bytes) && !bytes.includes(TO_JAPANESE);
}

/** The first `charsMax` characters of a text, with an ellipsis for the rest of it. */
export function excerptOf(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  const kept = text.slice(0, Math.max(0, charsMax - 1));
  // Half of a surrogate pair would show as a broken character.
  const last = kept.charCodeAt(kept.length - 1);
  return `${last >= 0xd800 && last <= 0xdbff ? kept.slice(0, -1) : kept}…`;
}

/** The index of the first byte that is not UTF-8; -1 if there is none. */
export function invalidUtf8At(bytes: Buffer): number {
  const text = bytes.toString("utf8");
  let from = 0;
  let offset = 0;
  for (;;) {
    const at = text.indexOf("\uFFFD", from);
    if (at === -1) return -1;
    offset += Buffer.byteLength(text.slice(from, at), "utf8");
    // The file itself may contain the replacement character.
    const isGenuine =
      bytes[offset] === 0xef && bytes[offset + 1] === 0xbf && bytes[offset + 2] === 0xbd;
    if (!isGenuine) return offset;
    offset += 3;
    from = at + 1;
  }
}

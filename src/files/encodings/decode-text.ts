/** Checks the bytes of a text, and shortens texts for messages. */

import { isUtf8 } from "node:buffer";

/** The escape sequence before Japanese characters in ISO-2022-JP. All bytes there are ASCII. */
const TO_JAPANESE = "\x1B$";

/** Whether bytes are UTF-8 for certain: they are valid, and not text in ISO-2022-JP. */
export function isSurelyUtf8(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.includes(TO_JAPANESE);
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

/**
 * Decodes many lines at once. It supports the encodings in which the byte "\n" is never part of
 * another character. So the text has the same lines as the bytes, valid or not.
 */

import { isUtf8 } from "node:buffer";
import { isStreamed } from "../../../files/encodings/utf8-source.ts";

export interface LineDecoder {
  /** The name of the encoding, for messages. */
  readonly name: string;
  /** Whether each byte is one UTF-16 unit of the text. */
  readonly isSingleByte: boolean;
  /** Whether every byte is valid in this encoding. */
  readonly takesAnyByte: boolean;
  /** The text of whole lines; undefined if a part of them is invalid. */
  decode(bytes: Buffer): string | undefined;
  /** The text of whole lines, with U+FFFD for invalid bytes. */
  replace(bytes: Buffer): string;
}

export const UTF8: LineDecoder = {
  name: "UTF-8",
  isSingleByte: false,
  takesAnyByte: false,
  decode: (bytes) => (isUtf8(bytes) ? bytes.toString("utf8") : undefined),
  replace: (bytes) => bytes.toString("utf8"),
};

const LATIN1: LineDecoder = {
  name: "ISO-8859-1",
  isSingleByte: true,
  takesAnyByte: true,
  decode: (bytes) => bytes.toString("latin1"),
  replace: (bytes) => bytes.toString("latin1"),
};

/**
 * The decoder of an encoding, or a promise if it has to be loaded. Text in UTF-16 and ISO-2022-JP
 * has already been converted to UTF-8 (`read/utf8-source.ts`).
 */
export function lineDecoder(encoding: string | undefined): LineDecoder | Promise<LineDecoder> {
  if (encoding === undefined || encoding === "utf-8" || isStreamed(encoding)) return UTF8;
  return encoding === "latin1" ? LATIN1 : load(encoding);
}

async function load(encoding: string): Promise<LineDecoder> {
  const { TextDecoder } = await import("../../../files/encodings/web-encodings.ts");
  const strict = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const lenient = new TextDecoder(encoding, { ignoreBOM: true });
  const decode = (bytes: Uint8Array): string | undefined => {
    try {
      return strict.decode(bytes);
    } catch {
      return undefined;
    }
  };
  const all = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  return {
    name: encoding,
    isSingleByte: lenient.decode(all).length === all.length,
    takesAnyByte: decode(all) !== undefined,
    decode,
    replace: (bytes) => lenient.decode(bytes),
  };
}

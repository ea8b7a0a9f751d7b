/**
 * Decodes whole files to text. An HTML or XML page that is not UTF-8 is decoded in the encoding
 * that it declares.
 */

import { isAscii, isUtf8 } from "node:buffer";
import type { InputFile } from "../../api/input.ts";
import type { SheafError } from "../../base/error.ts";
import { invalidUtf8At, isSurelyUtf8 } from "../../files/encodings/decode-text.ts";
import { detectUtf16 } from "../../files/encodings/detect-encoding.ts";
import { encodingAdvice } from "../../files/encodings/encoding-advice.ts";
import { streamedEncoding } from "../../files/encodings/utf8-source.ts";
import { utf16Advice } from "../../files/encodings/utf16-advice.ts";
import { recordInvalid } from "../../files/input-error.ts";
import { HEAD_BYTES } from "../../files/read/file-head.ts";

import type { FileDecoder } from "./whole-file-reader.ts";

/** The text of a file, or the error if the file is not valid text. */
type Outcome = { readonly text: string } | { readonly failure: SheafError };

export class TextOfFile implements FileDecoder<string> {
  readonly empty = "";
  /** The encoding that the job names; see `encodingOption`. */
  readonly #encoding: string | undefined;
  readonly #invalid: "error" | "replace";
  /** The result of `prepare` for the current file. */
  #outcome: Outcome | undefined;
  /** Decodes the current file, for excerpts of it. */
  #decoder: { decode(bytes: Uint8Array): string } | undefined;

  constructor(encoding: string | undefined, invalid: "error" | "replace") {
    this.#encoding = encoding;
    this.#invalid = invalid;
  }

  prepare(file: InputFile, bytes: Buffer): Promise<void> | undefined {
    this.#outcome = undefined;
    this.#decoder = undefined;
    const named = this.#encoding;
    if (named === "latin1" || named === "utf-8") return undefined;
    if (named !== undefined)
      return this.#decodeAs(file, bytes, streamedEncoding(named, bytes) ?? named);
    const utf16 = detectUtf16(bytes.subarray(0, HEAD_BYTES));
    if (utf16 !== undefined) return this.#decodeAs(file, bytes, utf16);
    if (isSurelyUtf8(bytes)) return undefined;
    return this.#decodeAsDeclared(file, bytes);
  }

  decode(file: InputFile, bytes: Buffer): string {
    const outcome = this.#outcome;
    if (outcome !== undefined) {
      if ("failure" in outcome) throw outcome.failure;
      return outcome.text;
    }
    if (this.#encoding === "latin1") return bytes.toString("latin1");
    if (this.#invalid === "error") mustBeText(file, bytes);
    if (isAscii(bytes)) return bytes.toString("latin1");
    const hasMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
    const content = hasMark ? bytes.subarray(3) : bytes;
    if (isUtf8(content)) return content.toString("utf8");
    if (this.#invalid === "replace") return content.toString("utf8");
    throw notUtf8(
      file,
      bytes,
      'Read it with files({ encoding: "latin1" }) if that is what it is, or with ' +
        'files({ invalid: "replace" }).',
    );
  }

  excerpt(bytes: Buffer): string {
    if (this.#decoder !== undefined) return this.#decoder.decode(bytes);
    return bytes.toString(this.#encoding === "latin1" ? "latin1" : "utf8");
  }

  async #decodeAsDeclared(file: InputFile, bytes: Buffer): Promise<void> {
    const { encodingOfPage } = await import("../../files/encodings/declared-encoding.ts");
    const encoding = encodingOfPage(bytes) ?? "utf-8";
    if (encoding !== "utf-8") return this.#decodeAs(file, bytes, encoding);
    if (isUtf8(bytes) || this.#invalid === "replace") return;
    const advice = await encodingAdvice("files", bytes.subarray(0, HEAD_BYTES));
    this.#outcome = { failure: notUtf8(file, bytes, advice) };
  }

  async #decodeAs(file: InputFile, bytes: Buffer, encoding: string): Promise<void> {
    const { TextDecoder } = await import("../../files/encodings/web-encodings.ts");
    this.#decoder = new TextDecoder(encoding);
    try {
      const decoder = new TextDecoder(encoding, { fatal: this.#invalid === "error" });
      this.#outcome = { text: decoder.decode(bytes) };
    } catch {
      const why = `it is not valid ${encoding}`;
      const advice = 'Read it with files({ invalid: "replace" }), or with files({ as: "bytes" }).';
      this.#outcome = { failure: recordInvalid(file, "file", 0, why, advice) };
    }
  }
}

function notUtf8(file: InputFile, bytes: Buffer, advice: string): SheafError {
  const why = `byte ${invalidUtf8At(bytes)} is not valid UTF-8`;
  return recordInvalid(file, "file", 0, why, `${advice} Or take files({ as: "bytes" }).`);
}

function mustBeText(file: InputFile, bytes: Buffer): void {
  const format = utf16Advice(bytes);
  if (format === undefined) return;
  throw recordInvalid(file, "file", 0, "it is not text", `The file looks like ${format}.`);
}

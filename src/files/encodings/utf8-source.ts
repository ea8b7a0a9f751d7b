/**
 * Converts text in UTF-16 and ISO-2022-JP to UTF-8 while it is read. In UTF-16, an ASCII character
 * has two bytes. In ISO-2022-JP, a byte that looks like an ASCII character may be part of another
 * one. So line ends cannot be found byte by byte, and one reader reads the whole file.
 *
 * What always holds: invalid text becomes the byte 0xFF, which UTF-8 never has. So the line that it
 * is in is a bad record, as in a file that is UTF-8 itself.
 */

import type { ByteSource } from "../read/byte-source.ts";
import { detectUtf16 } from "./detect-encoding.ts";

export type StreamedEncoding = "utf-16le" | "utf-16be" | "iso-2022-jp";

/** How many bytes are converted at once. */
const PIECE_BYTES = 64 * 1024;
const INVALID = Buffer.of(0xff);
/** Stands for invalid text until it is encoded. */
const LONE_SURROGATE = "\uD800";
const LONE_SURROGATES = /[\uD800-\uDBFF](?![\uDC00-\uDFFF])|(?<![\uD800-\uDBFF])[\uDC00-\uDFFF]/;

/**
 * Decodes the next bytes of a text. If they end within a character, the next call returns that
 * character.
 */
type Decode = (bytes: Buffer, isLast: boolean) => string;

/**
 * Returns the encoding of a file if it must be converted by `Utf8Source`. It follows from the
 * encoding that the job names, and from the first bytes. A byte order mark overrides the job, and
 * the name "utf-16" leaves the byte order open.
 */
export function streamedEncoding(
  named: string | undefined,
  head: Buffer,
): StreamedEncoding | undefined {
  if (named === undefined) return detectUtf16(head);
  if (named === "iso-2022-jp") return named;
  if (named === "utf-16") return detectUtf16(head) ?? "utf-16le";
  if (named !== "utf-16le" && named !== "utf-16be") return undefined;
  const mark = head.toString("hex", 0, 2);
  return mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : named;
}

/** Whether a file in this encoding is read as UTF-8. */
export function isStreamed(encoding: string): boolean {
  return encoding === "iso-2022-jp" || encoding.startsWith("utf-16");
}

export class Utf8Source implements ByteSource {
  /** The first bytes of the file, until they are converted. */
  #first: Buffer | undefined;
  readonly #rest: ByteSource;
  #decode: Decode | Promise<Decode>;
  /** Converted bytes that were not read yet. */
  #ready: Buffer = Buffer.alloc(0);
  readonly #piece: Buffer = Buffer.allocUnsafe(PIECE_BYTES);
  #isAtEnd = false;

  constructor(first: Buffer, rest: ByteSource, encoding: StreamedEncoding) {
    this.#first = first;
    this.#rest = rest;
    this.#decode = encoding === "iso-2022-jp" ? iso2022JpDecoder() : utf16Decoder(encoding);
  }

  get position(): number {
    return this.#rest.position;
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    const decode = this.#decode;
    if (decode instanceof Promise) {
      return decode.then((loaded) => {
        this.#decode = loaded;
        return this.read(target, start, end);
      });
    }
    while (this.#ready.length === 0 && !this.#isAtEnd) {
      const first = this.#first;
      this.#first = undefined;
      if (first !== undefined && first.length > 0) {
        this.#ready = toUtf8(decode(first, false));
        continue;
      }
      const count = this.#rest.read(this.#piece, 0, PIECE_BYTES);
      if (typeof count !== "number") {
        return count.then((awaited) => {
          this.#convert(decode, awaited);
          return this.read(target, start, end);
        });
      }
      this.#convert(decode, count);
    }
    const copied = this.#ready.copy(target, start, 0, end - start);
    this.#ready = this.#ready.subarray(copied);
    return copied;
  }

  verify(): void {
    this.#rest.verify();
  }

  close(): void {
    this.#isAtEnd = true;
    this.#ready = Buffer.alloc(0);
    this.#rest.close();
  }

  #convert(decode: Decode, count: number): void {
    if (this.#isAtEnd) return;
    this.#isAtEnd = count === 0;
    this.#ready = toUtf8(decode(this.#piece.subarray(0, count), count === 0));
  }
}

/** The first bytes of a file in UTF-8. */
export function headAsUtf8(head: Buffer, encoding: StreamedEncoding): Buffer {
  // The head is only searched for line ends and the like, which are ASCII in ISO-2022-JP too.
  return encoding === "iso-2022-jp" ? head : toUtf8(utf16Decoder(encoding)(head, false));
}

function toUtf8(text: string): Buffer {
  if (!LONE_SURROGATES.test(text)) return Buffer.from(text);
  const pieces = text.split(LONE_SURROGATES).map((piece) => Buffer.from(piece));
  return Buffer.concat(pieces.flatMap((piece, index) => (index === 0 ? piece : [INVALID, piece])));
}

function utf16Decoder(encoding: "utf-16le" | "utf-16be"): Decode {
  let rest: Buffer = Buffer.alloc(0);
  return (bytes, isLast) => {
    // A copy, because the bytes of each unit may be swapped.
    const all = Buffer.concat([rest, bytes]);
    const even = all.subarray(0, all.length - (all.length % 2));
    const text = (encoding === "utf-16be" ? even.swap16() : even).toString("utf16le");
    if (isLast) return even.length < all.length ? text + LONE_SURROGATE : text;
    const isCut = /[\uD800-\uDBFF]$/.test(text);
    if (isCut && encoding === "utf-16be") even.subarray(-2).swap16();
    rest = all.subarray(even.length - (isCut ? 2 : 0));
    return isCut ? text.slice(0, -1) : text;
  };
}

async function iso2022JpDecoder(): Promise<Decode> {
  const { TextDecoder } = await import("./web-encodings.ts");
  const decoder = new TextDecoder("iso-2022-jp");
  return (bytes, isLast) =>
    decoder.decode(bytes, { stream: !isLast }).replaceAll("\uFFFD", LONE_SURROGATE);
}

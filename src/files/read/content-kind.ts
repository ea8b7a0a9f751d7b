/**
 * Detects a file's content from its first bytes: plain text or records, packed (compressed) data,
 * an archive, or a format that cannot be read. The name decides only where the bytes cannot.
 *
 * What always holds: the answer depends on the first `KIND_BYTES` and the name alone. So planning
 * and reading get the same answer, on any machine.
 */

import { brotliDecompressSync, constants, inflateSync } from "node:zlib";
import type { Packing } from "../../api/input.ts";
import { systemCodeOf } from "../../base/error.ts";
import { hasTarChecksum } from "../archives/tar-header.ts";
import { type Unreadable, unreadableKindOf } from "./unreadable-kind.ts";

const { BROTLI_OPERATION_FLUSH, Z_SYNC_FLUSH } = constants;

/** How many of the first bytes are needed. */
export const KIND_BYTES = 4096;
/**
 * Magic numbers that begin like text. A file that ends within its magic number is damaged packed
 * data, not text.
 */
const TEXT_MAGIC: Readonly<Partial<Record<Packing, string>>> = {
  zstd: "(\xb5/\xfd",
  bzip2: "BZh91AY&SY",
  xz: "\xfd7zXZ",
};
/** The bytes that are searched for control characters. */
const TEXT_BYTES = 262;

/** What a file holds. */
export type ContentKind =
  | { readonly kind: "plain" }
  | { readonly kind: "packed"; readonly packing: Packing }
  | { readonly kind: "tar" }
  | { readonly kind: "zip" }
  | Unreadable;

const PLAIN: ContentKind = { kind: "plain" };

/** Magic numbers in hexadecimal. No text begins with them. */
const MAGIC: readonly (readonly [Packing, RegExp])[] = [
  ["gzip", /^1f8b08/],
  ["zstd", /^28b52ffd/],
  // The last digits stand for the first block, or for the end of an empty file.
  ["bzip2", /^425a683[1-9](314159265359|177245385090)/],
  ["xz", /^fd377a585a00/],
  ["lz4", /^0(4224d|2214c)18/],
  ["snappy", /^ff060000734e61507059/],
];
const MAGIC_BYTES = 10;
/** The magic numbers of zip archives: with files, without files, and split over several disks. */
const ZIP = /^504b0(304|506|708)/;
/** A skippable frame of zstd or lz4; its size is in the next four bytes. */
const SKIPPABLE = /^5.2a4d18/;
const SKIPPABLE_HEADER_BYTES = 8;

/**
 * The first byte of each format. A file that begins with any other byte has none of these formats.
 */
const FIRST_BYTES = new Set(
  ["1f", "28", "42", "fd", "04", "02", "ff", "37", "4c", "4d", "4f", "89", "25", "d0"]
    .map((hex) => Number.parseInt(hex, 16))
    // Zip, RAR and Parquet, and frames that hold no data.
    .concat(Array.from({ length: 16 }, (_, index) => 0x50 + index)),
);

/** File extensions, for files without a known magic number. */
const ENDINGS: ReadonlyMap<string, Packing> = new Map([
  ["gz", "gzip"],
  ["tgz", "gzip"],
  ["zst", "zstd"],
  ["tzst", "zstd"],
  ["bz2", "bzip2"],
  ["tbz2", "bzip2"],
  ["xz", "xz"],
  ["txz", "xz"],
  ["br", "brotli"],
  ["deflate", "deflate"],
  ["lz4", "hadoop-lz4"],
  ["snappy", "hadoop-snappy"],
]);

/** Detects a file's content from its first bytes and its name. */
export function contentKindOf(head: Buffer, name: string): ContentKind {
  if (isTar(head)) return { kind: "tar" };
  const found = FIRST_BYTES.has(head[0] ?? -1) ? kindByMagic(head) : undefined;
  if (found !== undefined) return found;
  // A zip archive may begin with a program that unpacks it, or be the last of several parts.
  if (endingOf(name) === "zip" && !looksLikeText(head)) return { kind: "zip" };
  const named = ENDINGS.get(endingOf(name));
  if (named === undefined || isUnpacked(head, named)) return PLAIN;
  return { kind: "packed", packing: named };
}

function kindByMagic(head: Buffer): ContentKind | undefined {
  const packing = packingOf(head);
  if (packing !== undefined) return { kind: "packed", packing };
  if (ZIP.test(head.toString("hex", 0, MAGIC_BYTES))) return { kind: "zip" };
  return unreadableKindOf(head);
}

/** Whether a name says that the file is packed, or an archive. */
export function isNamedPacked(name: string): boolean {
  const ending = endingOf(name);
  return ENDINGS.has(ending) || ending === "tar" || ending === "zip";
}

function endingOf(name: string): string {
  return withoutQuery(name).split(".").at(-1)!.toLowerCase();
}

/** URLs that differ only in their query have it in their names, as the files of `wget` do. */
export function withoutQuery(name: string): string {
  return /\.[a-z]\w*$/i.test(name) ? name : name.replace(/(?<=\.\w+)\?.*/s, "");
}

/**
 * Whether a file begins with the header of a tar archive. A damaged header counts too, if it still
 * has the word "ustar".
 */
function isTar(head: Buffer): boolean {
  // The name field ends with a NUL, which no text has.
  if (head.length < 512 || !head.subarray(0, 257).includes(0)) return false;
  return head.toString("latin1", 257, 262) === "ustar" || hasTarChecksum(head.subarray(0, 512));
}

/** The packing that the first bytes show. */
function packingOf(head: Buffer): Packing | undefined {
  const hex = head.toString("hex", 0, MAGIC_BYTES);
  if (!SKIPPABLE.test(hex) || head.length < SKIPPABLE_HEADER_BYTES) {
    return MAGIC.find(([, magic]) => magic.test(hex))?.[0];
  }
  const next = SKIPPABLE_HEADER_BYTES + head.readUInt32LE(4);
  return packingOf(head.subarray(next)) ?? "zstd";
}

/**
 * Whether a file is plain text although its name says that it is packed. A file that is neither
 * counts as damaged packed data. So does an empty file, because packed data always has some bytes.
 */
function isUnpacked(head: Buffer, named: Packing): boolean {
  if (head.length === 0 || !looksLikeText(head)) return false;
  // The digit is the compression level of bzip2.
  const text = head.toString("latin1").replace(/^BZh[1-9]/, "BZh9");
  if (TEXT_MAGIC[named]?.startsWith(text)) return false;
  if (named === "brotli") return !decodes(head, brotliDecompressSync, BROTLI_OPERATION_FLUSH);
  return named !== "deflate" || !decodes(head, inflateSync, Z_SYNC_FLUSH);
}

/** Whether the bytes look like text: text in common encodings has hardly any control characters. */
export function looksLikeText(head: Buffer): boolean {
  const isUtf16 = head[0] === 0xff ? head[1] === 0xfe : head[0] === 0xfe && head[1] === 0xff;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: it searches for them.
  return isUtf16 || !/[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(head.toString("latin1", 0, TEXT_BYTES));
}

/** Whether the beginning of a file can be decompressed, as text hardly ever can. */
function decodes(
  head: Buffer,
  decompress: typeof inflateSync | typeof brotliDecompressSync,
  finishFlush: number,
): boolean {
  try {
    decompress(head, { finishFlush, maxOutputLength: KIND_BYTES });
    return true;
  } catch (error) {
    return systemCodeOf(error) === "ERR_BUFFER_TOO_LARGE";
  }
}

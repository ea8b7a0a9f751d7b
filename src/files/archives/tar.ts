/**
 * Reads the files in a tar archive one after another, as its bytes come.
 *
 *     header of 512 bytes | content, padded to 512 bytes | header | ... | zeros
 *
 * Long names, and sizes from 8 GB on, are in extra entries before their file: type "x" in POSIX,
 * types "L" and "K" in GNU tar.
 */

import type { InputFile } from "../../api/input.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { corrupt, memberRefused } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { readUpTo } from "../read/memory-source.ts";
import { StoredBytes } from "../unpack/stored-bytes.ts";
import type { ArchiveEntry } from "./member.ts";
import {
  hasTarChecksum,
  numberAt,
  pathOf,
  readAttributes,
  TAR_BLOCK_BYTES,
  type TarExtension,
  textAt,
} from "./tar-header.ts";

/** The types of entries that are files. A file of type "7" was contiguous on its disk. */
const FILES = /[07\0]/;
/** Devices and pipes. */
const DEVICES = /[346]/;
/** Folders, and the label of a tape. */
const FOLDERS = /[5DV]/;
/** Links and folders have no content, whatever size their header gives. */
const NO_CONTENT = /[125]/;
/** The blocks of zeros that end an archive. */
const END_BLOCKS = 2;
/** An archive is padded to a multiple of this size. */
const RECORD_BYTES = 20 * TAR_BLOCK_BYTES;
/** The maximum size of an entry that contains a long name, a large size, or other attributes. */
export const TAR_EXTENSION_BYTES_MAX = 1024 * 1024;

/**
 * Yields the entries of an archive. The caller closes `stored`. It calls `onUnended` if the zeros
 * at the end are missing: the archive may be cut between two files, but some programs write none.
 */
export async function* tarEntries(
  archive: InputFile,
  stored: ByteSource,
  onUnended?: () => void,
): AsyncGenerator<ArchiveEntry, void> {
  const bytes = new StoredBytes(stored);
  let extension: TarExtension = {};
  let zeroBlocks = 0;
  while (await bytes.have(1)) {
    const isWhole = await bytes.have(TAR_BLOCK_BYTES);
    const header = Buffer.from(
      await bytes.take(isWhole ? TAR_BLOCK_BYTES : bytes.end - bytes.start),
    );
    if (header.every((byte) => byte === 0) && (isWhole || zeroBlocks > 0)) {
      zeroBlocks++;
      continue;
    }
    if (!isWhole || !hasTarChecksum(header)) {
      if (zeroBlocks >= END_BLOCKS && (await isPadding(bytes))) return;
      throw corrupt(
        archive,
        isWhole ? "the header of a file is damaged" : "unexpected end of file",
      );
    }
    zeroBlocks = 0;
    const type = String.fromCharCode(header[156]!);
    const isExtension = "xXgLK".includes(type);
    const size = (isExtension ? undefined : extension.size) ?? numberAt(header, 124, 12);
    const content = new TarContent(archive, stored, bytes, size);
    if (isExtension) {
      const text = await content.readAll(TAR_EXTENSION_BYTES_MAX);
      // An entry of type "g" is ignored: it has comments and times for the whole archive.
      if (type === "L") extension.path = textAt(text, 0, text.length);
      else if (type === "K") extension.target = textAt(text, 0, text.length);
      else if (type !== "g") extension = { ...extension, ...readAttributes(text) };
    } else {
      yield entryOf(header, extension, size, content);
      extension = {};
    }
    // Some programs write the size of the target into the header of a link. A link has no content.
    if (!NO_CONTENT.test(type)) await content.skip();
  }
  if (extension.path !== undefined) throw corrupt(archive, "unexpected end of file");
  if (zeroBlocks === 0) onUnended?.();
}

function entryOf(
  header: Buffer,
  extension: TarExtension,
  sizeBytes: number,
  content: ByteSource,
): ArchiveEntry {
  const type = String.fromCharCode(header[156]!);
  const path = extension.path ?? pathOf(header);
  if (type === "1" || type === "2") {
    const target = extension.target ?? textAt(header, 157, 100);
    return { path, kind: type === "1" ? "hard link" : "symbolic link", target };
  }
  if (DEVICES.test(type)) return { path, kind: "device" };
  if (FOLDERS.test(type) || path.endsWith("/")) return { path, kind: "folder" };
  const open = (file: InputFile): ByteSource => {
    if (!extension.isSparse && FILES.test(type)) return content;
    throw memberRefused(file, "it is a sparse file, or a part of one");
  };
  return { path, kind: "file", sizeBytes, open, canReopen: false };
}

/**
 * Whether the rest only fills the last record after the end of the archive. POSIX allows any bytes
 * there. A header among them shows that the zeros before were a hole.
 */
async function isPadding(bytes: StoredBytes): Promise<boolean> {
  if (await bytes.have(RECORD_BYTES)) return false;
  for (let at = bytes.start; at + TAR_BLOCK_BYTES <= bytes.end; at += TAR_BLOCK_BYTES) {
    if (hasTarChecksum(bytes.buffer.subarray(at, at + TAR_BLOCK_BYTES))) return false;
  }
  return true;
}

/** The content of one file, up to its end. */
class TarContent implements ByteSource {
  readonly #archive: InputFile;
  readonly #stored: ByteSource;
  readonly #bytes: StoredBytes;
  #left: number;
  readonly #padding: number;

  constructor(archive: InputFile, stored: ByteSource, bytes: StoredBytes, size: number) {
    if (!Number.isSafeInteger(size) || size < 0) {
      throw corrupt(archive, "the header of a file is damaged");
    }
    this.#archive = archive;
    this.#stored = stored;
    this.#bytes = bytes;
    this.#left = size;
    this.#padding = (TAR_BLOCK_BYTES - (size % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES;
  }

  get position(): number {
    return this.#stored.position;
  }

  async read(target: Buffer, start: number, end: number): Promise<number> {
    const wanted = Math.min(end - start, this.#left);
    if (wanted === 0) return 0;
    const bytes = this.#bytes;
    if (!(await bytes.have(1))) throw corrupt(this.#archive, "unexpected end of file");
    const from = bytes.start;
    const count = bytes.buffer.copy(target, start, from, Math.min(bytes.end, from + wanted));
    bytes.start += count;
    this.#left -= count;
    return count;
  }

  async readAll(bytesMax: number): Promise<Buffer> {
    if (this.#left <= bytesMax) return await readUpTo(this, this.#left);
    throw memberRefused(this.#archive, `a header in it is larger than ${sizeInWords(bytesMax)}`);
  }

  /** Goes on to the next header. */
  async skip(): Promise<void> {
    const bytes = this.#bytes;
    let left = this.#left + this.#padding;
    while (left > 0) {
      if (!(await bytes.have(1))) throw corrupt(this.#archive, "unexpected end of file");
      const step = Math.min(left, bytes.end - bytes.start);
      bytes.start += step;
      left -= step;
    }
    this.#left = 0;
  }

  /** The archive is verified at its end. */
  verify(): void {}

  close(): void {}
}

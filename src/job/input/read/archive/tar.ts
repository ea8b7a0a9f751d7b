/**
 * Reads the files in a tar archive one after another, as its bytes come.
 *
 *     header of 512 bytes | content, padded to 512 bytes | header | ... | zeros
 *
 * Long names, and sizes from 8 GB on, are in extra entries before their file: type "x" in POSIX,
 * types "L" and "K" in GNU tar.
 */

import { offHeapBuffer } from "../../../../base/bytes/off-heap.ts";
import type { InputFile } from "../../input.ts";
import { corrupt, memberRefused } from "../../input-error.ts";
import type { ByteSource } from "../byte-source.ts";
import { StoredBytes } from "../unpack/stored-bytes.ts";
import { type Member, Members } from "./member.ts";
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
/** The types of entries that are hard or symbolic links. */
const LINKS = /[12]/;
/** Links, devices, folders, pipes, and the label of a tape. */
const NO_FILES = /[1-6DV]/;
/** The maximum size of an entry that contains a long name or a large size. */
const NAME_BYTES_MAX = 1024 * 1024;

export async function* openTar(
  archive: InputFile,
  stored: ByteSource,
): AsyncGenerator<Member, void> {
  const bytes = new StoredBytes(stored);
  const members = new Members(archive);
  let extension: TarExtension = {};
  while (await bytes.have(1)) {
    if (!(await bytes.have(TAR_BLOCK_BYTES))) throw corrupt(archive, "unexpected end of file");
    const header = Buffer.from(await bytes.take(TAR_BLOCK_BYTES));
    if (header.every((byte) => byte === 0)) continue;
    if (!hasTarChecksum(header)) throw corrupt(archive, "the header of a file is damaged");
    const type = String.fromCharCode(header[156]!);
    const size = extension.size ?? numberAt(header, 124, 12);
    const content = new TarContent(archive, stored, bytes, size);
    if ("xgLK".includes(type)) {
      const text = await content.readAll(NAME_BYTES_MAX);
      // An entry of type "g" is ignored: it has comments and times for the whole archive.
      if (type === "L") extension.path = textAt(text, 0, text.length);
      else if (type === "K") extension.target = textAt(text, 0, text.length);
      else if (type === "x") extension = { ...extension, ...readAttributes(text) };
    } else {
      const path = extension.path ?? pathOf(header);
      const target = extension.target ?? textAt(header, 157, 100);
      const isFile = !NO_FILES.test(type) && !path.endsWith("/");
      const file = isFile ? members.add(path, size) : undefined;
      if (LINKS.test(type)) members.addLink(path, target, type === "2");
      if (file !== undefined) {
        if (extension.isSparse || !FILES.test(type)) {
          throw memberRefused(file, "it is a sparse file, or a part of one");
        }
        yield { file, source: content };
      }
      extension = {};
    }
    // Some programs write the size of the target into the header of a link. A link has no content.
    if (!LINKS.test(type)) await content.skip();
  }
  members.checkLinks();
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
    if (this.#left > bytesMax) throw corrupt(this.#archive, "the header of a file is damaged");
    const all = offHeapBuffer(this.#left);
    for (let at = 0; at < all.length; ) at += await this.read(all, at, all.length);
    return all;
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

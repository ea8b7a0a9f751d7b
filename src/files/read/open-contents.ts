/**
 * Opens a file according to its content, not its name. Packed (compressed) data is decompressed,
 * even through several layers, and an archive yields its files.
 */

import type { InputFile, Packing } from "../../api/input.ts";
import type { SheafError } from "../../base/error.ts";
import { INPUT_BLOCK_BYTES, LAYERS_MAX } from "../../base/limits.ts";
import type { Archive, Member } from "../archives/member.ts";
import { LeftOutNames } from "../find/left-out-names.ts";
import { noMembers, tooManyLayers, unreadableFormat } from "../input-error.ts";
import { decompress } from "../unpack/decompress.ts";
import { Expansion } from "../unpack/expansion.ts";
import type { ByteSource, Reading } from "./byte-source.ts";
import { contentKindOf, KIND_BYTES } from "./content-kind.ts";
import { readHead } from "./file-head.ts";
import { MemorySource } from "./memory-source.ts";
import { openStored } from "./open-source.ts";
import { PeekedSource } from "./peeked-source.ts";
import { type Unreadable, zstdWithDictionary } from "./unreadable-kind.ts";
import { readUnsized } from "./unsized-file.ts";

/** A file as its reader sees it, and the source of its bytes. */
export interface OpenedFile {
  readonly file: InputFile;
  readonly source: ByteSource;
  /** Whether these are the bytes of the file as it is stored, so that it may be cut. */
  readonly isStored: boolean;
  /** Set for a file in an archive that no job can read. Its source throws this error. */
  readonly refusal?: SheafError;
}

/** Whether a file is read as it is stored. Only its first bytes are read. */
export async function isPlain(file: InputFile, reading: Reading): Promise<boolean> {
  const head = await readHead(file, reading);
  return contentKindOf(head.subarray(0, KIND_BYTES), file.name).kind === "plain";
}

/**
 * Yields the decompressed file, or each file of an archive. `stored` reads the file's raw bytes.
 * The caller must close each source before it takes the next one. With `takesAny`, a file that
 * holds neither text nor records is opened as it is. `leftOut` gets the files of archives that are
 * not input.
 *
 * @throws SheafError `INPUT_UNREADABLE` for a format that holds no text or records, `INPUT_CORRUPT`
 *   for damaged data.
 */
export function openContents(
  file: InputFile,
  stored: ByteSource,
  takesAny = false,
  leftOut = new LeftOutNames(),
): AsyncGenerator<OpenedFile> {
  const reopen = () => openStored(file, 0, file.sizeBytes);
  const expansion: Expansion = new Expansion(file, async (trial) => {
    const block = Buffer.allocUnsafe(INPUT_BLOCK_BYTES);
    const tried = { ...layer, leftOut: new LeftOutNames(), expansion: trial };
    for await (const { source, refusal } of openLayer({ file, source: reopen(), reopen }, tried)) {
      while (refusal === undefined && (await source.read(block, 0, block.length)) > 0);
    }
  });
  const layer = { depth: 0, isNamed: true, isInArchive: false, takesAny, leftOut, expansion };
  if (file.isUnsized) return openLayer(inMemory(file, stored), { ...layer, depth: 1 });
  return openLayer({ file, source: stored, reopen }, layer);
}

/**
 * `depth` counts the layers of compression and archives around the content. `isNamed` is false for
 * decompressed data, which the file's extension no longer describes.
 */
interface Layer {
  readonly depth: number;
  readonly isNamed: boolean;
  readonly isInArchive: boolean;
  readonly takesAny: boolean;
  readonly leftOut: LeftOutNames;
  readonly expansion: Expansion;
}

async function* openLayer(member: Member, layer: Layer): AsyncGenerator<OpenedFile> {
  const { file, reopen } = member;
  const { depth, isNamed, takesAny, expansion } = layer;
  const bounded = depth === 0 ? member.source : expansion.bounded(member.source, depth);
  const source = await PeekedSource.open(bounded, KIND_BYTES);
  try {
    const content = contentKindOf(source.head, isNamed ? file.name : "");
    // A zip archive has its directory at the end, so reading it needs random access. That is
    // impossible if the zip is compressed or inside another archive.
    const isOpaque = content.kind === "unreadable" || (content.kind === "zip" && depth > 0);
    if (content.kind === "plain" || (isOpaque && takesAny)) {
      if (file.members !== undefined) throw noMembers(file);
      const isStored = depth === 0;
      yield { file: isStored ? asPlain(file) : file, source, isStored };
    } else if (isOpaque) {
      yield refused(file, content.kind === "unreadable" ? content : innerZip(file), source, layer);
    } else if (depth === LAYERS_MAX) {
      throw tooManyLayers(file, LAYERS_MAX);
    } else if (content.kind === "packed") {
      const packed = unpacked(file, source, content.packing);
      const again = reopen && (() => decompress(packed.file, reopen()));
      yield* openLayer(
        { ...packed, reopen: again },
        { ...layer, depth: depth + 1, isNamed: false },
      );
    } else if (content.kind === "tar") {
      yield* openMembers(await openTar(asPlain(file), source, reopen, layer), layer);
    } else {
      const { openZip } = await import("../archives/zip.ts");
      const zip = await openZip(asPlain(file), (start, end) => openStored(file, start, end));
      if ("entries" in zip) yield* openMembers(zip, layer);
      else if (takesAny) yield { file: asPlain(file), source, isStored: false };
      else throw unreadableFormat(file, zip);
    }
  } finally {
    source.close();
  }
}

async function* openMembers(archive: Archive, layer: Layer): AsyncGenerator<OpenedFile> {
  const { membersOf } = await import("../archives/member.ts");
  const inner = { ...layer, depth: layer.depth + 1, isNamed: true, isInArchive: true };
  for await (const member of membersOf(archive, layer.leftOut)) yield* openLayer(member, inner);
}

async function openTar(
  file: InputFile,
  source: ByteSource,
  reopen: Member["reopen"],
  { leftOut }: Layer,
): Promise<Archive> {
  const { tarEntries } = await import("../archives/tar.ts");
  async function* again() {
    const reopened = reopen!();
    try {
      yield* tarEntries(file, reopened);
    } finally {
      reopened.close();
    }
  }
  const entries = tarEntries(file, source, () => leftOut.unended(file.name));
  return { file, entries, again: reopen && again };
}

function unpacked(file: InputFile, source: PeekedSource, compression: Packing): Member {
  const refusal = compression === "zstd" ? zstdWithDictionary(source.head) : undefined;
  if (refusal !== undefined) throw unreadableFormat(file, refusal);
  const packed = { ...file, compression };
  return { file: packed, source: decompress(packed, source) };
}

type Format = Pick<Unreadable, "format" | "advice">;

function innerZip({ path }: InputFile): Format {
  return /\.xls[bmx]$/i.test(path)
    ? { format: "an Excel workbook", advice: "Unpack it first, and read it with xlsx()" }
    : { format: "a zip archive within another file", advice: "Unpack what holds it first" };
}

/** Throws, but for a file in an archive: a task may skip that file, and read the others. */
function refused(file: InputFile, format: Format, source: ByteSource, layer: Layer): OpenedFile {
  const refusal = unreadableFormat(file, format);
  if (!layer.isInArchive) throw refusal;
  const read = (): never => {
    throw refusal;
  };
  const failing = { position: source.position, read, verify() {}, close() {} };
  return { file, source: failing, isStored: false, refusal };
}

/** Reads a file whose size says nothing about its content, and gives it its true size. */
function inMemory(file: InputFile, stored: ByteSource): Member {
  stored.close();
  const content = readUnsized(file);
  const source = new MemorySource(content, file.sizeBytes);
  return { file: { ...asPlain(file), sizeBytes: content.length }, source };
}

/**
 * Like `openContents`, but for formats that take files as they are stored. A file is decompressed
 * only if both its name and its content say that it is packed, and only once.
 */
export async function* openStoredContent(
  file: InputFile,
  stored: ByteSource,
  leftOut?: LeftOutNames,
): AsyncGenerator<OpenedFile> {
  if (file.members !== undefined) return yield* openContents(file, stored, true, leftOut);
  if (file.isUnsized) return yield { ...inMemory(file, stored), isStored: false };
  const source = await PeekedSource.open(stored, KIND_BYTES);
  try {
    const content = contentKindOf(source.head, file.name);
    if (file.compression === "none" || content.kind !== "packed") {
      yield { file: asPlain(file), source, isStored: true };
    } else {
      yield { ...unpacked(file, source, content.packing), isStored: false };
    }
  } finally {
    source.close();
  }
}

/** Returns the same object if possible, because it is the key by which sources are looked up. */
function asPlain(file: InputFile): InputFile {
  return file.compression === "none" ? file : { ...file, compression: "none" };
}

/**
 * Opens a file according to its content, not its name. Packed (compressed) data is decompressed,
 * even through several layers, and an archive yields its files.
 */

import type { InputFile } from "../input.ts";
import { tooManyLayers, unreadableFormat } from "../input-error.ts";
import type { Member } from "./archive/member.ts";
import type { ByteSource, Reading } from "./byte-source.ts";
import { contentKindOf, KIND_BYTES } from "./content-kind.ts";
import { decompress } from "./decompress.ts";
import { readHead } from "./file-head.ts";
import { openStored } from "./open-source.ts";
import { PeekedSource } from "./peeked-source.ts";

/** The maximum number of times that a file may be packed or put into an archive. */
const LAYERS_MAX = 5;

/** A file as its reader sees it, and the source of its bytes. */
export interface OpenedFile {
  readonly file: InputFile;
  readonly source: ByteSource;
  /** Whether these are the bytes of the file as it is stored, so that it may be cut. */
  readonly isStored: boolean;
}

/** Whether a file is read as it is stored. Only its first bytes are read. */
export async function isPlain(file: InputFile, reading: Reading): Promise<boolean> {
  const head = await readHead(file, reading);
  return contentKindOf(head.subarray(0, KIND_BYTES), file.name).kind === "plain";
}

/**
 * Yields the decompressed file, or each file of an archive. `stored` reads the file's raw bytes.
 * The caller must close each source before it takes the next one. With `takesAny`, a file that
 * holds neither text nor records is opened as it is.
 *
 * @throws SheafError `INPUT_UNREADABLE` for a format that holds no text or records, `INPUT_CORRUPT`
 *   for damaged data.
 */
export function openContents(
  file: InputFile,
  stored: ByteSource,
  takesAny = false,
): AsyncGenerator<OpenedFile> {
  return openLayer(file, stored, { depth: 0, isNamed: true, takesAny });
}

/**
 * `depth` counts the layers of compression and archives around the content. `isNamed` is false for
 * decompressed data, which the file's extension no longer describes.
 */
interface Layer {
  readonly depth: number;
  readonly isNamed: boolean;
  readonly takesAny: boolean;
}

async function* openLayer(
  file: InputFile,
  stored: ByteSource,
  { depth, isNamed, takesAny }: Layer,
): AsyncGenerator<OpenedFile> {
  const source = await PeekedSource.open(stored, KIND_BYTES);
  try {
    const content = contentKindOf(source.head, isNamed ? file.name : "");
    // A zip archive has its directory at the end, so reading it needs random access. That is
    // impossible if the zip is compressed or inside another archive.
    const isOpaque = content.kind === "unreadable" || (content.kind === "zip" && depth > 0);
    if (content.kind === "plain" || (isOpaque && takesAny)) {
      const isStored = depth === 0;
      yield { file: isStored ? asPlain(file) : file, source, isStored };
      return;
    }
    if (content.kind === "unreadable") throw unreadableFormat(file, content);
    if (depth === LAYERS_MAX) throw tooManyLayers(file, LAYERS_MAX);
    if (content.kind === "packed") {
      const packed = { ...file, compression: content.packing };
      const layer = { depth: depth + 1, isNamed: false, takesAny };
      yield* openLayer(packed, decompress(packed, source), layer);
      return;
    }
    if (isOpaque && /\.xls[bmx]$/i.test(file.path)) {
      const advice = "Save its sheets as CSV first";
      throw unreadableFormat(file, { format: "an Excel workbook", advice });
    }
    if (isOpaque) {
      const advice = "Unpack what holds it first";
      throw unreadableFormat(file, { format: "a zip archive within another file", advice });
    }
    const members = content.kind === "tar" ? openTarOf(file, source) : openZipOf(file, takesAny);
    for await (const member of members) {
      yield* openLayer(member.file, member.source, { depth: depth + 1, isNamed: true, takesAny });
    }
  } finally {
    source.close();
  }
}

async function* openTarOf(file: InputFile, source: ByteSource): AsyncGenerator<Member, void> {
  const { openTar } = await import("./archive/tar.ts");
  yield* openTar(asPlain(file), source);
}

async function* openZipOf(file: InputFile, takesAny: boolean): AsyncGenerator<Member, void> {
  const { openZip } = await import("./archive/zip.ts");
  yield* openZip(asPlain(file), (start, end) => openStored(file, start, end), takesAny);
}

/**
 * Like `openContents`, but for formats that take files as they are stored. A file is decompressed
 * only if both its name and its content say that it is packed, and only once.
 */
export async function* openStoredContent(
  file: InputFile,
  stored: ByteSource,
): AsyncGenerator<OpenedFile> {
  const source = await PeekedSource.open(stored, KIND_BYTES);
  try {
    const content = contentKindOf(source.head, file.name);
    if (file.compression === "none" || content.kind !== "packed") {
      yield { file: asPlain(file), source, isStored: true };
    } else {
      const packed = { ...file, compression: content.packing };
      yield { file: packed, source: decompress(packed, source), isStored: false };
    }
  } finally {
    source.close();
  }
}

/** Returns the same object if possible, because it is the key by which sources are looked up. */
function asPlain(file: InputFile): InputFile {
  return file.compression === "none" ? file : { ...file, compression: "none" };
}

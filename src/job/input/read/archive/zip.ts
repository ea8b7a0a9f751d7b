/**
 * Reads the files in a zip archive. The package yauzl reads the central directory, which says where
 * each file is; the content of a file is decompressed like any other.
 */

import { isUtf8 } from "node:buffer";
import yauzl, { type Entry } from "yauzl";
import { messageOf, SheafError } from "../../../../base/error.ts";
import type { Compression, InputFile } from "../../input.ts";
import { corrupt, memberRefused, unreadableFormat } from "../../input-error.ts";
import type { ByteSource } from "../byte-source.ts";
import { decompress } from "../decompress.ts";
import type { Unreadable } from "../unreadable-kind.ts";
import { ARCHIVE_FILES_MAX, type Member, Members } from "./member.ts";
import { CheckedContent, type OpenRange, StoredEntry } from "./zip-content.ts";
import { ZipListReader } from "./zip-list-reader.ts";

/** The bit that says that a name is UTF-8. Some programs do not set it. */
const IS_UTF8 = 0x800;
/** The "version made by" code for Unix. */
const UNIX = 3;
/** The type of a symbolic link on Unix. */
const LINK_TYPE = 0o12;
const TARGET_BYTES_MAX = 4096;

/** The compression for each zip method number. */
const METHODS: Readonly<Record<number, Compression>> = {
  0: "none",
  8: "deflate-raw",
  12: "bzip2",
  93: "zstd",
  95: "xz",
};

/** With `takesAny`, an office document, which is a zip archive, is opened as one file. */
export async function* openZip(
  archive: InputFile,
  open: OpenRange,
  takesAny: boolean,
): AsyncGenerator<Member, void> {
  const entries = await listEntries(archive, open);
  const document = documentOf(new Set(entries.map(({ path }) => path)));
  if (document !== undefined) {
    if (!takesAny) throw unreadableFormat(archive, document);
    yield { file: archive, source: open(0, archive.sizeBytes) };
    return;
  }
  const members = new Members(archive);
  for (const { entry, path } of entries) {
    const { versionMadeBy, externalFileAttributes, uncompressedSize } = entry;
    if (path.endsWith("/")) continue;
    if (versionMadeBy >> 8 === UNIX && externalFileAttributes >>> 28 === LINK_TYPE) {
      const file = { ...archive, path: `${archive.path}/${path}` };
      members.addLink(path, await readTarget(openEntry(file, entry, open)), true);
      continue;
    }
    const file = members.add(path, uncompressedSize);
    if (file !== undefined) yield { file, source: openEntry(file, entry, open) };
  }
  members.checkLinks();
}

/** Returns the entries of the central directory, in order. */
async function listEntries(
  archive: InputFile,
  open: OpenRange,
): Promise<{ readonly entry: Entry; readonly path: string }[]> {
  const reader = new ZipListReader(open, archive.sizeBytes);
  try {
    const options = { decodeStrings: false, autoClose: false };
    const zip = await yauzl.fromRandomAccessReaderPromise(reader, archive.sizeBytes, options);
    if (zip.entryCount > ARCHIVE_FILES_MAX) {
      throw memberRefused(archive, "it holds more than a million files");
    }
    const entries: { entry: Entry; path: string }[] = [];
    for await (const entry of zip.eachEntry()) entries.push({ entry, path: pathOf(entry) });
    return entries;
  } catch (error) {
    if (error instanceof SheafError) throw error;
    throw corrupt(archive, messageOf(error), error);
  }
}

function pathOf({ fileNameRaw, generalPurposeBitFlag, extraFields }: Entry): string {
  const flags = isUtf8(fileNameRaw) ? generalPurposeBitFlag | IS_UTF8 : generalPurposeBitFlag;
  return yauzl.getFileNameLowLevel(flags, fileNameRaw, extraFields, false);
}

/** Detects documents of office programs, which are zip archives. No job reads the files in them. */
function documentOf(paths: ReadonlySet<string>): Pick<Unreadable, "format" | "advice"> | undefined {
  const isOpenDocument = paths.has("mimetype") && paths.has("content.xml");
  if (!paths.has("[Content_Types].xml") && !isOpenDocument) return undefined;
  if (!paths.has("xl/workbook.xml") && !paths.has("xl/workbook.bin")) {
    return { format: "a document of an office program", advice: "Save it as text or CSV first" };
  }
  const advice =
    'Save its sheets as CSV first, or read it with files({ as: "bytes" }) and a package for workbooks';
  return { format: "an Excel workbook", advice };
}

function openEntry(file: InputFile, entry: Entry, open: OpenRange): ByteSource {
  if (entry.isEncrypted()) throw memberRefused(file, "it is encrypted");
  const compression = METHODS[entry.compressionMethod];
  if (compression === undefined) {
    throw memberRefused(file, `it is packed in a rare way (method ${entry.compressionMethod})`);
  }
  const stored = new StoredEntry(file, entry, open);
  const content = compression === "none" ? stored : decompress({ ...file, compression }, stored);
  return new CheckedContent(file, content, entry);
}

async function readTarget(source: ByteSource): Promise<string> {
  try {
    const target = Buffer.alloc(TARGET_BYTES_MAX);
    let end = 0;
    for (;;) {
      const count = await source.read(target, end, target.length);
      if (count === 0) return target.toString("utf8", 0, end);
      end += count;
    }
  } finally {
    source.close();
  }
}

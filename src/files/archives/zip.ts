/**
 * Reads the entries of a zip archive. Its central directory (`zip-directory.ts`) says where each
 * file is; the content of a file is decompressed like any other.
 */

import type { Compression, InputFile } from "../../api/input.ts";
import { ARCHIVE_FILES_MAX, ARCHIVE_NAME_CHARS_MAX } from "../../base/limits.ts";
import { memberRefused } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { readUpTo } from "../read/memory-source.ts";
import type { Unreadable } from "../read/unreadable-kind.ts";
import { decompress } from "../unpack/decompress.ts";
import type { Archive, ArchiveEntry } from "./member.ts";
import { tooManyMembers } from "./member-names.ts";
import { CheckedContent, StoredEntry } from "./zip-content.ts";
import { entriesOf, findDirectory, type OpenRange, type ZipEntry } from "./zip-directory.ts";

/** The "version made by" codes of Unix and macOS. */
const UNIX = [3, 19];
/** The type of a symbolic link on Unix. */
const LINK_TYPE = 0o12;
/** The names by which `documentOf` knows a document. */
const DOCUMENT_PARTS = /^(mimetype|content\.xml|\[Content_Types\]\.xml|xl\/workbook\.(xml|bin))$/;

/** The compression for each zip method number. */
const METHODS: Readonly<Record<number, Compression>> = {
  0: "none",
  8: "deflate-raw",
  12: "bzip2",
  93: "zstd",
  95: "xz",
};

/**
 * Checks the whole directory before any file is read. Returns the archive, or the format of an
 * office document, which is a zip archive too.
 */
export async function openZip(
  file: InputFile,
  open: OpenRange,
): Promise<Archive | Pick<Unreadable, "format" | "advice">> {
  const directory = await findDirectory(file, open);
  if (directory.count > ARCHIVE_FILES_MAX) throw tooManyMembers(file);
  const parts = new Set<string>();
  let count = 0;
  let storedBytes = 0;
  for await (const entry of entriesOf(file, open, directory)) {
    if (DOCUMENT_PARTS.test(entry.path)) parts.add(entry.path);
    if (++count > ARCHIVE_FILES_MAX) throw tooManyMembers(file);
    storedBytes += entry.storedBytes;
    // So a small archive could hold the same large file a million times.
    if (storedBytes > directory.start) throw memberRefused(file, "its files overlap each other");
  }
  async function* again(): AsyncGenerator<ArchiveEntry, void> {
    for await (const entry of entriesOf(file, open, directory)) {
      const { path, system, attributes, sizeBytes } = entry;
      const openAs = (member: InputFile) => openEntry(member, entry, open);
      if (path.endsWith("/")) yield { path, kind: "folder" };
      else if (UNIX.includes(system) && attributes >>> 28 === LINK_TYPE) {
        const target = await readTarget(openAs({ ...file, path: `${file.path}/${path}` }));
        yield { path, kind: "symbolic link", target };
      } else yield { path, kind: "file", sizeBytes, open: openAs, canReopen: true };
    }
  }
  return documentOf(parts) ?? { file, entries: again(), again };
}

/** Detects documents of office programs, which are zip archives. No job reads the files in them. */
function documentOf(paths: ReadonlySet<string>): Pick<Unreadable, "format" | "advice"> | undefined {
  const isOpenDocument = paths.has("mimetype") && paths.has("content.xml");
  if (!paths.has("[Content_Types].xml") && !isOpenDocument) return undefined;
  if (!paths.has("xl/workbook.xml") && !paths.has("xl/workbook.bin")) {
    const advice = "Save it as text or CSV first, or a spreadsheet as .xlsx";
    return { format: "a document of an office program", advice };
  }
  if (paths.has("xl/workbook.bin"))
    return { format: "a binary Excel workbook (.xlsb)", advice: "Save it as .xlsx first" };
  return { format: "an Excel workbook", advice: "Read it with xlsx()" };
}

export function openEntry(file: InputFile, entry: ZipEntry, open: OpenRange): ByteSource {
  if (entry.isEncrypted) throw memberRefused(file, "it is encrypted");
  const compression = METHODS[entry.method];
  if (compression === undefined) {
    throw memberRefused(file, `it uses an unsupported compression method (method ${entry.method})`);
  }
  const stored = new StoredEntry(file, entry, open);
  const content = compression === "none" ? stored : decompress({ ...file, compression }, stored);
  return new CheckedContent(file, content, entry);
}

async function readTarget(source: ByteSource): Promise<string> {
  try {
    return (await readUpTo(source, ARCHIVE_NAME_CHARS_MAX + 1)).toString();
  } finally {
    source.close();
  }
}

/**
 * Reads the footer of a Parquet file, and says why a file has none. The bytes come through the same
 * sources as those of other formats, so a file may be on S3 or HDFS too.
 */

import { type InputFile, isRemote } from "../../api/input.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { contentKindOf, KIND_BYTES } from "../../files/read/content-kind.ts";
import type { FileBytes } from "./pages/chunk-pages.ts";
import { type Metadata, metadataOf, TAIL_BYTES } from "./parquet-metadata.ts";

export const DAMAGED = "It may be truncated or damaged: write or fetch it again.";
export const ENCRYPTED = "Write it without encryption.";

/** A file of this size is read whole. Most footers are smaller too, so one request gets them. */
const FOOTER_BYTES = 64 * 1024;
/** On a disk, a second read costs less than new memory for each file. This fits Node's pool. */
const LOCAL_FOOTER_BYTES = 4000;

/** The bytes as they are stored: pandas users name a file `.parquet.gz` for the gzip inside it. */
export function storedBytesOf(file: InputFile, { open }: Reading): FileBytes {
  const stored: InputFile = { ...file, compression: "none" };
  return {
    sizeBytes: file.sizeBytes,
    async read(target, start, signal) {
      signal?.throwIfAborted();
      const end = start + target.length;
      const source = open(stored, start, end);
      const close = () => source.close();
      signal?.addEventListener("abort", close);
      try {
        for (let at = 0; at < target.length;) {
          const count = await source.read(target, at, target.length);
          if (count === 0) throw new Error(`the file ends before byte ${end}`);
          at += count;
        }
        source.verify();
      } finally {
        signal?.removeEventListener("abort", close);
        close();
      }
    },
  };
}

/** The bytes of a small file, which have come with its footer. */
export function bytesInMemory(whole: Buffer): FileBytes {
  return {
    sizeBytes: whole.length,
    read: async (target, start) => void whole.copy(target, 0, start),
  };
}

/** Reads the footer, and returns what `use` makes of it. */
export async function readFooter<T>(
  file: InputFile,
  bytes: FileBytes,
  use: (metadata: Metadata) => T,
): Promise<T> {
  const read = async (start: number, length: number): Promise<Buffer> => {
    const target = Buffer.allocUnsafe(Math.min(length, file.sizeBytes));
    await bytes.read(target, Math.max(0, start));
    return target;
  };
  const isSmall = file.sizeBytes <= FOOTER_BYTES;
  const guess = isRemote(file) ? FOOTER_BYTES : LOCAL_FOOTER_BYTES;
  const [head, end] = await Promise.all([
    read(0, isSmall ? FOOTER_BYTES : KIND_BYTES),
    isSmall ? undefined : read(file.sizeBytes - guess, guess),
  ]);
  requireParquet(file, head.subarray(0, KIND_BYTES));
  let tail = end ?? head;
  if (tail.length < TAIL_BYTES || tail.toString("latin1", tail.length - 4) !== "PAR1") {
    throw unreadable(file, "it does not end with a footer", DAMAGED);
  }
  const length = tail.readUInt32LE(tail.length - TAIL_BYTES) + TAIL_BYTES;
  if (length > tail.length && length <= file.sizeBytes) {
    tail = await read(file.sizeBytes - length, length);
  }
  if (!isSmall && length < tail.length) tail = Buffer.from(tail.subarray(-length));
  try {
    return use(metadataOf(tail));
  } catch (error) {
    throw error instanceof SheafError ? error : unreadable(file, messageOf(error), DAMAGED, error);
  }
}

function requireParquet(file: InputFile, head: Buffer): void {
  const magic = head.toString("latin1", 0, 4);
  if (magic === "PAR1") return;
  if (magic === "PARE") throw unreadable(file, "it is encrypted", ENCRYPTED);
  const content = contentKindOf(head, file.name);
  const why = "and Parquet requires random access";
  if (content.kind === "packed") {
    const advice = "Decompress it first, and unpack it if it is an archive.";
    throw unreadable(file, `it is compressed with ${content.packing}, ${why}`, advice);
  }
  if (content.kind === "tar" || content.kind === "zip") {
    const advice = "Unpack the archive first, and give the job its files.";
    throw unreadable(file, `it is a ${content.kind} archive, ${why}`, advice);
  }
  throw unreadable(file, "it is not a Parquet file", "Leave it out of the input.");
}

/** The error for a file of which no row can be read. */
export function unreadable(
  file: InputFile,
  why: string,
  advice: string,
  cause?: unknown,
): UnreadableContent {
  const message = `Cannot read ${file.path} as Parquet: ${why}. ${advice}`;
  const code = advice === DAMAGED ? "INPUT_CORRUPT" : "INPUT_UNREADABLE";
  return new UnreadableContent(file, message, code, cause);
}

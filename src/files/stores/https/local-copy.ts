/**
 * Parquet files and zip archives are read from their end. If the server has no ranges, a thread
 * downloads such a file once, and reads the ranges from its copy.
 *
 * What always holds: a copy has no name, so it leaves nothing behind when the process dies. It is
 * closed when it has been unused for a while, or when it is unused and another file is needed.
 */

import { randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { contentKey, type InputFile } from "../../../api/input.ts";
import { assert } from "../../../base/assert.ts";
import { INPUT_BLOCK_BYTES } from "../../../base/limits.ts";
import { outputError } from "../../commit/output-error.ts";
import type { MissingRange } from "../../read/remote/remote-ranges.ts";
import { WholeSource } from "./whole-source.ts";

const UNUSED_MS_MAX = 60_000;

interface Copy {
  readonly source: WholeSource;
  readonly file: Promise<FileHandle>;
  readers: number;
  isWhole: boolean;
  timer?: NodeJS.Timeout;
}

const copies = new Map<string, Copy>();

/** See `FetchRange`. */
export async function fetchFromCopy(range: MissingRange, signal: AbortSignal): Promise<void> {
  const key = contentKey(range.file);
  const copy = copies.get(key) ?? begin(range.file);
  copies.set(key, copy);
  clearTimeout(copy.timer);
  copy.readers++;
  let stop = (): void => undefined;
  const stopped = new Promise<never>((_, reject) => {
    stop = () => reject(signal.reason);
  });
  signal.addEventListener("abort", stop, { once: true });
  try {
    const file = await Promise.race([copy.file, stopped]);
    copy.isWhole = true;
    const bytes = Buffer.allocUnsafe(range.end - range.start);
    const { bytesRead } = await file.read(bytes, 0, bytes.length, range.start);
    assert(bytesRead === bytes.length, "a copy has all bytes of its file");
    range.keep(bytes);
  } finally {
    signal.removeEventListener("abort", stop);
    if (--copy.readers === 0 && !copy.isWhole) drop(key, copy);
    else if (copy.readers === 0) copy.timer = setTimeout(drop, UNUSED_MS_MAX, key, copy).unref();
  }
}

function begin(file: InputFile): Copy {
  for (const [key, copy] of copies) if (copy.readers === 0) drop(key, copy);
  const source = new WholeSource(file);
  return { source, file: save(source), readers: 0, isWhole: false };
}

function drop(key: string, copy: Copy): void {
  clearTimeout(copy.timer);
  copies.delete(key);
  copy.source.close();
  copy.file.then((file) => file.close()).catch(() => undefined);
}

async function save(source: WholeSource): Promise<FileHandle> {
  const path = join(tmpdir(), `sheaf-download-${randomUUID()}`);
  const block = Buffer.allocUnsafe(INPUT_BLOCK_BYTES);
  let file: FileHandle | undefined;
  try {
    file = await open(path, "wx+", 0o600);
    await rm(path);
    for (;;) {
      const count = await source.read(block, 0, block.length);
      if (count === 0) return file;
      await file.writeFile(block.subarray(0, count));
    }
  } catch (error) {
    await file?.close();
    throw outputError("write", path, error);
  } finally {
    source.close();
  }
}

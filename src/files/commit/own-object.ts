/**
 * Reads back the job's own files: parts, side files, and data between pipeline steps. The caller
 * says how a remote file is opened, so that the stores can use these functions, too.
 */

import { closeSync, openSync, writeSync } from "node:fs";
import { open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { Part } from "../../api/results/report.ts";
import { assert } from "../../base/assert.ts";
import { crc32Text } from "../../base/bytes/checksum.ts";
import { SheafError } from "../../base/error.ts";
import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import type { ByteSource, OpenSource } from "../read/byte-source.ts";
import { outputError } from "./output-error.ts";
import type { RunRegion } from "./region.ts";
import { regionCorrupt, runWriteError } from "./run-error.ts";

function openOwn(
  url: string,
  start: number,
  end: number,
  openRemote: OpenSource,
  sizeBytes = end,
): ByteSource {
  // Each attempt writes under its own name, so the object has only one version.
  const version = { sizeBytes, modifiedMs: 0, etag: "" };
  return openRemote(
    { path: url, name: url, index: 0, compression: "none", ...version },
    start,
    end,
  );
}

/** Reads the bytes [start, end) of a file of `sizeBytes`. Throws if it ends before `end`. */
export async function* readOwn(
  path: string,
  start: number,
  end: number,
  openRemote?: OpenSource,
  sizeBytes = end,
): AsyncGenerator<Uint8Array> {
  const block = Buffer.allocUnsafeSlow(Math.max(1, Math.min(INPUT_BLOCK_BYTES, end - start)));
  const remote = openRemote && openOwn(path, start, end, openRemote, sizeBytes);
  const file = remote === undefined ? await open(path) : undefined;
  try {
    for (let at = start; at < end;) {
      const wanted = Math.min(block.length, end - at);
      const count =
        (await remote?.read(block, 0, wanted)) ??
        (await file!.read(block, 0, wanted, at)).bytesRead;
      if (count === 0) throw new Error(`it ends at byte ${at}, and ${end} were written`);
      at += count;
      yield block.subarray(0, count);
    }
  } catch (error) {
    throw outputError("read", path, error);
  } finally {
    await (remote ?? file)?.close();
  }
}

/** Whether the first `file.bytes` bytes at `url` have the checksum `file.crc32`. */
export async function hasChecksum(
  url: string,
  file: Omit<Part, "records">,
  openRemote: OpenSource,
): Promise<boolean> {
  let crc = 0;
  for await (const block of readOwn(url, 0, file.bytes, openRemote)) crc = crc32(block, crc);
  return crc32Text(crc) === file.crc32;
}

/** Copies bytes of a remote file to a local file. `onAlive` is called after each block. */
export async function download(
  { path, offset, lengthBytes }: Pick<RunRegion, "path" | "offset" | "lengthBytes">,
  to: string,
  openRemote: OpenSource,
  onAlive: () => void = () => undefined,
): Promise<void> {
  const end = offset + lengthBytes;
  const source = openOwn(path, offset, end, openRemote);
  const block = Buffer.allocUnsafeSlow(Math.min(INPUT_BLOCK_BYTES, lengthBytes));
  try {
    const fd = withWriteError(to, () => openSync(to, "w"));
    try {
      while (source.position < end) {
        const count = await source.read(block, 0, Math.min(block.length, end - source.position));
        assert(count > 0, `${path} has the bytes that were planned`);
        withWriteError(to, () => writeFully(fd, block, count));
        onAlive();
      }
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    if (!(error instanceof SheafError && /^INPUT_(MISSING|CHANGED)$/.test(error.code))) throw error;
    throw regionCorrupt(path, { offset, lengthBytes }, offset, "it is missing or changed", error);
  } finally {
    source.close();
  }
}

function writeFully(fd: number, block: Buffer, length: number): void {
  for (let done = 0; done < length;) done += writeSync(fd, block, done, length - done);
}

function withWriteError<T>(path: string, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw runWriteError(path, error);
  }
}

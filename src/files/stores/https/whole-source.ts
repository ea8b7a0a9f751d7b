/**
 * Reads a file from its start over one connection, for a server without ranges.
 *
 * What always holds: the last bytes are returned only if the file had the planned size and, if
 * planning has read it, the planned checksum.
 */

import type { InputFile } from "../../../api/input.ts";
import { vanished } from "../../input-error.ts";
import type { ByteSource } from "../../read/byte-source.ts";
import { Download } from "./download.ts";
import { isAbsent } from "./https-error.ts";
import { getPlanned } from "./mirrors.ts";
import { otherVersion, versionOf } from "./version.ts";

/** A read waits for this many bytes, because small blocks cost more. */
const WAIT_BYTES = 256 * 1024;

export class WholeSource implements ByteSource {
  position = 0;
  readonly #file: InputFile;
  readonly #closing = new AbortController();
  readonly #download: Download;
  /** Bytes that were received and not read yet. */
  #rest: Buffer = Buffer.alloc(0);

  constructor(file: InputFile) {
    this.#file = file;
    this.#download = new Download(
      file.path,
      (watch) => getPlanned(file, watch),
      this.#closing.signal,
    );
  }

  async read(target: Buffer, start: number, end: number): Promise<number> {
    const { signal } = this.#closing;
    const wanted = Math.min(end - start, WAIT_BYTES, this.#file.sizeBytes - this.position);
    let count = 0;
    try {
      while (count < wanted) {
        if (this.#rest.length === 0) this.#rest = await this.#receive();
        signal.throwIfAborted();
        const copied = this.#rest.copy(target, start + count, 0, end - start - count);
        this.#rest = this.#rest.subarray(copied);
        count += copied;
      }
    } catch (error) {
      if (signal.aborted) return 0;
      throw isAbsent((error as Error).cause) ? vanished(this.#file) : error;
    }
    this.position += count;
    return count;
  }

  /** The reads have already checked that the file is unchanged. */
  verify(): void {}

  close(): void {
    this.#closing.abort(new Error("closed"));
    this.#download.close();
  }

  async #receive(): Promise<Buffer> {
    const [file, download] = [this.#file, this.#download];
    const chunk = await download.next();
    if (chunk === undefined) throw otherVersion(file, download.position);
    if (download.position < file.sizeBytes) return chunk;
    const { crc32 = download.crc32 } = versionOf(file);
    const isPlanned = download.position === file.sizeBytes && crc32 === download.crc32;
    if (isPlanned && (await download.next()) === undefined) return chunk;
    throw otherVersion(file, file.sizeBytes);
  }
}

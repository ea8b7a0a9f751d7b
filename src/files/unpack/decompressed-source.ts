/**
 * Reads a file that is compressed with gzip, zstd or brotli. Its stored bytes go through Node's
 * decompressor one block at a time. The next block goes in only when all decompressed bytes were
 * taken, so memory is bounded. Another thread decompresses it while the reader works on these.
 *
 * What always holds: all members or frames of the file are decompressed, or `INPUT_CORRUPT` is
 * thrown.
 */

import type { Transform } from "node:stream";
import * as zlib from "node:zlib";
import type { InputFile } from "../../api/input.ts";
import { messageOf } from "../../base/error.ts";
import { corrupt } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { ZstdFrames } from "./zstd-frames.ts";

/** The first block, which is all that a reader of the file's head needs. */
const FIRST_BLOCK_BYTES = 64 * 1024;
/** Each block and each chunk costs a round trip to the thread pool, but large buffers cost too. */
const SIZES = {
  small: { blockBytes: FIRST_BLOCK_BYTES, chunkBytes: 128 * 1024 },
  large: { blockBytes: 192 * 1024, chunkBytes: 1024 * 1024 },
};
const LARGE_FILE_BYTES_MIN = 4 * 1024 * 1024;

/** Windows of up to 2 GB, the most that any zstd writes. */
const ZSTD_PARAMS = { [zlib.constants.ZSTD_d_windowLogMax]: 31 };

/**
 * The *engine* is a Node decompression stream; `bytesWritten` counts the stored bytes that it has
 * consumed.
 */
type Engine = Transform & { readonly bytesWritten: number };

export class DecompressedSource implements ByteSource {
  readonly #file: InputFile;
  readonly #stored: ByteSource;
  readonly #engine: Engine;
  /** Only for zstd, because Node does not detect the ends of frames reliably. */
  readonly #frames: ZstdFrames | undefined;
  /** Stored bytes: #block[0, #blockEnd). The engine was fed up to #blockAt. */
  readonly #block: Buffer;
  #blockAt = 0;
  #blockEnd = 0;
  #fedBytes = 0;
  /**
   * True while the engine works on the block, which must not change in that time. It stays true
   * after the last block.
   */
  #feeding = false;
  /** Decompressed bytes that were not read yet: #chunk[#chunkAt, ...). */
  #chunk: Buffer = Buffer.alloc(0);
  #chunkAt = 0;
  #ended = false;
  /** Whether `#checkRest` has run. Readers may read again at the end, but one check is enough. */
  #restChecked = false;
  #failure: Error | undefined;
  #closed = false;
  #wake: () => void = () => {};

  constructor(file: InputFile, stored: ByteSource) {
    this.#file = file;
    this.#stored = stored;
    const sizes = SIZES[file.sizeBytes < LARGE_FILE_BYTES_MIN ? "small" : "large"];
    this.#block = Buffer.allocUnsafeSlow(sizes.blockBytes);
    this.#engine = engineOf(file, sizes.chunkBytes);
    this.#frames = file.compression === "zstd" ? new ZstdFrames() : undefined;
    this.#engine.on("readable", () => this.#wake());
    this.#engine.on("end", () => {
      this.#ended = true;
      this.#wake();
    });
    this.#engine.on("error", (error) => {
      this.#failure ??= corrupt(file, messageOf(error), error);
      this.#wake();
    });
  }

  prefetch(): void {
    this.#stored.prefetch?.();
  }

  get position(): number {
    return this.#stored.position;
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#chunkAt < this.#chunk.length) return this.#copyChunk(target, start, end);
    return this.#readChunk().then(() => this.#copyChunk(target, start, end));
  }

  verify(): void {
    this.#stored.verify();
  }

  close(): void {
    this.#closed = true;
    this.#engine.destroy();
    this.#stored.close();
    this.#wake();
  }

  #copyChunk(target: Buffer, start: number, end: number): number {
    if (this.#closed) return 0;
    const count = Math.min(end - start, this.#chunk.length - this.#chunkAt);
    // Unlike `copy`, `fill` writes to shared memory at full speed.
    if (count > 0) target.fill(this.#chunk.subarray(this.#chunkAt), start, start + count);
    this.#chunkAt += count;
    return count;
  }

  /** Waits for decompressed bytes, or for the end of the file. */
  async #readChunk(): Promise<void> {
    while (!this.#closed) {
      if (this.#failure !== undefined) throw this.#failure;
      const chunk = this.#engine.read() as Buffer | null;
      if (chunk !== null) {
        this.#chunk = chunk;
        this.#chunkAt = 0;
        if (!this.#feeding && this.#fedBytes > LARGE_FILE_BYTES_MIN / 4) await this.#feedAhead();
        return;
      }
      if (this.#ended) {
        if (!this.#restChecked) await this.#checkRest();
        this.#restChecked = true;
        return;
      }
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      if (!this.#feeding) await this.#feed();
      await woken;
    }
  }

  /** A failure is thrown when the bytes before it have been read. */
  #feedAhead(): Promise<void> {
    return this.#feed().catch((error) => {
      this.#failure ??= error as Error;
    });
  }

  /** Gives the engine the next block, or ends it after the last one. */
  async #feed(): Promise<void> {
    this.#feeding = true;
    if (this.#blockAt === this.#blockEnd && !(await this.#readBlock())) {
      if (this.#frames !== undefined && !(this.#frames.atFrameEnd && this.#frames.count > 0)) {
        throw corrupt(this.#file, "unexpected end of file");
      }
      // `#feeding` stays true, because nothing may follow.
      this.#engine.end();
      return;
    }
    if (this.#closed) return;
    const from = this.#blockAt;
    const to = this.#frames?.advance(this.#block, from, this.#blockEnd) ?? this.#blockEnd;
    if (to < 0) throw corrupt(this.#file, "it is not in zstd format");
    this.#blockAt = to;
    this.#fedBytes += to - from;
    this.#engine.write(this.#block.subarray(from, to), (error) => {
      // If the engine has not consumed all bytes, it has reached the end of the compressed data.
      // The rest stays in the block for `#checkRest`.
      const tookAll = this.#engine.bytesWritten === this.#fedBytes;
      if (tookAll && (error === undefined || error === null)) this.#feeding = false;
      this.#wake();
    });
  }

  async #readBlock(): Promise<boolean> {
    this.#blockAt = 0;
    const bytes = this.#fedBytes === 0 ? FIRST_BLOCK_BYTES : this.#block.length;
    this.#blockEnd = await this.#stored.read(this.#block, 0, bytes);
    return this.#blockEnd > 0;
  }

  /**
   * Checks that only zero bytes follow the compressed data. They may pad a gzip file, and the
   * engine stops at the first one. Any other data after them would be lost silently.
   */
  async #checkRest(): Promise<void> {
    let at = this.#blockAt - (this.#fedBytes - this.#engine.bytesWritten);
    do {
      for (; at < this.#blockEnd; at++) {
        if (this.#block[at] !== 0) throw corrupt(this.#file, "other data follows its end");
      }
      at = 0;
    } while (await this.#readBlock());
  }
}

function engineOf({ compression }: InputFile, chunkSize: number): Engine {
  const options = { chunkSize };
  if (compression === "zstd") return zlib.createZstdDecompress({ ...options, params: ZSTD_PARAMS });
  if (compression === "brotli") return zlib.createBrotliDecompress(options);
  if (compression === "deflate") return zlib.createInflate(options);
  return compression === "deflate-raw"
    ? zlib.createInflateRaw(options)
    : zlib.createGunzip(options);
}

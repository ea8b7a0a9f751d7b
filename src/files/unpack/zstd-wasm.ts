/**
 * Decompresses zstd files on versions of Node that cannot do it themselves, and the pages of a
 * crawl on all versions, because these differ on cut data and on several frames. The
 * package zstddec has the official decoder as WebAssembly. The class of the package does not notice
 * damaged data, so this file calls the WebAssembly itself.
 */

import { ZSTDDecoder } from "zstddec/stream";
import { copyBytes } from "../../base/bytes/copy-bytes.ts";
import type { StoredBytes } from "./stored-bytes.ts";
import { Unsupported } from "./unsupported.ts";

interface ZstdExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(bytes: number): number;
  free(pointer: number): void;
  ZSTD_createDCtx(): number;
  ZSTD_freeDCtx(context: number): void;
  /** Returns 0 at the end of a frame, and a negative number for an error. */
  ZSTD_decompressStream(context: number, output: number, input: number): number;
}

const INPUT_BYTES = 64 * 1024;
const OUTPUT_BYTES = 128 * 1024;
/** A buffer is a struct of three 32-bit numbers: a pointer, a size and a position. */
const BUFFER_FIELDS = 3;
const STRUCTS_BYTES = 2 * BUFFER_FIELDS * 4;
const WINDOW_TOO_LARGE = -16;
const MAGIC = 0xfd2fb528;
const MAGIC_BYTES = 4;
/** A flag in the byte after the magic number. If it is set, the header has no window size. */
const SINGLE_SEGMENT = 0x20;
/** The largest window that the decoder supports. */
const WINDOW_BYTES_MAX = 128 * 1024 * 1024;
/** That window size, encoded as in a frame header. */
const WINDOW_BYTE_MAX = (27 - 10) << 3;

let library: Promise<ZstdExports> | undefined;

async function load(): Promise<ZstdExports> {
  let exports: unknown;
  class Decoder extends ZSTDDecoder {
    override _init(result: { readonly instance: { readonly exports: unknown } }): void {
      exports = result.instance.exports;
      super._init(result);
    }
  }
  // The package would decode its code with `fetch`, for which Node loads its whole HTTP client.
  const { fetch } = globalThis;
  Reflect.set(globalThis, "fetch", undefined);
  const loaded = new Decoder().init();
  Reflect.set(globalThis, "fetch", fetch);
  await loaded;
  return exports as ZstdExports;
}

/** Decompresses one stream, piece by piece. */
class ZstdStream {
  atFrameEnd = true;
  /** Whether the decoder may have more output, even without more input. */
  isFull = false;
  /** How many bytes of its input the last `next` has used. */
  usedBytes = 0;
  readonly #zstd: ZstdExports;
  readonly #context: number;
  readonly #structs: number;

  constructor(zstd: ZstdExports) {
    this.#zstd = zstd;
    this.#context = zstd.ZSTD_createDCtx();
    this.#structs = zstd.malloc(STRUCTS_BYTES + INPUT_BYTES + OUTPUT_BYTES);
  }

  /** Decompresses the first of these bytes. The result is valid until the next call. */
  next(bytes: Uint8Array): Uint8Array {
    const zstd = this.#zstd;
    const structs = this.#structs;
    const input = structs + STRUCTS_BYTES;
    const output = input + INPUT_BYTES;
    const given = bytes.subarray(0, INPUT_BYTES);
    copyBytes(given, 0, given.length, new Uint8Array(zstd.memory.buffer), input);
    const before = new Uint32Array(zstd.memory.buffer, structs, 2 * BUFFER_FIELDS);
    before.set([output, OUTPUT_BYTES, 0, input, given.length, 0]);
    const result = zstd.ZSTD_decompressStream(this.#context, structs, structs + BUFFER_FIELDS * 4);
    if (result === WINDOW_TOO_LARGE) throw windowTooLarge();
    if (result < 0) throw new Error("its data is damaged");
    // When the memory of the WebAssembly grows, it gets a new buffer.
    const [, , written = 0, , , used = 0] = new Uint32Array(zstd.memory.buffer, structs, 6);
    this.usedBytes = used;
    this.atFrameEnd = result === 0;
    this.isFull = !this.atFrameEnd && written === OUTPUT_BYTES;
    return new Uint8Array(zstd.memory.buffer, output, written);
  }

  close(): void {
    this.#zstd.ZSTD_freeDCtx(this.#context);
    this.#zstd.free(this.#structs);
  }
}

export async function* unpackZstd(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  library ??= load();
  const stream = new ZstdStream(await library);
  let bytesLeft = Number.POSITIVE_INFINITY;
  try {
    while (stream.isFull || (await stored.have(1))) {
      if (stream.atFrameEnd) bytesLeft = await limitWindow(stored);
      const piece = stream.next(stored.buffer.subarray(stored.start, stored.end));
      stored.start += stream.usedBytes;
      bytesLeft -= piece.length;
      if (bytesLeft < 0) throw windowTooLarge();
      yield piece.slice();
    }
    if (!stream.atFrameEnd) throw new Error("unexpected end of file");
  } finally {
    stream.close();
  }
}

/**
 * Decompresses bytes in memory, as far as they go, perhaps into `to`. Throws a `RangeError` beyond
 * `bytesMax`.
 */
export type Unzstd = (
  packed: Buffer,
  bytesMax: number,
  to?: Buffer,
) => { bytes: Buffer; isCut: boolean };

export async function loadUnzstd(): Promise<Unzstd> {
  library ??= load();
  const zstd = await library;
  return (packed, bytesMax, to) => {
    const stream = new ZstdStream(zstd);
    try {
      const pieces: Uint8Array[] = [];
      let length = 0;
      for (let at = 0; stream.isFull || at < packed.length; at += stream.usedBytes) {
        const piece = stream.next(packed.subarray(at));
        length += piece.length;
        if (length > bytesMax) throw new RangeError("it is too long");
        if (to) copyBytes(piece, 0, piece.length, to, length - piece.length);
        else pieces.push(piece.slice());
      }
      return { bytes: to?.subarray(0, length) ?? Buffer.concat(pieces), isCut: !stream.atFrameEnd };
    } finally {
      stream.close();
    }
  };
}

/**
 * Lets the decoder read a frame whose header asks for a larger window than the decoder supports:
 * lowers the window in the header. A program that compresses a stream asks for the largest window
 * that it might need. Returns the maximum size of the frame's content. Up to this size, no back
 * reference can reach outside the window.
 */
async function limitWindow(stored: StoredBytes): Promise<number> {
  const hasHeader = await stored.have(MAGIC_BYTES + 2);
  const { buffer, start } = stored;
  const hasWindow = hasHeader && (buffer[start + MAGIC_BYTES]! & SINGLE_SEGMENT) === 0;
  const isFrame = hasWindow && buffer.readUInt32LE(start) === MAGIC;
  const place = start + MAGIC_BYTES + 1;
  if (!isFrame || buffer[place]! <= WINDOW_BYTE_MAX) return Number.POSITIVE_INFINITY;
  buffer[place] = WINDOW_BYTE_MAX;
  return WINDOW_BYTES_MAX;
}

function windowTooLarge(): Unsupported {
  return new Unsupported(
    "packed with zstd and a window of more than 128 MB",
    "Use Node 22.15 or later, or compress it again with --long=27 at the most",
  );
}

/**
 * Decompresses zstd on versions of Node that cannot do it themselves. The package zstddec has the
 * official decoder as WebAssembly. The class of the package does not notice damaged data, so this
 * file calls the WebAssembly itself.
 */

import { ZSTDDecoder } from "zstddec/stream";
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
  await new Decoder().init();
  return exports as ZstdExports;
}

export async function* unpackZstd(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  library ??= load();
  const zstd = await library;
  const context = zstd.ZSTD_createDCtx();
  const structs = zstd.malloc(2 * BUFFER_FIELDS * 4);
  const input = zstd.malloc(INPUT_BYTES);
  const output = zstd.malloc(OUTPUT_BYTES);
  let atFrameEnd = true;
  let isFull = false;
  let bytesLeft = Number.POSITIVE_INFINITY;
  try {
    while (isFull || (await stored.have(1))) {
      if (atFrameEnd) bytesLeft = await limitWindow(stored);
      const { buffer, start, end } = stored;
      const given = buffer.subarray(start, Math.min(end, start + INPUT_BYTES));
      new Uint8Array(zstd.memory.buffer).set(given, input);
      const before = new Uint32Array(zstd.memory.buffer, structs, 2 * BUFFER_FIELDS);
      before.set([output, OUTPUT_BYTES, 0, input, given.length, 0]);
      const result = zstd.ZSTD_decompressStream(context, structs, structs + BUFFER_FIELDS * 4);
      if (result === WINDOW_TOO_LARGE) throw windowTooLarge();
      if (result < 0) throw new Error("its data is damaged");
      // When the memory of the WebAssembly grows, it gets a new buffer.
      const [, , written = 0, , , used = 0] = new Uint32Array(zstd.memory.buffer, structs, 6);
      stored.start += used;
      atFrameEnd = result === 0;
      isFull = !atFrameEnd && written === OUTPUT_BYTES;
      bytesLeft -= written;
      if (bytesLeft < 0) throw windowTooLarge();
      yield new Uint8Array(zstd.memory.buffer, output, written).slice();
    }
    if (!atFrameEnd) throw new Error("unexpected end of file");
  } finally {
    zstd.ZSTD_freeDCtx(context);
    for (const pointer of [structs, input, output]) zstd.free(pointer);
  }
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

/**
 * Decompresses the pages of a crawl, which may be cut or have several frames. Node's zstd does not
 * handle these reliably. The package zstddec has the official decoder as WebAssembly. Its class
 * does not notice damaged data, so this file calls the WebAssembly itself.
 */

import { ZSTDDecoder } from "zstddec/stream";
import { copyBytes } from "../../base/bytes/copy-bytes.ts";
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

/** Decompresses bytes in memory, as far as they go. Throws a `RangeError` beyond `bytesMax`. */
export type Unzstd = (packed: Buffer, bytesMax: number) => { bytes: Buffer; isCut: boolean };

export async function loadUnzstd(): Promise<Unzstd> {
  library ??= load();
  const zstd = await library;
  return (packed, bytesMax) => {
    const stream = new ZstdStream(zstd);
    try {
      const pieces: Uint8Array[] = [];
      let length = 0;
      for (let at = 0; stream.isFull || at < packed.length; at += stream.usedBytes) {
        const piece = stream.next(packed.subarray(at));
        length += piece.length;
        if (length > bytesMax) throw new RangeError("it is too long");
        pieces.push(piece.slice());
      }
      return { bytes: Buffer.concat(pieces), isCut: !stream.atFrameEnd };
    } finally {
      stream.close();
    }
  };
}

function windowTooLarge(): Unsupported {
  return new Unsupported(
    "packed with zstd and a window of more than 128 MB",
    "Compress it again with --long=27 at the most",
  );
}

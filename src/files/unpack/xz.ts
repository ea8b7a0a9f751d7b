/**
 * Decompresses xz with XZ Embedded, which the package xz-decompress ships as WebAssembly. The
 * package's own class reads only the first stream of a file, so this file calls the WebAssembly
 * itself.
 */

import xzDecompress from "xz-decompress";
import type { StoredBytes } from "./stored-bytes.ts";
import { Unsupported } from "./unsupported.ts";

/** The parts of the package that its own types do not declare. */
interface XzLibrary {
  _getModuleInstance(): Promise<void>;
  readonly _moduleInstance: { readonly exports: XzExports };
}

interface XzExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  create_context(): number;
  destroy_context(context: number): void;
  supply_input(context: number, bytes: number): void;
  get_next_output(context: number): number;
}

/** The fields of a context, as indexes of 32-bit numbers. */
const BUFFER_BYTES = 0;
const INPUT = 1;
const INPUT_AT = 2;
const INPUT_BYTES = 3;
const OUTPUT = 4;
const OUTPUT_BYTES = 5;
const FIELDS = 6;

const STREAM_END = 1;
const DICTIONARY_TOO_LARGE = 4;
const NO_STREAM = 5;
const OPTION_UNKNOWN = 6;

let library: Promise<XzExports> | undefined;

async function load(): Promise<XzExports> {
  const loaded = xzDecompress.XzReadableStream as unknown as XzLibrary;
  await loaded._getModuleInstance();
  return loaded._moduleInstance.exports;
}

export async function* unpackXz(stored: StoredBytes): AsyncGenerator<Uint8Array, void> {
  library ??= load();
  const xz = await library;
  while (await skipPadding(stored)) {
    const context = xz.create_context();
    try {
      yield* unpackStream(stored, xz, context);
    } finally {
      xz.destroy_context(context);
    }
  }
}

/** Zeros may follow a stream. Returns whether another stream follows them. */
async function skipPadding(stored: StoredBytes): Promise<boolean> {
  while ((await stored.have(4)) && stored.buffer.readUInt32LE(stored.start) === 0) {
    stored.start += 4;
  }
  return await stored.have(1);
}

async function* unpackStream(
  stored: StoredBytes,
  xz: XzExports,
  context: number,
): AsyncGenerator<Uint8Array, void> {
  // When the memory of the WebAssembly grows, it gets a new buffer.
  const fields = () => new Uint32Array(xz.memory.buffer, context, FIELDS);
  for (;;) {
    const needsInput = fields()[INPUT_AT] === fields()[INPUT_BYTES];
    const hasInput = !needsInput || (await stored.have(1));
    if (needsInput) {
      const [before, { buffer, start, end }] = [fields(), stored];
      const input = buffer.subarray(start, Math.min(end, start + before[BUFFER_BYTES]!));
      new Uint8Array(xz.memory.buffer).set(input, before[INPUT]);
      xz.supply_input(context, input.length);
      stored.start += input.length;
    }
    const result = xz.get_next_output(context);
    const after = fields();
    const isEnd = result === STREAM_END;
    if (result !== 0 && !isEnd) throw errorOf(result);
    // What follows the stream is still in the buffer.
    if (isEnd) stored.start -= after[INPUT_BYTES]! - after[INPUT_AT]!;
    const output = new Uint8Array(xz.memory.buffer, after[OUTPUT], after[OUTPUT_BYTES]).slice();
    after[OUTPUT_BYTES] = 0;
    // When all input was taken in, the decoder may still give some bytes, and then find the end.
    if (!isEnd && !hasInput && output.length === 0) throw new Error("unexpected end of file");
    yield output;
    if (isEnd) return;
  }
}

function errorOf(result: number): Error {
  const advice = "Compress it again with xz -9 or less, and no other options";
  if (result === DICTIONARY_TOO_LARGE) {
    return new Unsupported("packed with xz and a dictionary of more than 64 MB", advice);
  }
  if (result === OPTION_UNKNOWN) {
    return new Unsupported("packed with xz and an unusual filter or checksum", advice);
  }
  return new Error(result === NO_STREAM ? "other data follows its end" : "its data is damaged");
}

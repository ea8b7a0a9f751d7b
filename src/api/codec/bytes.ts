/**
 * `bytes()`: raw bytes. If other fields may follow, the bytes are escaped and terminated
 * (`escaped.ts`). As the last field, they are stored unchanged.
 */

import { ByteView } from "../../base/bytes/byte-view.ts";
import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { checkArity } from "../arity.ts";
import type { KeyCodec } from "./codec.ts";
import { refused } from "./codec-error.ts";
import { endRun, readRun, skipRun } from "./escaped.ts";

const NAME = "bytes()";

/** From this length on, a native copy (40 ns) is faster than a loop (1 ns a byte). */
const NATIVE_COPY_BYTES_MIN = 40;

class BytesCodec implements KeyCodec<Uint8Array, Uint8Array | ByteView> {
  readonly name = NAME;
  readonly ordered = true;
  readonly takesViews = true;
  readonly textForm = "bytes";

  write(writer: ByteWriter, value: Uint8Array | ByteView): void {
    const start = writer.position;
    this.writeLast(writer, value);
    endRun(writer, start);
  }

  read(reader: ByteReader): Uint8Array {
    const run = readRun(reader, NAME);
    return copyOf(run.bytes, run.start, run.end);
  }

  skip(reader: ByteReader): void {
    skipRun(reader, NAME);
  }

  writeLast(writer: ByteWriter, value: Uint8Array | ByteView): void {
    if (value instanceof ByteView) {
      writer.writeBytes(value.bytes, value.start, value.end);
    } else if (value instanceof Uint8Array) {
      writer.writeBytes(value, 0, value.length);
    } else {
      throw refused(NAME, value, "Emit a Uint8Array, a Buffer or a ByteView.");
    }
  }

  readLast(reader: ByteReader): Uint8Array {
    const { bytes, position, end } = reader;
    reader.position = end;
    return copyOf(bytes, position, end);
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writer.writeBytes(reader.bytes, reader.position, reader.end);
    reader.position = reader.end;
  }
}

/**
 * Copies the bytes, because the engine reuses its buffers. Returns a plain `Uint8Array`, never a
 * `Buffer`.
 */
function copyOf(bytes: Buffer, start: number, end: number): Uint8Array {
  const copy = new Uint8Array(end - start);
  if (copy.length < NATIVE_COPY_BYTES_MIN) {
    for (let i = 0; i < copy.length; i++) copy[i] = bytes[start + i]!;
  } else {
    copy.set(bytes.subarray(start, end));
  }
  return copy;
}

const BYTES = new BytesCodec();

/**
 * Raw bytes of any length, for keys and values. Keys sort byte by byte; a key sorts before longer
 * ones that begin with it. `emit` accepts a `Uint8Array`, such as a `Buffer`, or a `ByteView`.
 * `reduce` gets a new `Uint8Array`, which it may keep.
 *
 * Text outputs contain the bytes unchanged.
 *
 * @throws SheafError `VALUE_INVALID` when a value is neither a `Uint8Array` nor a `ByteView`.
 * @example
 * ```ts
 * import { bytes, defineJob, fixedRecords, identity } from "sheaf";
 *
 * export default defineJob({
 *   input: fixedRecords({ bytes: 100 }),
 *   intermediate: { key: bytes(), value: bytes() },
 *   map: (_position, record, emit) => emit(record.slice(0, 10), record.slice(10)),
 *   reduce: identity,
 * });
 * ```
 */
export function bytes(): KeyCodec<Uint8Array, Uint8Array | ByteView> {
  checkArity("bytes()", arguments, 0);
  return BYTES;
}

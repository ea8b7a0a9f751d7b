/**
 * `string()`: text. Its encoding is UTF-8 (WTF-8 for lone surrogates), so keys sort by code point.
 * Its speed matters most, because most jobs write a string for every record.
 */

import { ByteView } from "../../base/bytes/byte-view.ts";
import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { checkArity } from "../arity.ts";
import type { KeyCodec } from "./codec.ts";
import { refused } from "./codec-error.ts";
import {
  endRun,
  plainRunEnd,
  readRun,
  skipRun,
  writePlainBytes,
  writePlainRun,
} from "./escaped.ts";
import { readAscii, readWtf8, writeWtf8, writeWtf8AsUtf8 } from "./wtf8.ts";

const NAME = "string()";

class StringCodec implements KeyCodec<string, string | ByteView> {
  readonly name = NAME;
  readonly ordered = true;
  readonly takesViews = true;
  readonly takesText = true;
  readonly textForm = "string";

  write(writer: ByteWriter, value: string | ByteView): void {
    if (typeof value === "string" && writePlainRun(writer, value)) return;
    if (value instanceof ByteView && writePlainBytes(writer, value)) return;
    const start = writer.position;
    this.writeLast(writer, value);
    endRun(writer, start);
  }

  read(reader: ByteReader): string {
    const { bytes, position } = reader;
    const end = plainRunEnd(reader);
    if (end !== -1) return readAscii(bytes, position, end);
    const run = readRun(reader, NAME);
    return readWtf8(run.bytes, run.start, run.end);
  }

  writeInnerText(writer: ByteWriter, reader: ByteReader): void {
    const { bytes, position } = reader;
    const end = plainRunEnd(reader);
    if (end !== -1) return writer.writeBytes(bytes, position, end);
    const run = readRun(reader, NAME);
    writeWtf8AsUtf8(writer, run.bytes, run.start, run.end);
  }

  skip(reader: ByteReader): void {
    skipRun(reader, NAME);
  }

  writeLast(writer: ByteWriter, value: string | ByteView): void {
    if (typeof value === "string") {
      writeWtf8(writer, value);
    } else if (value instanceof ByteView) {
      writer.writeBytes(value.bytes, value.start, value.end);
    } else {
      throw refused(NAME, value, "Emit a string, or String(value).");
    }
  }

  readLast(reader: ByteReader): string {
    const { bytes, position, end } = reader;
    reader.position = end;
    return readWtf8(bytes, position, end);
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writeWtf8AsUtf8(writer, reader.bytes, reader.position, reader.end);
    reader.position = reader.end;
  }
}

const STRING = new StringCodec();

/**
 * Strings of any length, for keys and values. Every JavaScript string is decoded unchanged, even
 * with lone surrogates. `emit` also accepts a `ByteView`, whose bytes should be UTF-8 and are
 * copied unchanged; bytes that are not UTF-8 are decoded as U+FFFD.
 *
 * Keys sort by code point, as with `LC_ALL=C sort`. The operator `<` of JavaScript gives the same
 * order, except that it puts characters above U+FFFF before those from U+E000 to U+FFFF.
 *
 * Text outputs contain the string unchanged, but U+FFFD for a lone surrogate, which UTF-8 cannot
 * represent.
 *
 * @throws SheafError `VALUE_INVALID` when a value is neither a string nor a `ByteView`.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map: (_position, line, emit) => emit(line, 1),
 *   reduce: sum,
 * });
 * ```
 */
export function string(): KeyCodec<string, string | ByteView> {
  checkArity("string()", arguments, 0);
  return STRING;
}

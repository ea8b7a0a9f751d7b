/**
 * `nothing()`: only `undefined`, encoded in no bytes.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { checkArity } from "../arity.ts";
import type { KeyCodec } from "./codec.ts";
import { expectEnd, refused } from "./codec-error.ts";

const NAME = "nothing()";

class NothingCodec implements KeyCodec<undefined> {
  readonly name = NAME;
  readonly ordered = true;
  readonly textForm = "bytes";

  write(_writer: ByteWriter, value: undefined): void {
    if (value !== undefined) throw refused(NAME, value, "Emit undefined.");
  }

  read(_reader: ByteReader): undefined {}

  writeLast(writer: ByteWriter, value: undefined): void {
    this.write(writer, value);
  }

  readLast(reader: ByteReader): undefined {
    expectEnd(reader, NAME);
  }

  writeText(_writer: ByteWriter, reader: ByteReader): void {
    expectEnd(reader, NAME);
  }
}

const NOTHING = new NothingCodec();

/**
 * Only `undefined`, which takes no bytes. Use it for the values of a job that needs only keys, or
 * for the key of a job that puts all records into one group. Text outputs contain an empty string.
 *
 * @throws SheafError `VALUE_INVALID` when a value is not `undefined`.
 * @example
 * ```ts
 * import { defineJob, identity, nothing, range, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: nothing() },
 *   partition: range(),
 *   map: (_position, line, emit) => emit(line, undefined),
 *   reduce: identity,
 * });
 * ```
 */
export function nothing(): KeyCodec<undefined> {
  checkArity("nothing()", arguments, 0);
  return NOTHING;
}

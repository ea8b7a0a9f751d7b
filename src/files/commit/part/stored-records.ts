/**
 * The output format for a program that reads the results of `run()` as values. It stores each
 * record in encoded form: the key's length in 4 bytes, the key, the value's length in 4 bytes, and
 * the value.
 */

import { closeSync, openSync, readSync } from "node:fs";
import type { OutputFormat } from "../../../api/output.ts";
import { assert } from "../../../base/assert.ts";
import { ByteReader, type ByteWriter } from "../../../base/bytes/bytes.ts";
import { MIB } from "../../../base/limits.ts";

const LENGTH_BYTES = 4;

export const STORED_RECORDS: OutputFormat<unknown, unknown> = {
  name: "stored records",
  compression: "none",
  formatter: () => ({
    write(part, key, value) {
      writeField(part, key);
      writeField(part, value);
    },
  }),
};

function writeField(part: ByteWriter, { bytes, position, end }: ByteReader): void {
  part.reserve(LENGTH_BYTES);
  part.position = part.bytes.writeUInt32BE(end - position, part.position);
  part.writeBytes(bytes, position, end);
}

/** Yields what `decode` makes of each record of a part. It may not keep the two cursors. */
export function* readStoredRecords<T>(
  path: string,
  sizeBytes: number,
  decode: (key: ByteReader, value: ByteReader) => T,
): Generator<T> {
  const [key, value] = [new ByteReader(), new ByteReader()];
  let rest: Buffer = Buffer.alloc(0);
  for (const chunk of chunksOf(path, sizeBytes)) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let at = 0;
    while (findField(key, bytes, at) && findField(value, bytes, key.end)) {
      at = value.end;
      yield decode(key, value);
    }
    rest = bytes.subarray(at);
  }
}

/** Points a cursor at the field that begins here. False unless the bytes have all of it. */
function findField(field: ByteReader, bytes: Buffer, at: number): boolean {
  const start = at + LENGTH_BYTES;
  if (start > bytes.length) return false;
  field.reset(bytes, start, start + bytes.readUInt32BE(at));
  return field.end <= bytes.length;
}

function* chunksOf(path: string, sizeBytes: number): Generator<Buffer> {
  const file = openSync(path, "r");
  try {
    for (let left = sizeBytes; left > 0;) {
      const chunk = Buffer.allocUnsafeSlow(Math.min(left, MIB));
      const count = readSync(file, chunk);
      assert(count > 0, "a part has the size that its task has reported");
      left -= count;
      yield chunk.subarray(0, count);
    }
  } finally {
    closeSync(file);
  }
}

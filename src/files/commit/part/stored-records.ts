/**
 * The output format for a program that reads the results of `run()` as values. It stores each
 * record in encoded form: the key's length in 4 bytes, the key, the value's length in 4 bytes, and
 * the value.
 */

import { closeSync, openSync, readSync } from "node:fs";
import type { OutputFormat } from "../../../api/output.ts";
import { assert } from "../../../base/assert.ts";
import type { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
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

/** Yields the encoded fields of a part: key, value, key, value, ... */
export function* readStoredFields(path: string, sizeBytes: number): Generator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  for (const chunk of chunksOf(path, sizeBytes)) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let at = 0;
    while (at + LENGTH_BYTES <= bytes.length) {
      const end = at + LENGTH_BYTES + bytes.readUInt32BE(at);
      if (end > bytes.length) break;
      yield bytes.subarray(at + LENGTH_BYTES, end);
      at = end;
    }
    rest = bytes.subarray(at);
  }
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

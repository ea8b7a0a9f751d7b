/**
 * The output format for a program that reads the results of `run()` as values. It stores each
 * record in encoded form: the key's length in 4 bytes, the key, the value's length in 4 bytes, and
 * the value.
 */

import { createReadStream } from "node:fs";
import type { OutputFormat } from "../../../api/output.ts";
import type { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";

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
export async function* readStoredFields(path: string): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of createReadStream(path, { highWaterMark: 1 << 20 })) {
    const bytes = rest.length === 0 ? (chunk as Buffer) : Buffer.concat([rest, chunk as Buffer]);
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

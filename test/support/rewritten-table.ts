/** Passes a file from a reader to a writer, as a map task does. */

import { expect } from "vitest";
import type { InputFormat } from "../../src/api/input.ts";
import { ByteWriter } from "../../src/base/bytes/bytes.ts";
import { openReader } from "../../src/engine/task/read/open-reader.ts";
import type { RecordEncoder } from "../../src/formats/records/record-encoder.ts";
import { InputFolder } from "./input-folder.ts";

const ROOM = { placed: undefined, blocks: { blockBytes: 1, flushIfLarge() {} } };

/** With "batches", the writer must take each. */
export async function rewritten(
  format: InputFormat<unknown, unknown>,
  content: Uint8Array,
  encoder: RecordEncoder<unknown[]>,
  by: "batches" | "records",
): Promise<Buffer> {
  using folder = new InputFolder({ file: content });
  const segments = [
    { file: { ...folder.file("file"), isPlain: true }, start: 0, end: content.length },
  ];
  const reader = openReader(format, { index: 0, segments, sizeBytes: content.length });
  const [part, bytes] = [encoder.open(), new ByteWriter()];
  while (await reader.fill()) {
    if (by === "records") while (reader.next()) part.append(bytes, encoder.encode(reader.value));
    else expect(part.appendBatch!(bytes, reader.batches!.nextBatch(500)!, ROOM)).toBe(true);
  }
  reader.close();
  part.finish!(bytes);
  return Buffer.from(bytes.written());
}

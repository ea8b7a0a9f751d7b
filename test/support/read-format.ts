/** Reads one file with a format, as map tasks do. */

import type { InputFormat } from "../../src/api/input.ts";
import { messageOf } from "../../src/base/error.ts";
import { openReader } from "../../src/engine/task/read/open-reader.ts";
import { InputFolder } from "./input-folder.ts";

/** A bad record is given as its message. `cuts` are the offsets at which the file is split. */
export async function readFormat(
  format: InputFormat<unknown, unknown>,
  content: Uint8Array,
  cuts: readonly number[] = [],
) {
  using folder = new InputFolder({ file: content });
  const file = { ...folder.file("file"), isPlain: true };
  const found = { records: [] as unknown[], offsets: [] as number[], warnings: [] as string[] };
  for (const [index, start] of [0, ...cuts].entries()) {
    const end = cuts[index] ?? file.sizeBytes;
    const segments = [{ file, start, end }];
    const reader = openReader(format, { index, segments, sizeBytes: end - start });
    try {
      while (await reader.fill()) {
        for (;;) {
          try {
            if (!reader.next()) break;
            found.records.push(reader.value);
          } catch (error) {
            found.records.push(messageOf(error));
          }
          found.offsets.push(reader.position.offset);
        }
      }
      found.warnings.push(...(reader.warnings ?? []));
    } finally {
      reader.close();
    }
  }
  return found;
}

/** Reads one file with a format, as map tasks do. */

import { valueAt } from "../../src/api/batch.ts";
import type { InputFormat } from "../../src/api/input.ts";
import { messageOf } from "../../src/base/error.ts";
import { openReader } from "../../src/engine/task/read/open-reader.ts";
import { InputFolder } from "./input-folder.ts";

/**
 * A bad record is given as its message. `cuts` are the offsets at which the file is split. With
 * `batchRows`, the records are made from batches of that size.
 */
export async function readFormat(
  format: InputFormat<unknown, unknown>,
  content: Uint8Array,
  cuts: readonly number[] = [],
  batchRows = 0,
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
          const batch = batchRows > 0 ? reader.batches!.nextBatch(batchRows) : undefined;
          for (const row of batch?.rows ?? []) {
            const fields = batch!.columns.map((it, at) => [batch!.names[at], valueAt(it, row)]);
            found.records.push(Object.fromEntries(fields));
            reader.batches!.showRow(row);
            found.offsets.push(reader.position.offset);
          }
          if (batch) continue;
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

/** Reads the runs that a step has stored. Each value is a column chunk, and counts as its rows. */

import type { InputFormat } from "../../../../api/input.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import type { RunReader } from "../../../shuffle/run-file/run-reader.ts";
import { storedCodecs, unused } from "../encoding/stored-records.ts";
import { batchOf, ChunkReader, rowsOfChunk } from "./chunks.ts";
import { Vector } from "./vector.ts";

/**
 * Returns the function that decodes a run's current value. Earlier versions stored single records.
 */
export function storedReader(): (run: RunReader) => Vector {
  const [chunks, { key, value }] = [new ChunkReader(), storedCodecs()];
  return (run) => {
    const rows = rowsOfChunk(run.valueBytes, run.valueStart);
    run.countAs(rows ?? 1);
    if (rows !== undefined) return chunks.read(run.valueBytes, run.valueStart);
    const single = new Vector();
    key.readLast(new ByteReader(run.keyBytes, run.keyStart, run.keyEnd));
    single.add(value.readLast(new ByteReader(run.valueBytes, run.valueStart, run.valueEnd)));
    return single;
  };
}

/** The format of one reader of such runs. */
export function storedFormat(): InputFormat<unknown, unknown> {
  const chunks = new ChunkReader();
  const chunkOf = (bytes: Buffer, start: number) => {
    if (rowsOfChunk(bytes, start) === undefined) return undefined;
    const chunk = chunks.read(bytes, start);
    return { batch: batchOf(chunk), at: (row: number) => chunk.at(row) };
  };
  const step = { ...storedCodecs(), chunkOf, job: {}, hasNoKeys: true };
  return { name: "an earlier step", splittable: false, offsetUnit: "record", step, open: unused };
}

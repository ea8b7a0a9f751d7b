/**
 * The files that the tasks of a step have written, as bytes: one MessagePack array for each file,
 * one after the other. So the leader joins the lists of tasks without reading them, and the files
 * of thousands of ended steps take little memory. Only a driver unpacks them.
 */

import { Packr } from "msgpackr/pack";
import type { TaskFile } from "../../../files/commit/part/written.ts";

type Row = [number, string, number, number, number, string, string];

const packr = new Packr({ useRecords: false });

export function packFiles(files: readonly TaskFile[]): Uint8Array {
  const rows = files.map(({ output, name, records, bytes, blockBytesMax, crc32, folder }) =>
    packr.pack([output, name, records, bytes, blockBytesMax, crc32, folder] satisfies Row),
  );
  return Buffer.concat(rows);
}

export function unpackFiles(packed: Uint8Array): TaskFile[] {
  const rows = packed.length === 0 ? [] : (packr.unpackMultiple(packed) as Row[]);
  return rows.map(([output, name, records, bytes, blockBytesMax, crc32, folder]) => {
    return { output, name, records, bytes, blockBytesMax, crc32, folder };
  });
}

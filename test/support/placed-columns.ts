/** Copies the columns of a batch to a slot's memory, as a task does for the writers of lines. */

import type { TextColumn } from "../../src/api/batch.ts";
import type { PlacedColumns } from "../../src/formats/records/record-encoder.ts";
import { COLUMNS_SCRATCH } from "../../src/kernels/scratch.ts";
import type { SlotMemory } from "../../src/kernels/slot-memory.ts";

export function placedColumns(memory: SlotMemory): PlacedColumns {
  let end = COLUMNS_SCRATCH.offset;
  const place = ({ buffer, byteOffset, byteLength }: ArrayBufferView): number => {
    if (buffer === memory.buffer) return byteOffset;
    new Uint8Array(memory.buffer).set(new Uint8Array(buffer, byteOffset, byteLength), end);
    end += byteLength;
    return end - byteLength;
  };
  const placed = {
    ...{ memory, rows: 0, place, placeRows: place, placeColumn: place },
    enter: (rows: Int32Array) => void Object.assign(placed, { rows: place(rows) }),
    placeTexts: ({ bytes, places, codes }: TextColumn) => [
      place(bytes),
      place(places),
      codes ? place(codes) : 0,
    ],
  };
  return placed;
}

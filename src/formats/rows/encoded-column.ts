/** Encodes the values of a column that kernels do not know, so that they can copy the bytes. */

import type { TextColumn } from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";

/** More would not fit the room that a slot has for columns. */
export const ENCODED_BYTES_MAX: number = 4 * 1024 * 1024;

/** The `at` of a column whose bytes are no text. */
export const NOT_READ = (): undefined => undefined;

/** Undefined if `write` refuses a row's value, or they are too large. */
export function encodedColumn(
  rows: Int32Array,
  write: (to: ByteWriter, row: number) => void,
): TextColumn | undefined {
  const writer = new ByteWriter(16 * rows.length);
  const places = new Int32Array(2 * ((rows.at(-1) ?? 0) + 1));
  try {
    for (let i = 0; i < rows.length && writer.position <= ENCODED_BYTES_MAX; i++) {
      const [row, start] = [rows[i]!, writer.position];
      write(writer, row);
      places[2 * row] = start;
      places[2 * row + 1] = writer.position - start;
    }
  } catch {
    return undefined;
  }
  if (writer.position > ENCODED_BYTES_MAX) return undefined;
  return { kind: "text", bytes: writer.written(), places, at: NOT_READ };
}

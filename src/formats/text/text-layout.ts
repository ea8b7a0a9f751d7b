/**
 * Describes simple text formats, in which a record is the text of its key and its value, plus
 * single separator bytes. The engine writes many such records at once, without calling the
 * formatter.
 */

import type { OutputCodecs, RecordFormatter } from "../../api/output.ts";

/** Which parts of a record are written. */
export interface TextLayout {
  readonly key: boolean;
  readonly value: boolean;
  /** A byte between key and value. */
  readonly between?: number;
  /** A byte after the record. */
  readonly behind?: number;
}

/**
 * The key of this map is the function `write` and not its formatter, because a job may take a
 * built-in formatter and replace its `write`.
 */
const layouts = new WeakMap<RecordFormatter["write"], TextLayout>();

/** The formatter of a layout. */
export function layoutFormatter<K, V>(
  { key, value }: OutputCodecs<K, V>,
  layout: TextLayout,
): RecordFormatter {
  const write: RecordFormatter["write"] = (part, keyReader, valueReader) => {
    if (layout.key) key.writeText(part, keyReader);
    if (layout.between !== undefined) part.writeByte(layout.between);
    if (layout.value) value.writeText(part, valueReader);
    if (layout.behind !== undefined) part.writeByte(layout.behind);
  };
  layouts.set(write, layout);
  return { write };
}

/** Returns a formatter's layout; undefined if `layoutFormatter` did not make it. */
export function layoutOf(formatter: RecordFormatter): TextLayout | undefined {
  return layouts.get(formatter.write);
}

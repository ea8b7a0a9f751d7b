/** The names of the hidden fields that carry columns verbatim (`engine/query/physical/schema/verbatim.ts`). */

import { type DataType, someType } from "../../types/data-type.ts";

const PREFIX = "\0verbatim ";

export function twinOf(name: string): string {
  return PREFIX + name;
}

export function isTwin(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** The column that a field holds: its own, or that of which it is the twin. */
export function withoutTwin(name: string): string {
  return isTwin(name) ? name.slice(PREFIX.length) : name;
}

/**
 * Whether a column goes to or from Arrow verbatim. Otherwise the `null` of JSON would become a
 * missing value, and an object would reorder the keys of a map that are integers.
 */
export function isVerbatimInArrow(type: DataType, output: string): boolean {
  const has = (kind: DataType["kind"]) => someType(type, (it) => it.kind === kind);
  return /^(parquet|arrows?)$/.test(output) && (has("json") || has("map")) && !has("encoded");
}

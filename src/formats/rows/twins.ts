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

/** Whether JSON goes to or from Arrow as its text, since its `null` would become a missing value. */
export function keepsJsonText(type: DataType, output: string): boolean {
  const has = (kind: DataType["kind"]) => someType(type, (it) => it.kind === kind);
  return /^(parquet|arrows?)$/.test(output) && has("json") && !has("encoded");
}

/** What the text of an expression shows about its values. */

import type { ValueShape } from "./value-mistakes.ts";

/** What is known about a value. Undefined if nothing is. */
export type Shape =
  RecordShape | { readonly items: readonly Shape[] } | DatasetShape | ValueShape | undefined;

export interface RecordShape {
  readonly fields: Map<string, Shape>;
  /** The file from whose first records the fields are known, if later ones may have others. */
  readonly sampleOf?: string | undefined;
}

/** A dataset, its groups, or the measures of its records. */
export interface DatasetShape {
  readonly record: Shape;
  readonly key?: Shape;
  readonly isMeasures?: true;
  readonly isWindow?: boolean;
}

export const NO_KEY: Shape = { fields: new Map() };
export const COUNT: Shape = { fields: new Map([["count", undefined]]) };

/** A record with further fields. */
export function extended(record: Shape, more: Shape): Shape {
  const all = merged(record, more);
  return all && { ...record, ...all };
}

export function merged(a: Shape, b: Shape): Shape {
  const areKnown = a && b && "fields" in a && "fields" in b;
  return areKnown ? { fields: new Map([...a.fields, ...b.fields]) } : undefined;
}

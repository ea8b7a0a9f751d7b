/**
 * Reads 64-bit integers that no double holds as they are stored: bigints, and the nanoseconds of
 * timestamps. `values/value-types.ts` defines the values.
 */

import { columnOfLongs } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { areNanos, lacksLong, nearestLong, wordsOf } from "../../base/longs.ts";
import type { TypeName } from "../../types/type-names.ts";
import type { Piece } from "./column-piece.ts";
import type { SchemaNode } from "./parquet-schema.ts";

/** Undeclared integers are "usual": bigints only where a number would lack digits. */
export type LongRule = "bigint" | "usual" | "date";

/** `kind` is undefined where the values keep all their digits. */
export function longRuleOf(leaf: SchemaNode, kind: TypeName | undefined): LongRule | undefined {
  const { meaning } = leaf.type!;
  if (leaf.element.type !== "INT64") return undefined;
  if (meaning?.name === "signed")
    return kind === undefined ? "usual" : /^(bigint|int64)$/.test(kind) ? "bigint" : undefined;
  const isNanos = meaning?.name === "time" && meaning.perMs === 1_000_000;
  return isNanos && (kind === undefined || kind.startsWith("timestamp(ns")) ? "date" : undefined;
}

/** The simplest rule for the first `count` values. Undefined if they cannot be in a piece. */
export function ruleFor(rule: LongRule, words: Int32Array, count: number): LongRule | undefined {
  if (rule === "date") return areNanos(words, count) ? rule : undefined;
  let hasSmall = false;
  for (let row = 0; row < count; row++) {
    const high = words[2 * row + 1]!;
    if (lacksLong(words, row)) return undefined;
    hasSmall ||= high >> 21 === high >> 31;
  }
  return hasSmall ? rule : "bigint";
}

export function longPiece(rule: LongRule, from: ArrayBufferView, mayLack: boolean): Piece {
  const values = new BigInt64Array(from.buffer, from.byteOffset, from.byteLength / 8);
  if (rule === "bigint" && !mayLack) return { kind: "bigint", values };
  noteFastPath(rule === "usual" ? "mixed longs" : "longs", values.length);
  if (rule !== "usual") return { ...columnOfLongs(rule, values), mayLack };
  const words = wordsOf(values);
  const at = (row: number) => {
    const near = nearestLong(words, row);
    return Number.isSafeInteger(near) ? near : lacksLong(words, row) ? undefined : values[row];
  };
  return { kind: "values", at, isPrimitive: true, wholes: values, mayLack };
}

/** A copy of stored values, in an array with room for more. */
export function copyLongs(bytes: Uint8Array, to: Float64Array): Int32Array {
  const words = wordsOf(to);
  new Uint8Array(to.buffer, to.byteOffset).set(bytes);
  return words;
}

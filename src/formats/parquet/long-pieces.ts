/**
 * Reads 64-bit integers that no double holds as they are stored: bigints, and the nanoseconds of
 * timestamps. `values/value-types.ts` defines the values.
 */

import { columnOfLongs } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { areNanos, lacksLong, wordsOf } from "../../base/longs.ts";
import type { TypeName } from "../../types/type-names.ts";
import type { Piece } from "./column-piece.ts";
import type { SchemaNode } from "./parquet-schema.ts";

/** Undeclared integers are bigints only where they are "unsafe". */
export type LongRule = "bigint" | "unsafe" | "date";

/** `kind` is undefined where the values keep all their digits. */
export function longRuleOf(leaf: SchemaNode, kind: TypeName | undefined): LongRule | undefined {
  const { meaning } = leaf.type!;
  if (leaf.element.type !== "INT64") return undefined;
  if (meaning?.name === "signed")
    return kind === undefined ? "unsafe" : /^(bigint|int64)$/.test(kind) ? "bigint" : undefined;
  const isNanos = meaning?.name === "time" && meaning.perMs === 1_000_000;
  return isNanos && (kind === undefined || kind.startsWith("timestamp(ns")) ? "date" : undefined;
}

/** Whether the first `count` values can be in a piece. */
export function fitRule(rule: LongRule, words: Int32Array, count: number): boolean {
  if (rule === "date") return areNanos(words, count);
  for (let row = 0; row < count; row++) {
    const high = words[2 * row + 1]!;
    if (lacksLong(words, row) || (rule === "unsafe" && high >> 21 === high >> 31)) return false;
  }
  return true;
}

export function longPiece(rule: LongRule, from: ArrayBufferView, mayLack: boolean): Piece {
  const values = new BigInt64Array(from.buffer, from.byteOffset, from.byteLength / 8);
  if (rule !== "date" && !mayLack) return { kind: "bigint", values };
  noteFastPath("longs", values.length);
  return { ...columnOfLongs(rule === "date" ? rule : "bigint", values), mayLack };
}

/** A copy of stored values, in an array with room for more. */
export function copyLongs(bytes: Uint8Array, to: Float64Array): Int32Array {
  const words = wordsOf(to);
  new Uint8Array(to.buffer, to.byteOffset).set(bytes);
  return words;
}

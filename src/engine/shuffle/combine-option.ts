/**
 * How a map attempt combines the values of a key. Numbers are combined two at a time, in a hash
 * table. Other values are combined by a function that gets several encoded values of a key at once:
 * all the values in memory, or all the values that a merge reads. Both kinds of combiner may run
 * any number of times, on values in the order in which they were emitted.
 */

import type { ByteWriter } from "../../base/bytes/bytes.ts";

export type CombineOption = NumberCombineOption | GroupCombineOption;

/** Combines two numbers of one key: a built-in operation or a user's function. */
export type FoldOperation = "sum" | "min" | "max" | ((a: number, b: number) => number);

/** Combines values as numbers, which are encoded only when they are written. */
export interface NumberCombineOption {
  readonly kind: "number";
  readonly fold: FoldOperation;
  /** Encodes a value. The key is only for its error messages. */
  readonly writeValue: (
    writer: ByteWriter,
    value: number,
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
  ) => void;
  /** Encodes a key that is a string; undefined if the job's keys are not strings. */
  readonly writeKey?: ((writer: ByteWriter, key: string) => void) | undefined;
  readonly readValue: (bytes: Buffer, start: number, end: number) => number;
}

/** Combines encoded values. */
export interface GroupCombineOption {
  readonly kind: "group";
  readonly combine: GroupCombine;
}

/**
 * Reads the values of a key, and emits the combined ones. The key is valid during the call, and a
 * value until the following `next`.
 */
export type GroupCombine = (
  keyBytes: Buffer,
  keyStart: number,
  keyEnd: number,
  values: ValueCursor,
  emit: (valueBytes: Buffer, valueStart: number, valueEnd: number) => void,
) => void;

/** The encoded values of one key, one at a time. */
export interface ValueCursor {
  next(): boolean;
  readonly valueBytes: Buffer;
  readonly valueStart: number;
  readonly valueEnd: number;
}

/** Returns the operation as a function of two numbers. */
export function foldFunction(fold: FoldOperation): (a: number, b: number) => number {
  switch (fold) {
    case "sum":
      return (a, b) => a + b;
    case "min":
      return (a, b) => Math.min(b, a);
    case "max":
      return (a, b) => Math.max(b, a);
    default:
      return fold;
  }
}

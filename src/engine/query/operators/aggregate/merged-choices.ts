/**
 * Merges the states of `first`, `last`, `minBy` and `maxBy`, and of `min` and `max` of texts, for
 * many groups. It compares only their keys, and the chosen values stay in their bytes.
 * `aggregates/chosen.ts` defines the result.
 *
 *     state   [0], or [1][the value], which with a key is the list of both
 */

import { type Column, rowRange } from "../../../../api/batch.ts";
import { ByteReader, compareBytes } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import { isNumberTag, SMALL_NUMBERS, TAG } from "../encoding/record-format.ts";
import type { Measure } from "./accumulators.ts";

/** The tag and the length of a pair. */
const PAIR_HEAD_BYTES = 2;

export class MergedChoices {
  readonly #sign: number;
  /** Whether the last of equal keys wins. */
  readonly #takesLast: boolean;
  /** Whether it compares values, and whether each has a key of its own. */
  readonly #compares: boolean;
  readonly #hasKey: boolean;
  /** False if texts stand for numbers. */
  readonly #ordersTexts: boolean;
  readonly #columns = new ColumnDecoder();
  readonly #ends = new Int32Array(this.#columns.cursors.length);
  readonly #reader = new ByteReader();

  constructor({ kind, key, order, end }: Measure) {
    const { chooses, kernel } = AGGREGATES[kind];
    this.#sign = chooses ?? (kernel === "least" ? -1 : 1);
    this.#takesLast = end === "last";
    this.#ordersTexts = !order;
    this.#hasKey = key !== undefined;
    this.#compares = this.#hasKey || chooses === undefined;
  }

  /**
   * Group `i` has the records [starts[i], starts[i + 1]), whose cursors move past their states.
   * Undefined unless the keys of each group are numbers, dates, short texts or lists of these; the
   * cursors then stay.
   */
  merge(
    bytes: Buffer,
    cursors: Int32Array,
    starts: Int32Array,
    decoder: RecordDecoder,
  ): Column | undefined {
    const [count, columns] = [starts.length - 1, this.#columns];
    this.#reader.reset(bytes, 0, bytes.length);
    for (let group = 0; group < count; group++) {
      const chosen = this.#choose(cursors, starts[group]!, starts[group + 1]!, decoder);
      if (chosen < 0) return undefined;
      columns.cursors[group] = chosen;
    }
    cursors.set(this.#ends.subarray(0, starts[count]));
    noteFastPath("merged choices", count);
    columns.begin(bytes, rowRange(0, count));
    return columns.read(decoder, false);
  }

  /** Where the value of these records is, or -1. An empty state also reads as `undefined`. */
  #choose(cursors: Int32Array, first: number, end: number, decoder: RecordDecoder): number {
    const reader = this.#reader;
    const sign = this.#sign;
    const { bytes } = reader;
    let chosen = -1;
    let best = 0;
    let bestTag = 0;
    for (let record = first; record < end; record++) {
      const at = cursors[record]!;
      const value = at + 1 + (this.#hasKey ? PAIR_HEAD_BYTES : 0);
      reader.position = bytes[at] === 0 ? at + 1 : value;
      if (bytes[at] !== 0) {
        if (this.#hasKey) decoder.skip(reader);
        const key = reader.position;
        const tag = tagAt(bytes, key);
        if (!this.#hasKey && this.#compares && tag !== TAG.shortText) return -1;
        if (chosen >= 0 && this.#compares && tag !== bestTag) return -1;
        const order =
          chosen < 0 ? sign : this.#compares ? this.#compare(tag, key, best, decoder) : 1;
        if (Number.isNaN(order)) return -1;
        if (sign * order > 0 || (order === 0 && this.#takesLast)) {
          chosen = value;
          best = key;
          bestTag = tag;
        }
        reader.position = key;
        decoder.skip(reader);
      }
      this.#ends[record] = reader.position;
    }
    return chosen < 0 ? cursors[first]! : chosen;
  }

  /** Of the keys at these places, which have this tag. NaN if it cannot tell. */
  #compare(tag: number, one: number, other: number, decoder: RecordDecoder): number {
    const reader = this.#reader;
    const { bytes } = reader;
    if (tag === TAG.shortText && this.#ordersTexts) {
      const [a, b] = [one + 2, other + 2];
      return compareBytes(bytes, a, a + bytes[one + 1]!, bytes, b, b + bytes[other + 1]!);
    }
    if (tag === TAG.array) return this.#compareLists(one, other, decoder);
    if (tag !== TAG.double && tag !== TAG.date) return Number.NaN;
    reader.position = one + Number(tag === TAG.date);
    const a = readNumber(reader);
    reader.position = other + Number(tag === TAG.date);
    const b = readNumber(reader);
    return a === b ? 0 : a - b;
  }

  #compareLists(one: number, other: number, decoder: RecordDecoder): number {
    const reader = this.#reader;
    const { bytes } = reader;
    const length = bytes[one + 1]! - SMALL_NUMBERS;
    if (length < 0 || bytes[one + 1] !== bytes[other + 1]) return Number.NaN;
    for (let i = 0, a = one + 2, b = other + 2; i < length; i++) {
      const tag = tagAt(bytes, a);
      const order = tag === tagAt(bytes, b) ? this.#compare(tag, a, b, decoder) : Number.NaN;
      if (order !== 0) return order;
      a = this.#endOf(a, decoder);
      b = this.#endOf(b, decoder);
    }
    return 0;
  }

  #endOf(value: number, decoder: RecordDecoder): number {
    this.#reader.position = value;
    decoder.skip(this.#reader);
    return this.#reader.position;
  }
}

/** Numbers of all sizes count as doubles, since they compare with each other. */
function tagAt(bytes: Buffer, at: number): number {
  return isNumberTag(bytes[at]!) ? TAG.double : bytes[at]!;
}

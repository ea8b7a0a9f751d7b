/**
 * Merges the states of `first`, `last`, `minBy` and `maxBy` for many groups. It compares only their
 * keys, and the chosen values stay in their bytes. `aggregates/chosen.ts` defines the result.
 *
 *     state   [0], or [1][the value], which with a key is the list of both
 */

import { type Column, rowRange } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import { isNumberTag, TAG } from "../encoding/record-format.ts";

/** The tag and the length of a pair. */
const PAIR_HEAD_BYTES = 2;

export class MergedChoices {
  readonly #sign: number;
  readonly #hasKey: boolean;
  readonly #columns = new ColumnDecoder();
  readonly #ends = new Int32Array(this.#columns.cursors.length);
  readonly #reader = new ByteReader();

  constructor({ kind, key }: MeasureNode) {
    this.#sign = AGGREGATES[kind].chooses!;
    this.#hasKey = key !== undefined;
  }

  /**
   * Group `i` has the records [starts[i], starts[i + 1]), whose cursors move past their states.
   * Undefined unless the keys of each group are numbers or dates; the cursors then stay.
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
    let wasDate = false;
    for (let record = first; record < end; record++) {
      const at = cursors[record]!;
      reader.position = at + 1;
      if (bytes[at] !== 0 && !this.#hasKey) {
        if (chosen < 0 || sign > 0) chosen = at + 1;
        decoder.skip(reader);
      } else if (bytes[at] !== 0) {
        reader.position += PAIR_HEAD_BYTES;
        decoder.skip(reader);
        let key = 0;
        // The only state of a group needs no comparison.
        if (end - first === 1) decoder.skip(reader);
        else {
          const isDate = bytes[reader.position] === TAG.date;
          if (isDate) reader.position++;
          if (!isNumberTag(bytes[reader.position]!) || (chosen >= 0 && isDate !== wasDate))
            return -1;
          key = sign * readNumber(reader);
          if (Number.isNaN(key)) return -1;
          wasDate = isDate;
        }
        if (chosen < 0 || key > best) {
          chosen = at + 1 + PAIR_HEAD_BYTES;
          best = key;
        }
      }
      this.#ends[record] = reader.position;
    }
    return chosen < 0 ? cursors[first]! : chosen;
  }
}

/**
 * For `rangeJoin`: the ranges that have begun, and may still contain a key. Keys and ranges arrive
 * in ascending order, so a range that ends before one key is of no use for the next.
 */

import { compareBytes } from "../../../../../base/bytes/bytes.ts";
import { sizeInWords } from "../../../../../base/wording/size.ts";
import { FinalSharedFailure } from "../../../../task/record-failure.ts";
import type { OperatorOf } from "../../../physical/operators.ts";
import { readNumber } from "../../encoding/record-decoder.ts";
import { type FlowTask, refusedAt } from "../../flow-task.ts";
import type { ShuffleGroups } from "../../shuffle/shuffle-groups.ts";

/** A decoded range counts as twice its encoded size and this. */
const RANGE_BYTES = 200;

interface OpenRange {
  /** Its upper bound as an ordered key, of which none is the beginning of another. */
  readonly high: Buffer;
  readonly record: unknown;
  readonly bytes: number;
}

export class OpenRanges {
  readonly #site: object;
  readonly #bytesMax: number;
  readonly #open: OpenRange[] = [];
  #bytes = 0;
  /** Ended ranges are dropped whenever the size has doubled. */
  #nextDropBytes = 0;

  constructor({ spec }: FlowTask, { site }: OperatorOf<"join">) {
    this.#site = site;
    this.#bytesMax = spec.memoryBytes;
  }

  clear(): void {
    this.#open.length = this.#bytes = this.#nextDropBytes = 0;
  }

  /** Reads the upper bound and the record that follow the tag of the current value. */
  add(groups: ShuffleGroups): void {
    if (this.#bytes > this.#nextDropBytes) this.around(groups);
    if (this.#bytes > this.#bytesMax) {
      const message = `The ranges of rangeJoin() that overlap do not fit in ${sizeInWords(this.#bytesMax)}. Raise --memory, or select() fewer fields of them.`;
      throw new FinalSharedFailure(refusedAt(this.#site, message));
    }
    const { value } = groups;
    const bytes = RANGE_BYTES + 2 * (value.end - value.position);
    const length = readNumber(value);
    const high = Buffer.from(value.bytes.subarray(value.position, value.position + length));
    value.position += length;
    this.#open.push({ high, record: groups.read(), bytes });
    this.#bytes += bytes;
  }

  /** The ranges that contain the key of the current record, by their lower bounds. */
  around({ source, orderStart }: ShuffleGroups): readonly OpenRange[] {
    const [open, key] = [this.#open, source.recordKeyBytes];
    let kept = 0;
    for (const range of open) {
      const { high } = range;
      const end = Math.min(orderStart + high.length, source.recordKeyEnd);
      if (compareBytes(high, 0, high.length, key, orderStart, end) >= 0) open[kept++] = range;
      else this.#bytes -= range.bytes;
    }
    if (kept < open.length) open.length = kept;
    this.#nextDropBytes = Math.min(2 * this.#bytes, this.#bytesMax);
    return open;
  }
}

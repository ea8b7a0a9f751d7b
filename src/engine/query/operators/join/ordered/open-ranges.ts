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
import { HeldRecord } from "./encoded-pairs.ts";

/** What a range takes besides its bytes. */
const RANGE_BYTES = 200;

export class OpenRanges {
  readonly #site: object;
  readonly #bytesMax: number;
  /** Each begins with its upper bound as an ordered key, of which none begins another. */
  readonly #open: HeldRecord[] = [];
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
    const range = new HeldRecord(groups, readNumber(groups.value));
    this.#open.push(range);
    this.#bytes += RANGE_BYTES + range.bytes.length;
  }

  /** The ranges that contain the key of the current record, by their lower bounds. */
  around({ source, orderStart }: ShuffleGroups): readonly HeldRecord[] {
    const [open, key] = [this.#open, source.recordKeyBytes];
    let kept = 0;
    for (const range of open) {
      const { bytes, start } = range;
      const end = Math.min(orderStart + start, source.recordKeyEnd);
      if (compareBytes(bytes, 0, start, key, orderStart, end) >= 0) open[kept++] = range;
      else this.#bytes -= RANGE_BYTES + bytes.length;
    }
    if (kept < open.length) open.length = kept;
    this.#nextDropBytes = Math.min(2 * this.#bytes, this.#bytesMax);
    return open;
  }
}

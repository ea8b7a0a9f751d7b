/** `min` and `max`, in the order of `sortBy`. */

import { type Column, type Longs, longsOf } from "../../../api/batch.ts";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { dateOfNanos, lacksLong, wordsOf } from "../../../base/longs.ts";
import type { AggregateContext, AggregateFunction, StateWriter } from "./aggregate.ts";
import { ChosenByKey, NONE } from "./chosen.ts";
export const min: AggregateFunction = extreme("least");
export const max: AggregateFunction = extreme("most");

function extreme(kernel: "least" | "most"): AggregateFunction {
  return {
    takes: "keys",
    kernel,
    keepsDecimals: true,
    resultType: (input) => input,
    accumulator: (measure, context) => new Extreme(measure, context, kernel === "least" ? -1 : 1),
  };
}

class Extreme extends ChosenByKey {
  /** By group: the two halves of its best 64-bit integer, and then 1 if it has one. */
  #longs = new Int32Array(0);
  #kind: Longs["kind"] | undefined;

  constructor(measure: MeasureNode, context: AggregateContext, sign: number) {
    super(measure, context, sign, (old, value) => {
      if (value === undefined || value === null) return false;
      const other = old === NONE ? value : old;
      // Kernels fold numbers apart from other values, so a tie must not depend on the order.
      const order =
        context.compare(value, other) ||
        Number(typeof other === "number") - Number(typeof value === "number");
      return old === NONE || (sign < 0 ? order < 0 : order >= 0);
    });
  }

  override start(group: number): void {
    super.start(group);
    if (3 * group < this.#longs.length) this.#longs[3 * group + 2] = 0;
  }

  override write(group: number, to: StateWriter): void {
    if (this.#longs[3 * group + 2] === 1) {
      ONE_WORDS[0] = this.#longs[3 * group]!;
      ONE_WORDS[1] = this.#longs[3 * group + 1]!;
      const value = this.#kind === "date" ? dateOfNanos(ONE_WORDS, 0) : ONE[0];
      if (this.values[group] === NONE) this.values[group] = value;
      else this.add(group, value);
    }
    super.write(group, to);
  }

  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    const longs = longsOf(column);
    this.#kind ??= longs?.kind;
    if (longs === undefined || longs.kind !== this.#kind) return false;
    this.#addLongs(groups, wordsOf(longs.values), rows, column.kind !== "bigint");
    return true;
  }

  #addLongs(groups: Int32Array, words: Int32Array, rows: Int32Array, mayLack: boolean): void {
    this.#longs = grown(this.#longs, 3 * this.values.length);
    const [best, sign] = [this.#longs, this.sign];
    for (let i = 0; i < rows.length; i++) {
      if (mayLack && lacksLong(words, rows[i]!)) continue;
      const low = words[2 * rows[i]!]!;
      const high = words[2 * rows[i]! + 1]!;
      const at = 3 * groups[i]!;
      const order = high - best[at + 1]! || (low >>> 0) - (best[at]! >>> 0);
      if (best[at + 2] === 1 && sign * order <= 0) continue;
      best[at] = low;
      best[at + 1] = high;
      best[at + 2] = 1;
    }
  }
}

const ONE = new BigInt64Array(1);
const ONE_WORDS = wordsOf(ONE);

/** `minBy` and `maxBy`: the value of the first row with the least or the greatest key. */

import { type Column, type TextColumn, valueAt } from "../../../api/batch.ts";
import { compareAscii, readWtf8 } from "../../../api/codec/wtf8.ts";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";

type Pair = readonly [value: unknown, key: unknown];

const PAIR_BYTES = 16;

export const minBy: AggregateFunction = extremeBy(-1);
export const maxBy: AggregateFunction = extremeBy(1);

function extremeBy(sign: -1 | 1): AggregateFunction {
  return {
    takes: "values",
    isOrderSensitive: true,
    chooses: sign,
    resultType: (input) => input,
    accumulator: (measure, context) => new ExtremeBy(measure, context, sign),
  };
}

class ExtremeBy extends Chosen {
  readonly #sign: number;
  /** By group, within `addColumn`: its best row, plus 1. */
  #best = new Int32Array(16);

  constructor(measure: MeasureNode, context: AggregateContext, sign: number) {
    super(measure, context, (old, pair) => {
      const key = (pair as Pair)[1];
      if (key === undefined || key === null) return false;
      const other = old === NONE ? key : (old as Pair)[1];
      return (sign * context.compare(key, other) > 0 && key !== other) || old === NONE;
    });
    this.#sign = sign;
  }

  /** Only the value of each group's best row is made. */
  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    const [chosen, keys] = (column.kind === "values" && column.inner?.columns) || [];
    if (keys?.kind === "text" && chosen!.kind !== "values") {
      this.#addByTexts(groups, chosen!, keys, rows);
      return true;
    }
    if (keys?.kind !== "number" && keys?.kind !== "date") return false;
    this.#best = grown(this.#best, this.values.length);
    const [best, sign, { values }] = [this.#best, this.#sign, keys];
    for (let i = 0; i < rows.length; i++) {
      const key = values[rows[i]!]!;
      const old = best[groups[i]!]! - 1;
      if (old < 0 ? !Number.isNaN(key) : sign * key > sign * values[old]!)
        best[groups[i]!] = rows[i]! + 1;
    }
    for (let i = 0; i < rows.length; i++) {
      if (best[groups[i]!] !== rows[i]! + 1) continue;
      best[groups[i]!] = 0;
      const old = this.values[groups[i]!];
      const key = old === NONE ? undefined : (old as Pair)[1];
      if (
        keys.kind === "number" &&
        typeof key === "number" &&
        sign * key > sign * values[rows[i]!]!
      )
        continue;
      this.add(groups[i]!, valueAt(column, rows[i]!));
    }
    return true;
  }

  /** A key that does not replace its group's becomes no string, and one that does needs no copy. */
  #addByTexts(groups: Int32Array, chosen: Column, keys: TextColumn, rows: Int32Array): void {
    const { bytes, places, codes } = keys;
    const [keyAt, chosenAt] = [ownValues(keys), ownValues(chosen)];
    for (let i = 0; i < rows.length; i++) {
      const [group, row] = [groups[i]!, rows[i]!];
      const at = 2 * (codes ? codes[row]! : row);
      const old = this.values[group];
      const known = old === NONE ? undefined : (old as Pair)[1];
      const order =
        typeof known === "string"
          ? this.#sign * compareAscii(bytes, places[at]!, places[at + 1]!, known)
          : Number.NaN;
      if (order <= 0 || places[at + 1]! < 0) continue;
      const pair: Pair = [chosenAt(row), keyAt(row)];
      const size =
        PAIR_BYTES + places[at + 1]! + (typeof pair[0] === "string" ? pair[0].length : 0);
      if (order > 0 || old === NONE) this.keep(group, pair, size);
      else this.add(group, pair);
    }
  }

  override finish(): unknown {
    return (super.finish() as Pair | undefined)?.[0];
  }
}

/** The `at` of a text column may give a slice, which keeps many other texts in memory. */
function ownValues(column: Column): (row: number) => unknown {
  if (column.kind !== "text") return (row) => valueAt(column, row);
  const { bytes, places, codes } = column;
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return (row) => {
    const at = 2 * (codes ? codes[row]! : row);
    const [start, length] = [places[at]!, places[at + 1]!];
    return length < 0 ? undefined : readWtf8(all, start, start + length);
  };
}

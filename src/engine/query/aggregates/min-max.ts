/** `min` and `max`, in the order of `sortBy`. */

import type { Column } from "../../../api/batch.ts";
import { compareAscii } from "../../../api/codec/wtf8.ts";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";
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

class Extreme extends Chosen {
  readonly #sign: number;

  constructor(measure: MeasureNode, context: AggregateContext, sign: number) {
    super(measure, context, (old, value) => {
      if (value === undefined || value === null) return false;
      const other = old === NONE ? value : old;
      // Kernels fold numbers apart from other values, so a tie must not depend on the order.
      const order =
        context.compare(value, other) ||
        Number(typeof other === "number") - Number(typeof value === "number");
      return old === NONE || (sign < 0 ? order < 0 : order >= 0);
    });
    this.#sign = sign;
  }

  /** Only a text that may replace its group's becomes a string. */
  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    if (column.kind !== "text") return false;
    const { bytes, places, codes } = column;
    for (let i = 0; i < rows.length; i++) {
      const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
      const old = this.values[groups[i]!];
      if (
        typeof old === "string" &&
        this.#sign * compareAscii(bytes, places[at]!, places[at + 1]!, old) <= 0
      )
        continue;
      this.add(groups[i]!, column.at(rows[i]!));
    }
    return true;
  }
}

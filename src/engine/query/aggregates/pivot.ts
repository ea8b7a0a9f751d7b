/**
 * The cells of a pivot's group, as a list with an item for each column. Only the optimizer makes
 * this measure. Its state is a `list` of pairs `[cell, value]`.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { List } from "./list.ts";

export const pivot: AggregateFunction = {
  takes: "values",
  holdsValues: true,
  resultType: (item) => ({ kind: "list", item }),
  accumulator: (measure, context) => new Cells(measure, context),
};

class Cells extends List {
  readonly #indices: ReadonlyMap<string, number>;
  /** The result of a group without cells. */
  readonly #empty: readonly unknown[];

  constructor({ site, columns = [], isNullable }: MeasureNode, context: AggregateContext) {
    super(site, context);
    this.#indices = new Map(columns.map((name, index) => [name, index]));
    this.#empty = columns.map(() => (isNullable ? undefined : 0));
  }

  override finish(): unknown[] {
    const cells = [...this.#empty];
    for (const [cell, value] of super.finish() as unknown[][]) {
      const index = value == null ? undefined : this.#indices.get(String(value));
      if (index !== undefined) cells[index] = cell;
    }
    return cells;
  }
}

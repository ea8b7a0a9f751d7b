/**
 * The cells of a pivot's group, as a list with an item for each column. Only the optimizer makes
 * this measure. Its state is a `list` of pairs `[cell, value]`.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import type { AggregateContext, AggregateFunction, StateReader } from "./aggregate.ts";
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
  #cells: unknown[] = [];

  constructor({ site, columns = [], isNullable }: MeasureNode, context: AggregateContext) {
    super(site, context);
    this.#indices = new Map(columns.map((name, index) => [name, index]));
    this.#empty = columns.map(() => (isNullable ? undefined : 0));
  }

  override start(group: number): void {
    super.start(group);
    if (group === 0) this.#cells = [...this.#empty];
  }

  override merge(from: StateReader): void {
    for (let left = from.number(); left > 0; left--) {
      const [cell, value] = from.value() as unknown[];
      const index = value == null ? undefined : this.#indices.get(String(value));
      if (index !== undefined) this.#cells[index] = cell;
    }
  }

  override finish(): unknown[] {
    return this.#cells;
  }
}

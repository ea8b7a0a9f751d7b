/** Notes the shapes of more records, and tells whether an output still has the same columns. */

import { AllShapes } from "./all-shapes.ts";
import { type Destination, isTyped } from "./destination.ts";
import { Shapes, type Summary } from "./shapes.ts";

export class ExpectedShapes extends Shapes {
  readonly #destination: Destination;
  readonly #expected: string | undefined;
  #checked: number;
  #holds: boolean;

  /** `summaries` give the expected columns. */
  constructor(destination: Destination, summaries: readonly unknown[]) {
    super(destination);
    for (const summary of summaries) this.merge(summary as Summary);
    this.#destination = destination;
    this.#expected = this.#columns();
    this.#checked = this.changes;
    this.#holds = this.#expected !== undefined;
  }

  /** Once it is false, it stays so. */
  get holds(): boolean {
    if (this.#holds && this.#checked !== this.changes) {
      this.#checked = this.changes;
      this.#holds = this.#columns() === this.#expected;
    }
    return this.#holds;
  }

  /** Undefined if the records have no schema in this format. The writer will say why. */
  #columns(): string | undefined {
    const summary = this.summary() as Summary;
    const all = new AllShapes(this.#destination, [summary]);
    try {
      const names = all.names();
      const columns = isTyped(this.#destination.format) ? all.columns(names) : names;
      return JSON.stringify([all.isFlat, columns, summary.misfits]);
    } catch {
      return undefined;
    }
  }
}

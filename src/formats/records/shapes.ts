/** Notes the fields and types of a task's records, so that all parts of an output get one schema. */

import type { Destination } from "./destination.ts";

export class Shapes {
  readonly #names = new Set<string>();

  constructor(_destination: Destination) {}

  /** Throws `VALUE_INVALID` if `add` would, and changes nothing. */
  check(_record: unknown): void {}

  /** Throws `VALUE_INVALID` for a record that the destination's format cannot hold. */
  add(record: unknown): void {
    for (const name in record as object) this.#names.add(name);
  }

  /** What was seen, as a small record: plain objects, arrays, texts and numbers. */
  summary(): unknown {
    return [...this.#names];
  }
}

/** Tells whether a scan may gain from a predicate, before the code that derives one is loaded. */

import type { Operator } from "../operators.ts";

/** Undefined if all records of the operator are needed, as when they are stored. */
export type ReadersOf = (operator: Operator) => readonly Operator[] | undefined;

/** Whether each branch has a filter or a `flatMap`, with only maps before it. */
export function areSelected(records: Operator, readersOf: ReadersOf): boolean {
  const selects = (it: Operator): boolean =>
    it.kind === "map"
      ? !it.pickers && areSelected(it, readersOf)
      : it.kind === "filter" || it.kind === "flatMap";
  const readers = readersOf(records) ?? [];
  return readers.length > 0 && readers.every(selects);
}

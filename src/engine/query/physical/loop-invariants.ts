/** Finds what the rounds of a `repeat` read, and no round changes. It is computed once. */

import type { Operator } from "./operators.ts";

/**
 * The operators that do not depend on `before`, and whose records a round reads. `results` are what
 * a round computes.
 */
export function invariantsOf(before: Operator, results: readonly Operator[]): Operator[] {
  const reached = new Set(results);
  for (const operator of reached) for (const each of inputsOf(operator)) reached.add(each);
  const changing = new Set([before]);
  const invariants = new Set<Operator>();
  for (const operator of [...reached].sort((a, b) => a.id - b.id)) {
    const inputs = inputsOf(operator);
    if (!inputs.some((each) => changing.has(each))) continue;
    changing.add(operator);
    for (const each of inputs) if (!changing.has(each)) invariants.add(each);
  }
  for (const result of results) if (!changing.has(result)) invariants.add(result);
  return [...invariants];
}

function inputsOf({ parents, needs }: Operator): Operator[] {
  return [...parents, ...needs];
}

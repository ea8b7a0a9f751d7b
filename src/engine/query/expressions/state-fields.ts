/** Proves that the `add` of a fold cannot tell its state from a copy of some of its fields. */

import type { Expression } from "./expression.ts";
import { childrenOf, has, nodesOf } from "./walk.ts";

/**
 * The fields that it reads of the state, which is the input of `add`. Undefined if it may do more
 * with the state than to read, spread or return it.
 */
export function stateFieldsOf(add: Expression): string[] | undefined {
  if (has(add, "opaque")) return undefined;
  const [nodes, names] = [nodesOf(add), [] as string[]];
  const states = new Set<Expression>(nodes.filter((e) => e.kind === "input"));
  for (const state of states) {
    for (const e of nodes.filter((it) => childrenOf(it).includes(state))) {
      if (e.kind === "field") names.push(e.name);
      else if (e.kind === "object") {
        if (e.parts.some(({ name, value }) => value === state && name !== undefined))
          return undefined;
      } else if (passesOn(e)) states.add(e);
      else return undefined;
    }
  }
  return names;
}

function passesOn(e: Expression): boolean {
  return e.kind === "sequence" || e.kind === "check" || (e.kind === "operator" && e.name === "?:");
}

/** Computes `text.split(separator)[index]` without the other parts, which V8 makes slowly. */

import type { Expression } from "../../../expressions/expression.ts";

/** The text and the separator of such a call, if the separator is a string that is not empty. */
export function splitOf(e: Expression): readonly Expression[] | undefined {
  if (e.kind !== "call" || e.name !== "split" || e.args.length !== 2) return undefined;
  const by = e.args[1]!;
  return by.kind === "constant" && typeof by.value === "string" && by.value ? e.args : undefined;
}

/** Throws where the call would, since no other data has that method. */
export function splitPart(text: unknown, separator: string, index: number): string | undefined {
  if (typeof text !== "string") throw new TypeError("Only a string can be split.");
  let start = 0;
  for (let left = index; left > 0; left--) {
    const found = text.indexOf(separator, start);
    if (found < 0) return undefined;
    start = found + separator.length;
  }
  const end = text.indexOf(separator, start);
  return text.slice(start, end < 0 ? text.length : end);
}

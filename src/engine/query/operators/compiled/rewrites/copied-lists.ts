/**
 * Leaves out what is made only to be copied: the list of `[...text.matchAll(pattern)]`, and a set
 * that is spread or measured.
 */

import { call, type Expression } from "../../../expressions/expression.ts";
import { childrenOf, field, isCallOf, transform } from "../../../expressions/walk.ts";

export function withoutCopies(root: Expression): Expression {
  return transform(root, (e, original) => {
    const [list, more] = isCallOf(e, "spread", "Array.from") ? e.args : [];
    // As written, since a copy of such a list is another one.
    if (list && !more && isCallOf(childrenOf(original)[0]!, "allMatches")) return list;
    if (list && !more) return itemsOfSet(list) ?? e;
    const items = e.kind === "field" && e.name === "size" ? itemsOfSet(e.of) : undefined;
    return items ? field(items, "length") : e;
  });
}

function itemsOfSet(e: Expression): Expression | undefined {
  return isCallOf(e, "new Set") && e.args.length === 1
    ? call("distinctItems", ...e.args)
    : undefined;
}

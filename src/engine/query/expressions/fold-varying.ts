/**
 * Computes what follows from varying constants, such as `new Date(FROM)` or `CONFIG.limit`. The
 * front end leaves that to each thread, so that plans have the same shape in all of them.
 */

import type { Expression } from "./expression.ts";
import { Builder } from "./front-end/builder.ts";
import { childrenOf, isVarying, nodesOf, transform, withChildren } from "./walk.ts";

export function foldVarying(root: Expression): Expression {
  const nodes = nodesOf(root);
  const source = nodes.find(isVarying)?.source;
  if (source === undefined) return root;
  const dependent = new Set<Expression>();
  for (const e of nodes)
    if (isVarying(e) || childrenOf(e).some((it) => dependent.has(it))) dependent.add(e);
  const build = new Builder(new Set(), true);
  const marked = (e: Expression) => (e.kind === "constant" ? { ...e, source } : e);
  const folded = transform(root, (e, original) => {
    if (!dependent.has(original) || !/^(field|call|operator|array)$/.test(e.kind)) return e;
    const made = build.make(e);
    if (made.kind === "opaque" || made === e) return e;
    const before = childrenOf(e);
    const children = childrenOf(made).map((it, at) => (it === before[at] ? it : marked(it)));
    return marked(withChildren(made, children));
  });
  return build.finish(folded);
}

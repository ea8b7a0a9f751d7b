/**
 * What a function may do outside itself. If one may change something and another may read it, they
 * must take turns record by record, so their task has no batches.
 */

import type { Expression } from "./expression.ts";
import { ANY_EFFECTS, type Effects, READS_ACTIVE, UNSEEN } from "./uses.ts";
import { childrenOf, nodesOf } from "./walk.ts";

/** `resources` names those in its scope. The other sides are frozen. */
export function effectsOf(e: Expression, resources: readonly string[] = []): Effects {
  const nodes = nodesOf(e);
  const all = nodes.flatMap((it) => (it.kind === "opaque" ? (it.effects ?? ANY_EFFECTS) : []));
  const getsResource = (it: Expression) =>
    childrenOf(it).some(({ kind }) => kind === "scope") &&
    (it.kind !== "field" || resources.includes(it.name));
  if (resources.length > 0 && (e.kind === "scope" || nodes.some(getsResource)))
    all.push(READS_ACTIVE);
  return {
    isPure: all.every((it) => it.isPure),
    changes: all.some((it) => it.changes),
    reads: all.some((it) => it.reads),
  };
}

/** Whether it may do more outside itself than to print and to read. */
export function mayChangeData(e: Expression): boolean {
  return nodesOf(e).some(
    (it) => it.kind === "opaque" && it.effects !== UNSEEN && (it.effects ?? ANY_EFFECTS).changes,
  );
}

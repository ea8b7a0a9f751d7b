/**
 * Makes one record of those that a `flatMap` spells out in several places, so that all have the
 * same columns. Where they differ, it has a call that `ResultWriter` resolves for each place.
 */

import { call, type Expression, type ExpressionOf } from "../../expressions/expression.ts";
import type { Inference } from "../../expressions/typing.ts";
import { union } from "../../expressions/value-type.ts";
import { childrenOf, isSame, withChildren } from "../../expressions/walk.ts";

export function isBySite(e: Expression): e is ExpressionOf<"call"> & { name: "bySite" } {
  return e.kind === "call" && e.name === "bySite";
}

/** It adds the new nodes to `inference`. Literals with the same fields are merged field by field. */
export function merged(all: readonly Expression[], inference: Inference): Expression {
  const first = all[0]!;
  if (all.every((it) => isSame(it, first))) return first;
  const names = fieldNamesOf(first);
  const isLiteral = names !== undefined && all.every((it) => fieldNamesOf(it) === names);
  const partAt = (_: unknown, at: number) =>
    merged(
      all.map((it) => childrenOf(it)[at]!),
      inference,
    );
  const e = isLiteral ? withChildren(first, childrenOf(first).map(partAt)) : call("bySite", ...all);
  inference.types.set(e, all.map((it) => inference.types.get(it)!).reduce(union));
  if (all.some((it) => inference.failing.has(it))) inference.failing.add(e);
  return e;
}

function fieldNamesOf(e: Expression): string | number | undefined {
  if (e.kind === "array") return e.args.length;
  return e.kind === "object"
    ? JSON.stringify(e.parts.map((it) => [it.name, it.except]))
    : undefined;
}

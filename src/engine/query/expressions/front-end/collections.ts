/** The items of a small object, `Map` or `Set` that is a constant, so that loops over them unroll. */

import type { Node } from "@babel/types";
import { constant, type Expression, isObject, type Property } from "../expression.ts";
import { isMissing } from "../walk.ts";
import { type Machine, UNROLLED_MAX, type Value } from "./machine.ts";

/** A loop over more pairs is not unrolled, since the function might get too large to compile. */
const PAIRS_MAX = 16;

/** Undefined unless all threads have the same value, of exactly this class. */
function constantOf(
  machine: Machine,
  of: Value,
  type: "Object" | "Map" | "Set",
): object | undefined {
  if ((of.kind !== "captured" && of.kind !== "constant") || of.source) return undefined;
  const { value } = of;
  if (!isObject(value) || Object.getPrototypeOf(value) !== globalThis[type].prototype)
    return undefined;
  return machine.settle(of).kind === "constant" ? value : undefined;
}

/** A literal with the properties of a plain object. */
export function literalOf(machine: Machine, of: Expression): Expression | undefined {
  const entries = Object.entries(constantOf(machine, of, "Object") ?? {});
  if (entries.length === 0 || entries.length > PAIRS_MAX) return undefined;
  if (entries.some(([name]) => name === "__proto__")) return undefined;
  const parts = entries.map(([name, value]) => ({ name, value: constant(value) }));
  return machine.build.make({ kind: "object", parts });
}

/** For `...value` in an object. A constant that comes first holds defaults, and gets its names. */
export function spreadOf(machine: Machine, value: Expression, isFirst: boolean): Property[] {
  return isMissing(value) ? [] : [{ value: (isFirst && literalOf(machine, value)) || value }];
}

/** The items of `keys()`, `values()` or `entries()` of a `Map` or a `Set`, or of its iterator. */
export function yielded(
  machine: Machine,
  of: Value,
  maker: Node,
  method?: string,
): Expression[] | undefined {
  const map = constantOf(machine, of, "Map") as Map<unknown, unknown> | undefined;
  const all = map ?? (constantOf(machine, of, "Set") as Set<unknown> | undefined);
  const name = method ?? (map ? "entries" : "values");
  if (!all || all.size > (name === "entries" ? PAIRS_MAX : UNROLLED_MAX)) return undefined;
  return Array.from(all.entries(), ([key, value]) =>
    name === "entries"
      ? machine.build.make({ kind: "array", args: [constant(key), constant(value)] }, maker)
      : constant(name === "keys" ? key : value),
  );
}

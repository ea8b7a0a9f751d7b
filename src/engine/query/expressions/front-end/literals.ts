/** Evaluates the spreads in a list, and `Object.entries` and its kin for literals. */

import type { Node } from "@babel/types";
import { constant, type Expression, type Property } from "../expression.ts";
import { childrenOf, has } from "../walk.ts";
import { nameIn } from "./bindings.ts";
import type { Builder } from "./builder.ts";
import { joined } from "./list-drafts.ts";

export const SPREADS = "spreads a list";

/** Each segment is a literal, or a call of `spread`. */
export function listOfSegments(
  build: Builder,
  segments: readonly Expression[],
  maker: Node,
): Expression {
  if (
    segments.every(
      (it) => it.kind === "array" || (it.kind === "call" && !has(it, "opaque", "scope")),
    )
  )
    return build.make(joined(segments), maker);
  const values = segments.flatMap((it) =>
    it.kind === "array" ? it.args : build.opaque(SPREADS, childrenOf(it)),
  );
  return build.owned(build.opaque(SPREADS, values));
}

/** Undefined for any other function or argument. */
export function ofLiteral(
  build: Builder,
  name: string,
  of: Expression,
  maker: Node,
): Expression | undefined {
  const list = (args: Expression[]) => build.make({ kind: "array", args }, maker);
  if (name === "Object.fromEntries" && of.kind === "array") {
    const parts = of.args.flatMap(propertyOf);
    if (parts.length < of.args.length) return undefined;
    build.step(of);
    return build.make({ kind: "object", parts }, maker);
  }
  if (!/^Object\.(keys|values|entries)$/.test(name) || of.kind !== "object") return undefined;
  if (of.parts.some((it) => it.name === undefined)) return undefined;
  build.step(of);
  // An object has its own order of names, and each only once.
  const entries = Object.entries(Object.fromEntries(of.parts.map((it) => [it.name!, it.value])));
  return list(
    entries.map(([key, value]) =>
      name === "Object.values"
        ? value
        : name === "Object.keys"
          ? constant(key)
          : list([constant(key), value]),
    ),
  );
}

function propertyOf(entry: Expression): Property[] {
  const [key, value] = entry.kind === "array" ? entry.args : [];
  const name = key && nameIn(key);
  return name === undefined || name === "__proto__" || !value ? [] : [{ name, value }];
}

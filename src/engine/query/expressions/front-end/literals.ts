/** Evaluates the spreads in a list, and `Object.entries` and its kin for literals. */

import type { Node, ObjectExpression } from "@babel/types";
import {
  constant,
  type Expression,
  operator,
  type Property,
  resultOf,
  sequence,
  stepsOf,
} from "../expression.ts";
import { childrenOf, field, isCallOf, pathOf } from "../walk.ts";
import { nameIn } from "./bindings.ts";
import type { Builder } from "./builder.ts";
import { joined } from "./list-drafts.ts";
import { type FieldsAt, isOwnList, type Machine } from "./machine.ts";

export const SPREADS = "spreads a list";

/** Each segment is a literal, a call of `spread`, or the list of a generator. */
export function listOfSegments(
  machine: Machine,
  segments: readonly Expression[],
  maker: Node,
): Expression {
  const { build } = machine;
  if (segments.every((it) => it.kind === "array" || isOwnList(machine, it)))
    return build.make(joined(segments), maker);
  const values = segments.flatMap((it) =>
    it.kind === "array" ? it.args : build.opaque(SPREADS, childrenOf(it)),
  );
  return build.owned(build.opaque(SPREADS, values));
}

/** The fields of a part of the record, or of a literal that spreads such, without any spread. */
export function speltParts(e: Expression, fieldsAt: FieldsAt): readonly Property[] | undefined {
  const path = pathOf(e);
  if (path) return fieldsAt(path)?.map((name) => ({ name, value: field(e, name) }));
  if (e.kind !== "object") return undefined;
  if (e.parts.every(({ name }) => name !== undefined)) return e.parts;
  const all = e.parts.map((part) => {
    if (part.name !== undefined) return [part];
    return speltParts(part.value, fieldsAt)?.filter(({ name }) => !part.except?.includes(name!));
  });
  return all.every((it) => it !== undefined) ? all.flat() : undefined;
}

/** Undefined for any other function or argument. */
export function ofLiteral(
  build: Builder,
  name: string,
  of: Expression,
  maker: Node,
): Expression | undefined {
  const list = (args: Expression[]) => build.make({ kind: "array", args }, maker);
  const parts = name === "Object.fromEntries" && propertiesOf(of);
  if (parts) {
    if (of.kind === "array") build.step(of);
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

/** For a list of entries. One that a test keeps becomes `...(test ? { name: value } : {})`. */
function propertiesOf(list: Expression): Property[] | undefined {
  const literalOf = (it: Expression): Expression | undefined => {
    const parts = propertiesOf(resultOf(it));
    return parts && sequence(stepsOf(it), { kind: "object", parts });
  };
  if (list.kind === "array") {
    const parts = list.args.flatMap(propertyOf);
    return parts.length < list.args.length ? undefined : parts;
  }
  if (list.kind === "operator" && list.name === "?:") {
    const [yes, no] = list.args.slice(1).map(literalOf);
    return yes && no && [{ value: operator("?:", list.args[0]!, yes, no) }];
  }
  const all = isCallOf(list, "concat") ? childrenOf(list).map(propertiesOf) : [undefined];
  return all.every((it) => it !== undefined) ? all.flat() : undefined;
}

function propertyOf(entry: Expression): Property[] {
  const [key, value, more] = entry.kind === "array" ? entry.args : [];
  if (more) return [];
  const name = key && nameIn(key);
  return name === undefined || name === "__proto__" || !value ? [] : [{ name, value }];
}

/** After a leading spread, V8 gives a repeated name its last place, and the standard its first. */
export function repeatsNameAfterSpread({ properties }: ObjectExpression): boolean {
  const names = properties.flatMap((it) =>
    it.type === "SpreadElement" || it.computed
      ? []
      : String("name" in it.key ? it.key.name : "value" in it.key && it.key.value),
  );
  return properties[0]?.type === "SpreadElement" && new Set(names).size < names.length;
}

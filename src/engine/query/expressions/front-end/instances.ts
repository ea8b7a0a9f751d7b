/**
 * An instance of one of the program's classes, which a function makes and only reads. Its fields
 * are values, and its methods are inlined. Any other use makes it opaque in the next pass.
 */

import type { Node } from "@babel/types";
import { type Expression, MAKES_INSTANCE, UNDEFINED } from "../expression.ts";
import { ANY_EFFECTS } from "../uses.ts";
import { captured } from "./bindings.ts";
import { instanceMembersOf, prototypesOf } from "./captured.ts";
import type { Frame, Instance, Machine, Selection, Value } from "./machine.ts";

export function instanceOf(
  machine: Machine,
  of: Value,
  args: readonly Value[],
  maker: Node,
): Value {
  const { build } = machine;
  if (of.kind === "captured" && instanceMembersOf(of) && !build.escapes(maker)) {
    const instance: Instance = { kind: "instance", of, fields: new Map(), maker };
    if (machine.construct(instance, args)) return instance;
  }
  return build.opaque(
    MAKES_INSTANCE,
    [of, ...args].map((it) => machine.settle(it)),
    ANY_EFFECTS,
  );
}

export function escaped({ build }: Machine, { maker }: Instance | Selection): Expression {
  build.letEscape(maker);
  return build.opaque(MAKES_INSTANCE, [], ANY_EFFECTS);
}

export function memberOfInstance(machine: Machine, instance: Instance, name: string): Value {
  const { of, fields, maker } = instance;
  const members = instanceMembersOf(of)!;
  if (fields.has(name)) return fields.get(name)!;
  if (name in Object.prototype) return escaped(machine, instance);
  const { get, value } = members[name] ?? {};
  const f = get ?? value;
  if (f === undefined) return UNDEFINED;
  const code = captured(`${of.name}.${name}`, f, []);
  return get ? machine.invoke(code, [], maker, instance) : code;
}

/** For `super.name` in a method of a captured instance: the method that it means. */
export function inheritedBy({ self, f }: Frame, callee: Node): Value | undefined {
  if (callee.type !== "MemberExpression" || callee.object.type !== "Super") return undefined;
  if (self?.kind !== "captured" || callee.computed || !("name" in callee.property))
    return undefined;
  const { name } = callee.property;
  const all = prototypesOf(self.value).map((it) => Object.getOwnPropertyDescriptors<object>(it));
  const home = all.findIndex((it) => Object.values(it).some(({ value }) => value === f));
  const found = all.find((it, at) => home >= 0 && at > home && Object.hasOwn(it, name))?.[name];
  return typeof found?.value === "function"
    ? captured(`super.${name}`, found.value, [])
    : undefined;
}

/** Evaluates `structuredClone` and `Object.freeze`. Only speculative expressions have them. */

import type { Node } from "@babel/types";
import { call, constant, type Expression, operator } from "../expression.ts";
import { pathOf } from "../walk.ts";
import { BAILOUT, type Machine } from "./machine.ts";

/** Undefined for any other call. */
export function copyBy(
  machine: Machine,
  name: string,
  [of, more]: readonly Expression[],
  maker: Node,
): Expression | undefined {
  if (!machine.isSpeculative || !of || more || maker.type !== "CallExpression") return undefined;
  if (name === "structuredClone") return cloned(machine, of, maker);
  const [given] = maker.arguments;
  const isNew =
    /^(Object|Array)Expression$/.test(given!.type) && machine.build.isMadeBy(of, given!);
  if (name !== "Object.freeze" || !isNew) return undefined;
  // The function itself cannot change it, since it is no draft.
  machine.build.step(call("requireUnchanged"));
  return of;
}

/** For a part of the record whose names are known. It bails out for a list, and for a decimal. */
function cloned(machine: Machine, of: Expression, maker: Node): Expression | undefined {
  const { build } = machine;
  const spelt = pathOf(of) && machine.spelt(of);
  if (spelt?.kind !== "object" || spelt.parts.some(({ name }) => name === "__proto__"))
    return undefined;
  const parts = spelt.parts.map(({ name, value }) => {
    const isObject = operator("===", operator("typeof", value), constant("object"));
    const date = operator("?:", call("isDate", value), call("new Date", value), BAILOUT);
    const present = operator("&&", isObject, operator("!==", value, constant(null)));
    return {
      name: name!,
      value: cloned(machine, value, maker) ?? operator("?:", present, date, value),
    };
  });
  return build.make({ kind: "object", parts }, maker);
}

/**
 * A column makes a new object each time it is asked. So a date or a list that is read from its own
 * column is not the one within a record that is made whole, which a comparison could show.
 */

import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import { isFlat } from "../../../expressions/front-end/captured.ts";
import { type Inference, infer } from "../../../expressions/typing.ts";
import {
  ANY,
  DATA,
  elementOf,
  formOf,
  isPrimitive,
  type ValueType,
} from "../../../expressions/value-type.ts";
import { childrenOf, nodesOf } from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";

const SEARCHES =
  /^(includes|(lastI|i)ndexOf|has|get|matching|distinctItems|Object\.is|new (Set|Map))$/;

/** Whether this method of `of` looks among primitives, as those of a side that is a map do. */
function searchesPrimitives(method: string, of: Expression | undefined): boolean {
  if (of?.kind === "constant") return method !== "Object.is" && isFlat(of.value);
  return of?.kind === "field" && of.of.kind === "scope" && /^(get|has)$/.test(method);
}

/** Whether it may ask if two objects are the same one. */
export function comparesObjects(e: Expression, { types }: Inference): boolean {
  const isObject = (it: Expression) => !isPrimitive(types.get(it) ?? ANY);
  const holdsPrimitives = ({ name, args: [list] }: ExpressionOf<"call">) => {
    const type = /^(new Set|distinctItems)$/.test(name) && list && types.get(list);
    return type && formOf(type) === "array" && isPrimitive(elementOf(type));
  };
  const compares = (it: Expression) =>
    (it.kind === "operator" && /^[=!]==?$/.test(it.name)) ||
    (it.kind === "call" &&
      SEARCHES.test(it.name) &&
      !searchesPrimitives(it.name, it.args[0]) &&
      !holdsPrimitives(it));
  return nodesOf(e).some(
    (it) => it.kind === "opaque" || (compares(it) && childrenOf(it).slice(0, 2).every(isObject)),
  );
}

const verdictsForData = new WeakMap<Expression, boolean>();

/** The same for records of this type. */
export function mayCompareObjects(e: Expression, record: ValueType = DATA): boolean {
  if (record !== DATA) return comparesObjects(e, infer(e, record, DATA));
  if (!verdictsForData.has(e)) verdictsForData.set(e, comparesObjects(e, infer(e, DATA, DATA)));
  return verdictsForData.get(e)!;
}

/** The slots whose objects must be taken from their record. Mostly there are none. */
export function partsOfWholes(e: Expression, input: Slot, inference: Inference): Set<Slot> {
  if (!comparesObjects(e, inference)) return new Set();
  const wholes = nodesOf(e).flatMap((it) => {
    if (it.kind === "field" || it.kind === "check") return [];
    return it.kind === "sequence" ? it.args.slice(-1) : childrenOf(it);
  });
  const parts = new Set(wholes.flatMap((it) => [...(slotOf(input, it)?.fields.values() ?? [])]));
  for (const { fields } of parts) for (const part of fields.values()) parts.add(part);
  return parts;
}

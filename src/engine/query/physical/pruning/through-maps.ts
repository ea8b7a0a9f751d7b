/**
 * Restates what later operators keep in terms of the records that a `map` or a `flatMap` gets.
 *
 * What always holds: the condition still evaluates each part of the function that may fail or have
 * an effect before the record is dropped, so no such record is skipped.
 */

import {
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../expressions/expression.ts";
import { isMovable } from "../../expressions/tree.ts";
import { mayFail } from "../../expressions/typing.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { childrenOf, field, isConditional, transform } from "../../expressions/walk.ts";

export const TRUE: Expression = constant(true);
const FALSE = constant(false);

/** `condition` is one on the results of `map`. `record` is the type of what that gets. */
export function beforeMap(condition: Expression, map: Expression, record: ValueType): Expression {
  const result = resultOf(map);
  const restated = transform(condition, (e, original) => {
    if (original.kind === "input") return result;
    const isOfResult = original.kind === "field" && original.of.kind === "input";
    return (isOfResult && fieldIn(result, original.name, record)) || e;
  });
  const parts = result.kind === "object" ? childrenOf(result) : [result];
  const matters = (e: Expression) => !isMovable(e, record) || mayFail(e, record);
  return sequence([...stepsOf(map), ...parts].filter(matters), restated);
}

/** Undefined unless it is certain which part of a literal has the field. */
function fieldIn(e: Expression, name: string, record: ValueType): Expression | undefined {
  // A spread copies no inherited field, such as the length of a list.
  if (e.kind === "input")
    return record.kind === "object" && !(name in Object.prototype) ? field(e, name) : undefined;
  if (e.kind !== "object") return undefined;
  const [last, earlier] = e.parts
    .filter((it) => (it.name === undefined ? !it.except?.includes(name) : it.name === name))
    .reverse();
  if (last?.name !== undefined) return last.value;
  return last && !earlier ? fieldIn(last.value, name, record) : undefined;
}

/** Is false if a function with this result surely gives an empty list. */
export function mayGiveItems(e: Expression): Expression {
  if (e.kind === "array" && e.args.length === 0) return FALSE;
  if (e.kind === "sequence") {
    const own = mayGiveItems(resultOf(e));
    return own === TRUE ? TRUE : sequence(stepsOf(e), own);
  }
  if (!isConditional(e)) return TRUE;
  const sides = e.args.slice(1).map(mayGiveItems);
  return sides.every((it) => it === TRUE) ? TRUE : operator("?:", e.args[0]!, ...sides);
}

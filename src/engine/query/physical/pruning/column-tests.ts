/** Finds the conjuncts of a scan's predicate that a reader can test on one column alone. */

import type { ColumnTest } from "../../../../api/scan.ts";
import { functionOf, orTrue } from "../../expressions/compile.ts";
import { type Expression, INPUT, operator } from "../../expressions/expression.ts";
import { isMovable, simplify } from "../../expressions/tree.ts";
import { mayFail } from "../../expressions/typing.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { nodesOf, pathsOf, transform } from "../../expressions/walk.ts";
import { KeySet } from "./judge.ts";

/** A row that fails a test reaches no error and no effect before the predicate drops it. */
export function columnTests(predicate: Expression, record: ValueType): ColumnTest[] {
  const conditions = new Map<string, Expression>();
  const ofKeys: ColumnTest[] = [];
  const parts = conjunctsOf(predicate).flatMap((it) =>
    keysIn(it) ? it : conjunctsOf(simplify(it, record)),
  );
  /** Only the test of this field knows whether an earlier conjunct throws. */
  let failing: string | undefined;
  for (const part of parts) {
    const fields = [...new Set(pathsOf(part).map(([name]) => name))];
    const [field, keys] = [fields.length === 1 ? fields[0] : undefined, keysIn(part)];
    if (failing !== undefined && (field !== failing || keys)) break;
    if (keys !== undefined) {
      if (part.kind !== "call") break;
      if (keys.bitmap) ofKeys.push({ field: field!, bitmap: keys.bitmap });
      continue;
    }
    const isRisky = mayFail(part, record);
    if (!isMovable(part) || (isRisky && field === undefined)) break;
    if (isRisky) failing = field;
    if (field === undefined) continue;
    conditions.set(
      field,
      conditions.has(field) ? operator("&&", conditions.get(field)!, part) : part,
    );
  }
  const ofValues = Array.from(conditions, ([field, condition]): ColumnTest => {
    const f = functionOf(
      orTrue(
        transform(condition, (e, original) =>
          original.kind === "field" && original.of.kind === "input" ? INPUT : e,
        ),
      ),
    );
    return { field, passes: (value) => Boolean(f(value, {})) };
  });
  return [...ofValues, ...ofKeys];
}

function conjunctsOf(e: Expression): Expression[] {
  return e.kind === "operator" && e.name === "&&" ? e.args.flatMap(conjunctsOf) : [e];
}

function keysIn(e: Expression): KeySet | undefined {
  return nodesOf(e)
    .map((it) => it.kind === "constant" && it.value)
    .find((it) => it instanceof KeySet);
}

/** Turns an expression back into a function of one record, for the operators that rules add. */

import type { UserFunction } from "../../../api/dataset/nodes.ts";
import { compiled } from "../../../base/compiled.ts";
import { CodeWriter } from "./code-writer.ts";
import type { Expression } from "./expression.ts";
import { interpret } from "./interpret.ts";

const expressions = new WeakMap<object, Expression>();

/** `e` has no opaque part. The function captures its constants, so `--cache` keys cover them. */
export function functionOf(e: Expression): UserFunction {
  const writer = new CodeWriter();
  const result = writer.value(e);
  const make = compiled<(...constants: unknown[]) => UserFunction>(
    writer.constants.map((_, index) => `k${index}`),
    `return (record, scope) => {${writer.statements}\nreturn ${result}; };`,
  );
  const f: UserFunction =
    make?.(...writer.constants) ?? ((record, scope) => interpret(e, record, scope));
  expressions.set(f, e);
  return f;
}

/** The expression of a function that `functionOf` has made. */
export function generatedFrom(f: object): Expression | undefined {
  return expressions.get(f);
}

/** For a predicate that moves to rows which it would not have seen. */
export function orTrue(e: Expression): Expression {
  return e.kind === "orTrue" ? e : { kind: "orTrue", args: [e] };
}

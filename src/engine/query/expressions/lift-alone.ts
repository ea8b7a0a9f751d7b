/** Lifts the `map` of a job, for the fields that it reads. This file loads the parser. */

import type { Expression } from "./expression.ts";
import { evaluateFunction } from "./front-end/passes.ts";
import { FunctionParser } from "./syntax/parse-functions.ts";

/** `args` stand for its first arguments. All that it has captured is opaque. */
export function liftAlone(f: object, args: readonly Expression[]): Expression {
  const parsed = new FunctionParser("").parse(Function.prototype.toString.call(f)) ?? undefined;
  return evaluateFunction(f, args, { parsed: () => parsed, lookUp: () => undefined });
}

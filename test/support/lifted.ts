/** Evaluates a module's text, and lifts functions of it. */

import type { UserFunction } from "../../src/api/dataset/nodes.ts";
import { type LiftContext, liftAll } from "../../src/engine/query/expressions/lift.ts";
import { Decimal } from "../../src/types/decimal.ts";

/** `sources` are expressions that give functions. They stand after `module`. */
export async function lifted(module: string, ...sources: string[]) {
  const body = `${module}\n// job.js\nvar functions = [${sources.join(",\n")}];`;
  const load = new Function("withParams", "Decimal", `"use strict"; ${body} return functions;`);
  const functions: UserFunction[] = load(
    (params: object, build: UserFunction) => build(params),
    Decimal,
  );
  const code = `import { Decimal, withParams } from "sheaf-runtime:index";\n${body}`;
  const context: LiftContext = { remember: (_, compute) => compute(), bundle: { code, hash: "" } };
  const all = await liftAll(functions, context);
  const expressions = functions.map((f) => all.get(f)!);
  return { functions, expressions, context, e: expressions[0]! };
}

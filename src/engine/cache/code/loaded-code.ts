/**
 * The part of a bundle that may have made the values of its module. A function that the module only
 * hands to a step has not: it runs in the tasks of that step, whose reach has its text.
 */

import type { Node } from "@babel/types";
import { ownCodeOf } from "../../query/expressions/syntax/function-code.ts";
import { Variables } from "../../query/expressions/syntax/variables.ts";

const DATASET_METHOD = /\.(map|flatMap|filter|mapAsync|mapBatches|groupBy|sortBy|distinct)$/;
const DEFINE_JOB = /\bdefineJob\d*$/;

/** `functions` are those of all steps. One stays in the code if that may use it in another way. */
export function loadedCode(code: string, functions: readonly unknown[]): string {
  const module = ownCodeOf(code);
  if (module === undefined) return code;
  const { parents, text } = module;
  const { named } = new Variables(module);
  const textOf = ({ start, end }: Node): string => text.slice(start!, end!);
  const isArgument = (node: Node, callee: RegExp): boolean => {
    const call = parents.get(node)!;
    return call.type === "CallExpression" && callee.test(textOf(call.callee));
  };
  const isHandedOver = (node: Node): boolean => {
    const field = node.type === "ObjectMethod" ? node : parents.get(node)!;
    if (!/^Object(Method|Property)$/.test(field.type)) return isArgument(node, DATASET_METHOD);
    return isArgument(parents.get(field)!, DEFINE_JOB);
  };
  const usesOf = (f: Node): readonly Node[] => {
    const owner = f.type === "FunctionDeclaration" ? f : parents.get(f)!;
    if (owner.type !== "FunctionDeclaration" && owner.type !== "VariableDeclarator") return [f];
    return named.get(owner.id!)?.mentions ?? [];
  };
  const sources = new Set(
    functions.flatMap((f) => (typeof f === "function" ? Function.prototype.toString.call(f) : [])),
  );
  let rest = code;
  for (const node of parents.keys()) {
    const source = "params" in node ? textOf(node) : "";
    if (!sources.has(source) || code.indexOf(source) !== code.lastIndexOf(source)) continue;
    const uses = usesOf(node);
    if (uses.length === 1 && isHandedOver(uses[0]!))
      rest = rest.replace(source, node.type === "ObjectMethod" ? "_() {}" : "0");
  }
  return rest;
}

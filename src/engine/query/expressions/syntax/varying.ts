/**
 * Finds the constants that come from the environment, the clock or chance. They may differ between
 * threads, so a branch on one is not folded: all threads then agree on the plan and its columns.
 */

import type { Node } from "@babel/types";
import { memberName, treeOf } from "./function-code.ts";
import type { Variable, Variables } from "./variables.ts";

const OF_MACHINE = /^(node:)?(os|process|worker_threads|crypto)$/;

export function mayVary(variable: Variable, variables: Variables): boolean {
  const { parents, named } = variables;
  const reached = new Set([variable]);
  for (const { id, writes } of reached) {
    for (const source of [id, ...writes].flatMap((it) => sourcesOf(it, variables))) {
      if (source.type === "ImportDeclaration" && OF_MACHINE.test(source.source.value)) return true;
      for (const each of treeOf(source).variables) {
        const other = named.get(each);
        if (other) reached.add(other);
        else if (isVolatile(each.name, each, parents.get(each)!)) return true;
      }
    }
  }
  return false;
}

function isVolatile(name: string, node: Node, parent: Node): boolean {
  if (name === "Date" && "arguments" in parent) return parent.arguments.length === 0;
  return /^((process|performance|crypto|Bun|Deno)\.|Date\.now|Math\.random)/.test(
    `${name}.${memberName(parent, node)}`,
  );
}

/** The code that gives a variable its value here. For a parameter, these are the calls. */
function sourcesOf(id: Node, { parents, named }: Variables): Node[] {
  let node = id;
  while (!/Declarat|Function|Method|Statement$/.test(node.type)) node = parents.get(node)!;
  // An assignment also depends on the tests around it.
  while (/Statement$/.test(node.type) && /Statement$|^SwitchCase$/.test(parents.get(node)!.type))
    node = parents.get(node)!;
  if (!("params" in node) || ("id" in node && node.id === id)) return [node];
  const owner = node.type === "FunctionDeclaration" ? node : parents.get(node)!;
  const mentions = ("id" in owner && owner.id && named.get(owner.id)?.mentions) || [];
  return mentions.map((it) => parents.get(it)!);
}

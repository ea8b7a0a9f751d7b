/**
 * Computes once an aggregate or a join that a program spells twice, as when it calls a function
 * that builds one. Common subexpressions within a function are left to its compiler.
 */

import { isSame } from "../expressions/tree.ts";
import { inputsOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule } from "./rule.ts";

export const subplanReuse: Rule = {
  name: "subplan reuse",
  isTopDown: true,
  rewrite(node, { nodes, properties }) {
    // Two readers of one result get the same objects.
    const isSafe = () =>
      nodes.every((it) => inputsOf(it).every((_, port) => properties.isReadOnly(it, port)));
    if (!/^(aggregate|join|distinct)$/.test(node.kind)) return undefined;
    const first = nodes.find((other) => isEquivalent(other, node, properties));
    return first !== node && isSafe() ? first : undefined;
  },
};

function isEquivalent(one: PlanNode, other: PlanNode, properties: Properties): boolean {
  if (one === other) return true;
  if (one.kind !== other.kind) return false;
  const [inputs, others] = [inputsOf(one), inputsOf(other)];
  if (inputs.length === 0) return one.site === other.site;
  if (one.kind === "repeat" || inputs.length !== others.length) return false;
  if (properties.widening.has(one.site) !== properties.widening.has(other.site)) return false;
  if (settingsOf(one) !== settingsOf(other)) return false;
  return inputs.every((input, port) => {
    if (!isEquivalent(input, others[port]!, properties)) return false;
    const theirs = properties.evaluatedBy(other, port);
    const areSame = properties.evaluatedBy(one, port).every((it, at) => isSame(it, theirs[at]!));
    return areSame && properties.isTransparent(one, port);
  });
}

/** All that defines a node but its inputs and the code of its functions. */
function settingsOf(node: PlanNode): string {
  const inputs: readonly unknown[] = inputsOf(node);
  return JSON.stringify(node, (name, value: unknown) => {
    if (name === "site" || inputs.includes(value)) return undefined;
    return typeof value === "function" || typeof value === "bigint" ? [typeof value] : value;
  });
}

/**
 * Finds variables that carry state from one record to the next, such as `n` in `rank: ++n`. Each
 * slot has its own, so the result depends on the slots. This serves a warning and decides nothing.
 * It leaves out what is usually harmless: caches, lazy values, scratch space, and progress
 * messages.
 */

import type { Identifier, Node } from "@babel/types";
import { isCall, isWritten, ownCodeOf, treeOf } from "./function-code.ts";
import { isWithin, Variables } from "./variables.ts";

export interface ChangingVariable {
  readonly name: string;
  /** Where it is changed in the bundle's code. */
  readonly offset: number;
  readonly isCollection: boolean;
}

/** A mention of a variable with the fields after it, as in `totals.rows` or `seen.add`. */
interface Access {
  readonly id: Identifier;
  readonly node: Node;
  readonly parent: Node;
  /** The function of the job that it is in. */
  readonly root: Node;
  /** The names of the fields, with `[]` for a computed one. */
  readonly path: string;
}

const ADDS = /\.(add|set|push|unshift)$/;
const ASKS = /\.(has|size|length|includes|indexOf|some|at)$/;
const ONLY_PRINTS = /^(if \(.*\)\s*\{?\s*)?(console|process\.std\w+)\.\w+\(.*\);\s*\}?$/;

/** `sources` are those of the functions that get records. */
export function changingVariables(
  sources: readonly string[],
  bundleCode: string,
): ChangingVariable[] {
  const module = ownCodeOf(bundleCode);
  if (module === undefined) return [];
  const textOf = ({ start, end }: Node): string => module.text.slice(start!, end!);
  const variables = new Variables(module);
  const roots = new Set(
    [...module.parents.keys()].filter((it) => "params" in it && sources.includes(textOf(it))),
  );
  const statementOf = (node: Node): Node =>
    /Statement$|Declaration$/.test(node.type) ? node : statementOf(module.parents.get(node)!);
  return [...accessesFrom(roots, variables)].flatMap((all) => {
    const accesses = all.filter(({ node }) => !ONLY_PRINTS.test(textOf(statementOf(node))));
    const change = accesses.find((each) => carriesState(each, accesses, variables));
    if (change === undefined) return [];
    const { id, root, path } = change;
    const offset = bundleCode.indexOf(textOf(root)) + id.start! - root.start!;
    return { name: id.name, offset, isCollection: /\.(add|set|push|unshift)$|\]$/.test(path) };
  });
}

/** For each variable outside the functions and their helpers, its accesses inside them. */
function accessesFrom(roots: Set<Node>, variables: Variables): Iterable<Access[]> {
  const { parents, named } = variables;
  const byVariable = new Map<object, Access[]>();
  for (const root of roots) {
    for (const id of treeOf(root).variables.toSorted((a, b) => a.start! - b.start!)) {
      const variable = named.get(id);
      if (variable === undefined || isWithin(variable.scope, root)) continue;
      const value = variables.fixedValueOf(id);
      if (value !== undefined && "params" in value) roots.add(value);
      let [node, parent, path] = [id as Node, parents.get(id)!, ""];
      while ("object" in parent && "computed" in parent && parent.object === node) {
        path += parent.computed ? "[]" : `.${(parent.property as Identifier).name}`;
        [node, parent] = [parent, parents.get(parent)!];
      }
      byVariable.set(variable, [
        ...(byVariable.get(variable) ?? []),
        { id, node, parent, root, path },
      ]);
    }
  }
  return byVariable.values();
}

function carriesState(access: Access, all: readonly Access[], variables: Variables): boolean {
  const { parents } = variables;
  const { node, parent, path, root } = access;
  const isStatement = parents.get(parent)!.type === "ExpressionStatement";
  if (isCall(parent) && parent.callee === node) {
    if (!ADDS.test(path) || all.some((it) => it.path.endsWith(".clear"))) return false;
    const value = parent.arguments[1];
    if (value !== undefined && dependsOn(value, all, variables)) return true;
    const asks = all.filter((it) => ASKS.test(it.path));
    const isEmptied = asks.some((it) => isWritten(it.node, parents));
    return asks.length > 0 && !isEmptied && !all.some((it) => it.path.endsWith(".get"));
  }
  if (!isWritten(node, parents)) return false;
  const same = all.filter((it) => it.path === path);
  const isRead = !isStatement || same.some((it) => !isWritten(it.node, parents));
  if (!isRead || isReset(same[0]!, all, variables) || all.some((it) => it.path.endsWith(".fill")))
    return false;
  if (parent.type !== "AssignmentExpression" || !/^(\?\?|\|\|)?=$/.test(parent.operator))
    return true;
  const { right } = parent;
  if (dependsOn(right, all, variables) || right.type === "BooleanLiteral") return true;
  const isLocal = (id: Node) =>
    isWithin(variables.named.get(id)?.scope ?? parents.get(root)!, root);
  return !path.endsWith("[]") && treeOf(right).variables.some(isLocal);
}

/** Whether the function always begins by giving the variable a new value. */
function isReset(
  { node, parent, root }: Access,
  all: readonly Access[],
  variables: Variables,
): boolean {
  if (parent.type !== "AssignmentExpression" || parent.operator !== "=" || parent.left !== node)
    return false;
  const block = variables.parents.get(variables.parents.get(parent)!);
  return "body" in root && block === root.body && !dependsOn(parent.right, all, variables);
}

/** Whether an expression, or a constant in it, reads the variable. */
function dependsOn(value: Node, all: readonly Access[], variables: Variables): boolean {
  const constants = treeOf(value).variables.flatMap((id) => variables.fixedValueOf(id) ?? []);
  // `cache.get(key) ?? compute(key)` is the same whatever the cache has.
  return [value, ...constants].some(
    (it) =>
      !("params" in it) &&
      it.type !== "LogicalExpression" &&
      all.some(({ id }) => isWithin(id, it)),
  );
}

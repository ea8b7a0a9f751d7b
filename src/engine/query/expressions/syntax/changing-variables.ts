/**
 * Finds variables that carry state from one record to the next, such as `n` in `rank: ++n`. Each
 * slot has its own, so the result depends on the slots. This serves a warning and decides nothing.
 * It leaves out what is usually harmless: caches, lazy values, scratch space, and progress
 * messages.
 */

import type { Identifier, Node } from "@babel/types";
import { CallGraph } from "./call-graph.ts";
import { isCall, isWritten, memberName, nameOf, ownCodeOf, treeOf } from "./function-code.ts";
import { isWithin, Variables } from "./variables.ts";

export interface ChangingVariable {
  readonly name: string;
  /** Where it is changed in the bundle's code. */
  readonly offset: number;
  readonly isCollection: boolean;
}

/** A mention of a variable with the fields after it, as in `totals.rows` or `seen.add`. */
interface Access {
  readonly id: Node;
  readonly node: Node;
  readonly parent: Node;
  /** The function of the job that it is in. */
  readonly root: Node;
  /** The names of the fields, with `[]` for a computed one. */
  readonly path: string;
}

const ADDS = /\.(add|set|push|unshift)$/;
const ASKS = /\.(has|size|length|includes|indexOf|some|at)$/;

/** `sources` are those of the functions that get records. */
export function changingVariables(
  sources: readonly string[],
  bundleCode: string,
): ChangingVariable[] {
  const module = ownCodeOf(bundleCode);
  if (module === undefined) return [];
  const textOf = ({ start, end }: Node): string => module.text.slice(start!, end!);
  const variables = new Variables(module);
  const calls = new CallGraph(variables);
  const roots = new Set(
    [...module.parents.keys()].filter((it) => "params" in it && sources.includes(textOf(it))),
  );
  const statementOf = (node: Node): Node =>
    /Statement$|Declaration$/.test(node.type) ? node : statementOf(module.parents.get(node)!);
  return [...accessesFrom(roots, variables)].flatMap((all) => {
    const accesses = all.filter(({ node }) => !onlyPrints(statementOf(node), calls));
    const change = accesses.find((each) => carriesState(each, accesses, variables));
    if (change === undefined) return [];
    const { id, root, path } = change;
    const offset = bundleCode.indexOf(textOf(root)) + id.start! - root.start!;
    return {
      name:
        id.type === "Identifier" && id.name !== "globalThis"
          ? id.name
          : textOf(id) + path.replace(ADDS, ""),
      offset,
      isCollection: ADDS.test(path) || path.endsWith("]"),
    };
  });
}

function onlyPrints(node: Node, calls: CallGraph): boolean {
  if (node.type === "IfStatement") return !node.alternate && onlyPrints(node.consequent, calls);
  if (node.type === "BlockStatement")
    return node.body.length > 0 && node.body.every((it) => onlyPrints(it, calls));
  if (node.type !== "ExpressionStatement" || !isCall(node.expression)) return false;
  return /^(console|process\.std\w+)\./.test(calls.globalName(node.expression.callee));
}

/** For each variable outside the functions and their helpers, its accesses inside them. */
function accessesFrom(roots: Set<Node>, variables: Variables): Iterable<Access[]> {
  const { parents, named } = variables;
  const byVariable = new Map<unknown, Access[]>();
  for (const root of roots) {
    const mentions = [...treeOf(root).parents.keys()].filter(
      (it) => named.has(it) || it.type === "ThisExpression",
    );
    for (const id of mentions.sort((a, b) => a.start! - b.start!)) {
      const variable = outerVariableOf(id, root, variables);
      if (variable === undefined) continue;
      for (const helper of helpersAt(id, variables)) roots.add(helper);
      let [node, parent, path] = [id, parents.get(id)!, ""];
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

/** Identifies a variable outside `root`. A field of `this` or of `globalThis` counts as one. */
function outerVariableOf(id: Node, root: Node, { named, parents }: Variables): unknown {
  const field = memberName(parents.get(id)!, id);
  if (id.type !== "Identifier") return `${parents.get(root)!.start} ${field}`;
  const variable = named.get(id);
  if (variable === undefined) return id.name === "globalThis" ? field : undefined;
  return isWithin(variable.scope, root) ? undefined : variable;
}

/** The functions that a variable leads to: its value, its method, or its factory's closures. */
function helpersAt(id: Node, variables: Variables): Node[] {
  const value = variables.fixedValueOf(id);
  const parent = variables.parents.get(id)!;
  if (value === undefined || parent.type === "NewExpression") return [];
  if ("params" in value) return [value];
  const maker = "callee" in value ? variables.fixedValueOf(value.callee) : value;
  const method = memberName(parent, id);
  const isCalled = (f: Node): boolean => {
    const holder = "key" in f ? f : variables.parents.get(f)!;
    return "key" in holder
      ? nameOf(holder.key, false) === method
      : method === undefined && maker !== undefined && "params" in maker;
  };
  const inner = maker === undefined ? [] : [...treeOf(maker).parents.keys()].slice(1);
  return inner.filter((node) => "params" in node && isCalled(node));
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

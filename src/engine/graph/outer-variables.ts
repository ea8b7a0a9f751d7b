/**
 * Finds a variable that one function changes and another reads. Such functions must take turns
 * record by record, so their task has no batches. Variables and helpers are known by their names
 * in the bundle, so a change through another name for the same object is not seen.
 */

import type { Identifier, Node } from "@babel/types";
import {
  codeOf,
  type FunctionCode,
  isCall,
  memberName,
  namedFunctionsIn,
  nameOf,
} from "./function-code.ts";
import { isPure } from "./pure-function.ts";

const CHANGING = /^(add|set.*|delete|clear|push|pop|shift|unshift|splice|fill|sort|reverse)$/;

/** What a function uses, together with its helpers. */
interface Reach {
  /** The variables that it does not declare, and whether it changes each. */
  readonly outer: Map<string, boolean>;
  /** Whether it changes an object that it gets as an argument or as `this`. */
  readonly changesGiven: boolean;
}

type Helpers = (name: string | undefined) => readonly Reach[];

/** For each function, whether it changes a variable that another of them has too. */
export function changesShared(functions: readonly object[], bundleCode: string): boolean[] {
  const codes = functions.map(codeOf);
  const reaches = (helpers: Helpers) => codes.map((code) => code && reachOf(code, helpers).outer);
  let all = reaches(() => []);
  // The bundle may be large, so it is parsed only if a helper could make a difference.
  const readsOuter = all.map((outer) => [...(outer?.keys() ?? [])].some(mayBeOfJob));
  const mayShare = (f: object, at: number) =>
    !isPure(f) && readsOuter.some((reads, other) => reads && other !== at);
  if (functions.some(mayShare)) all = reaches(helpersIn(bundleCode));
  return all.map((own) =>
    [...(own ?? [])].some(
      ([name, isChanged]) => isChanged && all.some((other) => other !== own && other?.has(name)),
    ),
  );
}

function mayBeOfJob(name: string): boolean {
  return !/^(__sheaf.*|undefined|Math|Number|String|Date)$/.test(name);
}

function helpersIn(bundleCode: string): Helpers {
  // esbuild begins each file with its path. Packages are large, and have methods of every name.
  const files = bundleCode.split(/^(?=\/\/ )/m).filter((file) => !/^.*node_modules\//.test(file));
  const codesOf = namedFunctionsIn(files.join(""));
  const known = new Map<string, readonly Reach[]>();
  const helpers: Helpers = (name) => {
    if (name === undefined) return [];
    if (!known.has(name)) {
      // This ends a recursion.
      known.set(name, []);
      const reaches = codesOf(name).map((code) => reachOf(code, helpers));
      known.set(name, reaches);
    }
    return known.get(name)!;
  };
  return helpers;
}

function reachOf({ root, variables, parents }: FunctionCode, helpers: Helpers): Reach {
  /** The function or the declarator that declares a variable here. */
  const declarer = (node: Node): Node | undefined => {
    const parent = parents.get(node)!;
    if (parent.type === "AssignmentPattern" && parent.left !== node) return undefined;
    if (/Pattern$|^(ObjectProperty|RestElement)$/.test(parent.type)) return declarer(parent);
    if ("params" in parent) return (parent.params as Node[]).includes(node) ? parent : undefined;
    return parent.type === "VariableDeclarator" && parent.id === node ? parent : undefined;
  };
  const isChanged = (node: Node): boolean => {
    const parent = parents.get(node)!;
    if (parent.type === "AssignmentExpression") return parent.left === node;
    if (parent.type === "UnaryExpression") return parent.operator === "delete";
    if (isCall(parent)) return parent.callee !== node && changesGiven(parent.callee);
    if (!("object" in parent) || parent.object !== node) return parent.type === "UpdateExpression";
    const call = parents.get(parent)!;
    if (!isCall(call) || call.callee !== parent) return isChanged(parent);
    return CHANGING.test(memberName(parent, node) ?? "") || changesGiven(parent);
  };
  const changesGiven = (callee: Node) => helpers(calledName(callee)).some((it) => it.changesGiven);
  const declared = new Map(variables.filter(declarer).map((node) => [node.name, declarer(node)]));
  const isGiven = (node: Node) =>
    node.type === "ThisExpression" ||
    (node.type === "Identifier" && declared.get(node.name) === root && !isAssigned(node));
  const isAssigned = (node: Identifier) => /^(Assignment|Update)/.test(parents.get(node)!.type);
  const nodes = [...parents.keys()];
  const own = variables.filter(({ name }) => !declared.has(name));
  const names = [
    ...own.map(({ name }) => name),
    ...nodes.filter(isCall).map(({ callee }) => calledName(callee)),
  ];
  const outer = new Map<string, boolean>();
  const add = (name: string, changes: boolean) => outer.set(name, outer.get(name) || changes);
  for (const node of own) add(node.name, isChanged(node));
  for (const helper of [...new Set(names)].flatMap(helpers))
    for (const [name, changes] of helper.outer) add(name, changes);
  return { outer, changesGiven: nodes.some((node) => isGiven(node) && isChanged(node)) };
}

/** The name of a function, or that of a method after a dot. */
function calledName(callee: Node): string | undefined {
  if (callee.type === "Identifier") return callee.name;
  const isMethod = "property" in callee && "computed" in callee;
  return isMethod ? `.${nameOf(callee.property, callee.computed)}` : undefined;
}

/**
 * Finds the constants that may differ between threads and machines, such as those from the
 * environment, a file or the clock. Only one that follows from literals, standard functions and
 * params is the same everywhere.
 */

import type { Function as FunctionNode, Identifier, Node } from "@babel/types";
import { childrenOf, isMember } from "../../../../base/syntax.ts";
import { MUTATES, STANDARD_GLOBALS } from "../standard.ts";
import { CallGraph } from "./call-graph.ts";
import { SetupCode } from "./escapes/setup-code.ts";
import {
  isCall,
  isWritten,
  memberName,
  type Parents,
  partsOfPattern,
  treeOf,
} from "./function-code.ts";
import type { Variable, Variables } from "./variables.ts";

const STABLE_GLOBALS = new Set([...STANDARD_GLOBALS, "Set", "Map", "Object", "Array", "Symbol"]);
// It tells the zone and the locale of the machine.
STABLE_GLOBALS.delete("Intl");
/** A constant that follows from more variables, or has more aliases, counts as varying. */
const REACHED_MAX = 500;

interface Use {
  /** The constant, or one of its aliases. */
  readonly named: Variable;
  readonly mention: Identifier;
  /** See `holdersOf`. */
  readonly holders: readonly Node[];
  readonly aliases: readonly Variable[];
  /** The holders that may be changed: while the module loads, and as a part of the variable. */
  readonly changedAtTop: readonly Node[];
  readonly changedParts: readonly Node[];
}

/** Many constants share their aliases, such as the parameters of helpers. */
const ownUses = new WeakMap<Variable, readonly Use[]>();

/** `escapes` tells whether the escape analysis has found a part of its value that may change. */
export function mayVary(variable: Variable, variables: Variables, escapes: boolean): boolean {
  const { parents, named } = variables;
  // The constants of a function are judged when it is inlined.
  if (isCode(variables.fixedValueOf(variable.id), variables)) return false;
  const given = argumentsOf(variable, variables);
  if (given?.every((it) => "params" in (variables.fixedValueOf(it) ?? {}))) return false;
  const [reached, seen] = [new Set([variable]), new Set<Node>()];
  for (const each of reached) {
    const uses = usesOf(each, variables);
    if (uses === undefined || reached.size > REACHED_MAX) return true;
    if (each === variable && escapes && isFilledUnseen(uses, variables)) return true;
    for (const source of new Set(sourcesOf(each, uses, variables))) {
      if (seen.has(source)) continue;
      if (each !== variable) seen.add(source);
      if (source.type === "ImportDeclaration") {
        if (!source.source.value.startsWith("sheaf-runtime:")) return true;
        continue;
      }
      const nodes = treeOf(source).parents.keys();
      if (nodes.some(({ type }) => type === "Import")) return true;
      for (const id of each === variable ? namesInData(source) : treeOf(source).variables) {
        const other = named.get(id);
        if (other === variable && callsOwnMethod(id, variable, variables)) return true;
        if (other) reached.add(other);
        else if (named.has(id) && !isStable(id, parents.get(id)!)) return true;
      }
    }
  }
  return false;
}

/** What each call gives to a parameter. Undefined if it may get other values. */
function argumentsOf({ id, writes }: Variable, variables: Variables): Node[] | undefined {
  const calls = new CallGraph(variables);
  const f = writes.length === 0 ? calls.functionOf(variables.parents.get(id)!) : undefined;
  const index = f?.params.indexOf(id as never) ?? -1;
  const all = (index < 0 ? undefined : calls.callsOf(f!))?.map(({ arguments: given }) =>
    given.some(({ type }) => type === "SpreadElement") ? undefined : given[index],
  );
  return all?.length && all.every((it) => it !== undefined) ? all : undefined;
}

/** A function, or the call of a factory that ends with one. */
function isCode(value: Node | undefined, variables: Variables): boolean {
  if (value === undefined || !isCall(value)) return value !== undefined && "params" in value;
  const body = new CallGraph(variables).functionOf(value.callee)?.body;
  if (body?.type !== "BlockStatement") return body !== undefined && "params" in body;
  const [only, other] = [...treeOf(body).parents.keys()].filter(
    (it) => it.type === "ReturnStatement" && variables.ownerOf(it) === variables.ownerOf(body),
  );
  return !other && only?.type === "ReturnStatement" && "params" in (only.argument ?? {});
}

/** Whether this mention may run one of the methods that `namesInData` leaves out. */
function callsOwnMethod(mention: Node, { id }: Variable, { parents }: Variables): boolean {
  const declarer = parents.get(id)!;
  if (!isReceiver(mention, parents)) return false;
  return namesInData(declarer).length < treeOf(declarer).variables.length;
}

/** Whether a method of it, or of one of its fields, is called. */
function isReceiver(node: Node, parents: Parents): boolean {
  const member = parents.get(node)!;
  if (!isMember(member) || member.object !== node) return false;
  const call = parents.get(member)!;
  return (isCall(call) && call.callee === member) || isReceiver(member, parents);
}

/** As `static limit = this.read()` does. */
function runsStaticMethod(member: Node): boolean {
  if (member.type !== "StaticBlock" && !("value" in member && "static" in member && member.static))
    return false;
  const { parents } = treeOf(member);
  return parents.keys().some((it) => it.type === "ThisExpression" && isReceiver(it, parents));
}

/** Without those in the methods of a literal or of a class, which have not run yet. */
function namesInData(node: Node): readonly Identifier[] {
  if (/^(Object|Class)Method$/.test(node.type)) return [];
  if (node.type === "ObjectProperty" && "params" in node.value && !node.computed) return [];
  if (node.type === "ClassBody" && node.body.some(runsStaticMethod)) return treeOf(node).variables;
  const isLiteral = /^(VariableDeclarator|Object(Expression|Property)|Class(Body|Expression))$/;
  return isLiteral.test(node.type) ? childrenOf(node).flatMap(namesInData) : treeOf(node).variables;
}

function isStable(id: Identifier, parent: Node): boolean {
  if (id.name === "Date" && "callee" in parent && parent.callee === id)
    return parent.type === "NewExpression" && parent.arguments.length > 0;
  if (!/^(Math|Date|Temporal)$/.test(id.name)) return STABLE_GLOBALS.has(id.name);
  const taken = parent.type === "VariableDeclarator" ? partsOfPattern(parent.id) : undefined;
  const names = taken?.map(([name]) => name) ?? [memberName(parent, id)];
  const isTested = parent.type === "BinaryExpression";
  return isTested || names.every((name) => name !== undefined && !/^([Nn]ow|random)$/.test(name));
}

/** The code that gives a variable its value, or fills its object, also through an alias. */
function sourcesOf(variable: Variable, uses: readonly Use[], variables: Variables): Node[] {
  // An alias is near unless a call or a container lies between.
  const [near, changes] = [new Set([variable]), [variable.id] as Node[]];
  for (const each of near)
    for (const mention of each.mentions)
      for (const it of holdersOf(mention, variables, false))
        for (const alias of namesIn(patternAt(it, variables), variables)) near.add(alias);
  for (const { named, mention, changedAtTop, changedParts } of uses) {
    if (named !== variable && named.writes.includes(mention)) continue;
    // Any other change makes an object no constant, unless the same code freezes it.
    changes.push(...changedAtTop, ...(near.has(named) ? changedParts : []));
  }
  return changes.flatMap((it) => codeAround(it, variables));
}

/** The mentions of a variable and of its aliases; undefined if it has too many aliases. */
function usesOf(variable: Variable, variables: Variables): Use[] | undefined {
  const [all, uses] = [new Set([variable]), [] as Use[]];
  for (const each of all) {
    if (all.size > REACHED_MAX) return undefined;
    const own = ownUses.get(each) ?? each.mentions.map((it) => useAt(it, each, variables));
    ownUses.set(each, own);
    for (const use of own) {
      uses.push(use);
      for (const alias of use.aliases) all.add(alias);
    }
  }
  return uses;
}

function useAt(mention: Identifier, named: Variable, variables: Variables): Use {
  const [holders, setup] = [holdersOf(mention, variables, true), setupOf(variables)];
  const changed = holders.filter((it) => mayChange(it, variables));
  const isPart = (it: Node): boolean => it === mention || (isMember(it) && isPart(it.object));
  return {
    named,
    mention,
    holders,
    aliases: holders.flatMap((it) => aliasesOf(it, variables)),
    changedAtTop: changed.filter((it) => setup.isAtTopLevel(it)),
    changedParts: changed.filter(isPart),
  };
}

/**
 * Whether the module may fill it in a way that `sourcesOf` does not see: in any function before it
 * freezes it, or through an alias that some call has assigned.
 */
function isFilledUnseen(uses: readonly Use[], variables: Variables): boolean {
  const [{ parents }, setup, calls] = [variables, setupOf(variables), new CallGraph(variables)];
  const isFrozen = (it: Node): boolean => {
    const call = parents.get(it)!;
    const name = isCall(call) && calls.globalName(call.callee);
    return name === "Object.freeze" && !/^(Object|Array)Expression$/.test(it.type);
  };
  return uses.some(
    ({ named, holders, changedAtTop }) =>
      holders.some(isFrozen) ||
      (changedAtTop.length > 0 && named.writes.some((it) => !setup.isAtTopLevel(it))),
  );
}

function mayChange(holder: Node, { parents }: Variables): boolean {
  const parent = parents.get(holder)!;
  const name = memberName(parent, holder) ?? "";
  if (isWritten(holder, parents) || MUTATES.test(name) || name.startsWith("getOrInsert"))
    return true;
  // As in `fill(table);`.
  const isArgument = isCall(parent) && parent.callee !== holder;
  return isArgument && parents.get(parent)!.type === "ExpressionStatement";
}

function setupOf(variables: Variables): SetupCode {
  return new SetupCode(variables, new CallGraph(variables));
}

/** The expressions whose value may have a part of this one's. */
function holdersOf(mention: Node, variables: Variables, leavesFunction: boolean): Node[] {
  const all = new Set([mention]);
  for (const node of all) {
    const parent = variables.parents.get(node)!;
    if ("property" in parent && parent.property === node) continue;
    // Its result is a primitive.
    if (parent.type === "BinaryExpression") continue;
    if (!/Declarat|Function|Method|Statement$/.test(parent.type)) all.add(parent);
    const isResult =
      parent.type === "ReturnStatement" ||
      (parent.type === "ArrowFunctionExpression" && parent.body === node);
    if (!isResult || !leavesFunction) continue;
    const f = variables.ownerOf(parent) as FunctionNode;
    const calls = new CallGraph(variables).callsOf(f) ?? [setupOf(variables).listCallOf(f)?.call];
    for (const call of calls) if (call) all.add(call);
  }
  return [...all];
}

/** What gets its value or its items, as `it` in `for (const it of table)`. */
function patternAt(node: Node, { parents }: Variables): Node[] {
  const parent = parents.get(node)!;
  if (parent.type === "VariableDeclarator") return parent.init === node ? [parent.id] : [];
  const binds =
    parent.type === "ForOfStatement" ||
    parent.type === "AssignmentPattern" ||
    (parent.type === "AssignmentExpression" && parent.left.type === "Identifier");
  return binds && parent.right === node ? [parent.left] : [];
}

/** The variables that may get a part of its value. */
function aliasesOf(node: Node, variables: Variables): Variable[] {
  const [parent, setup] = [variables.parents.get(node)!, setupOf(variables)];
  const patterns = patternAt(node, variables);
  const added = setup.additionOf(node);
  if (added) patterns.push(added.into.id);
  if (isCall(parent)) {
    const f = parent.callee === node ? parent.arguments[0] : parent.callee;
    if (f) patterns.push(...(new CallGraph(variables).functionOf(f)?.params ?? []));
  }
  return namesIn(patterns, variables);
}

function namesIn(patterns: readonly Node[], { named }: Variables): Variable[] {
  return patterns.flatMap((it) => treeOf(it).variables).flatMap((id) => named.get(id) ?? []);
}

/** For a parameter, these are the calls of its function, or the call that gets the function. */
function codeAround(id: Node, variables: Variables): Node[] {
  const { parents, named } = variables;
  const listCall = setupOf(variables).listCallOf(variables.ownerOf(id));
  if (listCall) return codeAround(listCall.call, variables);
  let node = id;
  while (!/Declarat|Function|Method|Statement$/.test(node.type)) node = parents.get(node)!;
  const isParameter = "params" in node && (node.params as Node[]).some((it) => it.end! >= id.end!);
  if (!isParameter || ("id" in node && node.id === id)) {
    // It also depends on the tests and the loops around it.
    for (let at = node; at !== variables.ownerOf(node); at = parents.get(at)!)
      if (/^(If|For\w*|\w*While|Switch|Try|Labeled)Statement$/.test(at.type)) node = at;
    return "params" in node && node.type !== "FunctionDeclaration" ? [parents.get(node)!] : [node];
  }
  if (new CallGraph(variables).getsParams(node)) return [];
  const owner = node.type === "FunctionDeclaration" ? node : parents.get(node)!;
  const uses = ("id" in owner && owner.id && named.get(owner.id)?.mentions) || [node];
  return uses.map((it) => parents.get(it)!);
}

/**
 * Tells from their code what functions may do outside themselves. If one may change something and
 * another may read it, they must take turns record by record, so their task has no batches.
 *
 * What always holds: all that is not shown to be harmless counts as a change, or as changeable.
 */

import type { Node } from "@babel/types";
import { codeOf, isCall, isWritten, nameOf, ownCodeOf, treeOf } from "./function-code.ts";
import {
  CHANGES_OWN,
  callbacksOf,
  calledName,
  MAKES,
  pathOf,
  READING,
  READS,
  STANDARD,
} from "./standard-names.ts";
import { type Effects, type Given, interfere } from "./uses.ts";
import { depthOf, isWithin, Variables } from "./variables.ts";

type Found = Omit<Effects, "changes">;

/**
 * Matches a bundle in which reading may change something: it may have a getter, a proxy, an
 * iterator, a `lastIndex`, a method of its own with a standard name, or a module that it lacks.
 */
const ACTIVE_OBJECTS = new RegExp(
  [
    /\bget [^\s(]+\(|Proxy|definePropert|__defineGetter__|\beval\b|\byield\b|(?<!\w)\[Symbol\./,
    /\.(keys|values|entries)\(\)|matchAll|RegExp|\/[dimsuv]*[gy][dimsuvy]*\b/,
    /\brequire\b|\bimport\(|\bfrom "(?!sheaf|(node:)?(fs|path)\b)/,
    new RegExp(`(?<![.\\w$])(${READING}|valueOf)\\b|\\.(${READING}|valueOf) = `),
  ]
    .map(({ source }) => source)
    .join("|"),
);

export function effectsOf(
  functions: readonly object[],
  bundleCode: string,
  { haveResource, objectParams }: Given = { haveResource: [], objectParams: [] },
): Effects[] {
  const codes = functions.map(codeOf);
  const alone = codes.map((code, at): Found => {
    const isStandard = [Boolean, Number, String].some((it) => it === functions[at]);
    if (code === undefined) return { isPure: isStandard, reads: !isStandard };
    return search([code.root], new Variables(code));
  });
  const getsResource = codes.map(
    (code, at) =>
      haveResource[at] && code?.root.params.some((it, i) => i > 0 || it.type === "RestElement"),
  );
  let isActive: boolean | undefined;
  const completed = (found: Found, at: number): Effects => {
    const reads = found.reads || getsResource[at] === true;
    // Without a bundle, nothing is known about the objects that a function reads.
    if (reads && found.isPure) isActive ??= bundleCode === "" || ACTIVE_OBJECTS.test(bundleCode);
    return { isPure: found.isPure, reads, changes: !found.isPure || (reads && isActive!) };
  };
  const effects = alone.map(completed);
  // Parsing takes time, and can only show that functions do less.
  const module = interfere(effects) ? ownCodeOf(bundleCode) : undefined;
  if (module === undefined) return effects;
  const variables = new Variables(module, new Map(objectParams));
  const inModule = [...module.parents.keys()].filter((node) => "params" in node);
  return functions.map((f, at) => {
    const text = Function.prototype.toString.call(f);
    const roots = inModule.filter(({ start, end }) => module.text.slice(start!, end!) === text);
    return completed(roots.length > 0 ? search(roots, variables) : alone[at]!, at);
  });
}

/** Looks at functions, and at all helpers that they call. */
function search(roots: readonly Node[], variables: Variables): Found {
  const { parents, named } = variables;
  const all = new Set(roots);
  /** The names in calls of known functions. A function has fields, which other uses may reach. */
  const called = new Set<Node>();
  let [isPure, reads] = [true, false];
  const isStandard = (node: Node) =>
    !named.get(node) && (STANDARD.test(pathOf(node)) || STANDARD.test(`new ${pathOf(node)}`));
  // The `count` of a scope adds to a counter, which no function can read.
  const isCount = (node: Node) => {
    const part = parents.get(named.get(node)?.id ?? node)!;
    const isOfScope = roots.some((it) => "params" in it && it.params[1] === parents.get(part));
    return isOfScope && part.type === "ObjectProperty" && nameOf(part.key, false) === "count";
  };
  for (const root of all) {
    const ownName = "id" in root ? root.id : undefined;
    const isOuter = (node: Node) => {
      const { id, scope } = named.get(node) ?? {};
      return (
        named.has(node) && node !== ownName && (!scope || id === ownName || !isWithin(scope, root))
      );
    };
    const isOwn = (node: Node) => !isOuter(node) && isNew(variables.fixedValueOf(node));
    const mayCall = (callee: Node): boolean => {
      const value = variables.fixedValueOf(callee);
      if (!value || !("params" in value))
        return isStandard(callee) || isCount(callee) || depthOf(value ?? callee) === 0;
      if (isOuter(callee)) all.add(value);
      called.add(callee);
      return true;
    };
    const isHarmless = (node: Node): boolean => {
      if (isCall(node) || node.type === "NewExpression") {
        const [, method = ""] = /^\.(.*)/.exec(calledName(node)) ?? [];
        const changesOwn =
          CHANGES_OWN.test(method) && "object" in node.callee && isOwn(node.callee.object);
        const isKnown = READS.test(method) || changesOwn || mayCall(node.callee);
        return isKnown && callbacksOf(node).every(mayCall);
      }
      if (/^(TaggedTemplate|Await|Yield|Import)Expression$/.test(node.type)) return false;
      if ("object" in node) return !isWritten(node, parents) || isOwn(node.object);
      return !isOuter(node) || !isWritten(node, parents);
    };
    // A call comes before the names in it.
    for (const node of treeOf(root).parents.keys()) {
      if (!isHarmless(node)) isPure = false;
      if (node.type === "ThisExpression" || node.type === "Super") reads = true;
      if (node.type !== "Identifier" || !isOuter(node) || called.has(node)) continue;
      const parent = parents.get(node)!;
      const whole = "object" in parent && parent.object === node ? parent : node;
      reads ||= !isStandard(whole) && !variables.isConstant(node);
    }
  }
  return { isPure, reads };
}

/** Whether an expression gives an object that no other code has. */
function isNew(node: Node | undefined): boolean {
  if (node === undefined) return false;
  if (isCall(node) && "object" in node.callee && /^\.(fill|sort|reverse)$/.test(calledName(node)))
    return isNew(node.callee.object);
  return /^(Array|Object)Expression$/.test(node.type) || MAKES.test(calledName(node));
}

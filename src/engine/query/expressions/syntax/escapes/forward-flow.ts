/** Follows a value forwards to all its uses, and finds the parts that these may change. */

import type { ArrayExpression, Function as FunctionNode, Node } from "@babel/types";
import {
  ALL,
  ANY_KEY,
  below,
  belowExcept,
  inside,
  iterated,
  listItemOf,
  MAP_KEY,
  NONE,
  once,
  PARTS,
  type Paths,
  sharedParts,
} from "../../front-end/changeable.ts";
import { givesPrimitive, ITERATES, MUTATES, REARRANGES } from "../../standard.ts";
import { type Call, type CallGraph, hasSpread } from "../call-graph.ts";
import { isCall, isWritten, memberName, nameOf } from "../function-code.ts";
import { hasMixins, hasThis, isReading } from "../own-objects.ts";
import type { Variables } from "../variables.ts";
import type { SetupCode } from "./setup-code.ts";
import {
  COPIES,
  DETACHES,
  GIVES_ELEMENT,
  KEEPS_ELEMENTS,
  ONLY_LOOKS,
  rearranged,
} from "./sharing-calls.ts";

/** See `escapes.ts` and `methods.ts`. */
export interface Origins {
  ofClass(node: Node): Paths;
  made(node: Node): Paths;
  functionOf(callee: Node): FunctionNode | undefined;
}

export class ForwardFlow {
  readonly #variables: Variables;
  readonly #calls: CallGraph;
  readonly #setup: SetupCode;
  readonly #origins: Origins;
  readonly #known = new Map<object, Paths>();

  constructor(variables: Variables, calls: CallGraph, setup: SetupCode, origins: Origins) {
    this.#variables = variables;
    this.#calls = calls;
    this.#setup = setup;
    this.#origins = origins;
  }

  #parent(node: Node): Node {
    return this.#variables.parents.get(node)!;
  }

  /** What may change because of the place where this expression stands. */
  used(node: Node): Paths {
    const parent = this.#parent(node);
    if (ONLY_LOOKS.test(parent.type) || ("test" in parent && parent.test === node)) return NONE;
    if ("superClass" in parent) return this.#origins.ofClass(parent);
    const added = this.#setup.additionOf(node);
    if (added) return added.partOf(this.bound(added.into.id));
    switch (parent.type) {
      case "MemberExpression":
      case "OptionalMemberExpression":
        return parent.object === node ? this.#member(node, parent) : NONE;
      case "LogicalExpression":
        // No object is falsy.
        return parent.operator === "&&" && parent.left === node ? NONE : this.used(parent);
      case "AssignmentExpression":
        if (parent.left.type !== "Identifier") return ALL;
        // The left side is read only by an operator such as `??=`, which gives its value.
        if (parent.left === node) return parent.operator === "=" ? NONE : this.used(parent);
        return [...this.bound(parent.left), ...this.used(parent)];
      case "ConditionalExpression":
      case "SequenceExpression":
      case "AwaitExpression":
        return this.used(parent);
      case "TemplateLiteral":
        return this.#parent(parent).type === "TaggedTemplateExpression" ? ALL : NONE;
      case "VariableDeclarator":
        return this.bound(parent.id);
      case "AssignmentPattern":
        return this.bound(parent.left);
      case "ForOfStatement":
        return parent.left.type === "VariableDeclaration"
          ? iterated(this.bound(parent.left.declarations[0]!.id))
          : PARTS;
      case "SpreadElement":
        return this.#spread(this.#parent(parent));
      case "ArrayExpression": {
        const [list, index] = [this.used(parent), indexIn(parent, node)];
        return index === ANY_KEY ? listItemOf(list) : below(list, index);
      }
      case "ObjectProperty": {
        const [literal, name] = [this.#parent(parent), nameOf(parent.key, parent.computed)];
        if (literal.type !== "ObjectExpression" || name === "__proto__") return ALL;
        return hasThis(literal, this.#variables) ? ALL : below(this.used(literal), name ?? ANY_KEY);
      }
      case "ReturnStatement":
      case "ArrowFunctionExpression": {
        const f = this.#variables.ownerOf(parent) as FunctionNode;
        // The state that `reduce` starts with, and any other that it gets, may change anyway.
        if (this.isStateOf(f, node)) return NONE;
        return once(this.#known, f, () => this.#returned(f));
      }
      default:
        return isCall(parent) || parent.type === "NewExpression"
          ? this.#argument(node, parent)
          : ALL;
    }
  }

  /** Whether `f` is the callback of a list's `reduce`, and this node its first parameter. */
  isStateOf(f: FunctionNode, node: Node): boolean {
    const variable = this.#variables.named.get(node);
    const isFirst = variable?.writes.length === 0 && variable.id === f.params[0];
    return isFirst && this.#setup.listCallOf(f)?.method === "reduce";
  }

  #spread(into: Node): Paths {
    if (into.type === "ArrayExpression") return iterated(listItemOf(this.used(into)));
    const isRecord = into.type === "ObjectExpression" && !hasThis(into, this.#variables);
    return isRecord ? sharedParts(this.used(into)) : PARTS;
  }

  #member(node: Node, member: Node): Paths {
    const [name = ANY_KEY, around] = [memberName(member, node), this.#parent(member)];
    if (around.type === "TaggedTemplateExpression") return ALL;
    const isSet = isWritten(member, this.#variables.parents);
    // A computed name may be that of a reading method.
    if (isSet && name === ANY_KEY && hasMixins(this.#variables)) return ALL;
    // What is added counts among the origins of the container.
    if (this.#setup.additionsTo(node)) return NONE;
    if (isSet) return this.#setup.isBeingBuilt(node) && !isReading(name) ? [[name]] : ALL;
    if (!isCall(around) || around.callee !== member) return inside(name, this.used(member));
    // A promise stands for its value, which these hand to other code.
    if (/^(then|catch|finally)$/.test(name)) return ALL;
    // It may also be a method of the program's, which the real value shows.
    if (isReading(name) && givesPrimitive(name)) return NONE;
    const reordersCopy = /^(sort|reverse)$/.test(name) && this.#setup.isNewList(node);
    if (MUTATES.test(name) && !reordersCopy && this.#setup.isBeingBuilt(node))
      return this.#built(name, around);
    if (REARRANGES.test(name))
      return name === "flat" && around.arguments.length > 0
        ? PARTS
        : rearranged(name, listItemOf(this.used(around)));
    const takesFromCopy = /^(pop|shift)$/.test(name) && this.#setup.isNewList(node);
    const given =
      GIVES_ELEMENT.test(name) || takesFromCopy
        ? this.used(around)
        : KEEPS_ELEMENTS.test(name) || reordersCopy
          ? listItemOf(this.used(around))
          : undefined;
    if (!ITERATES.test(name) && !(reordersCopy && around.arguments.length > 0))
      return given ? inside(ANY_KEY, given) : [[`${name}()`]];
    return [...inside(ANY_KEY, given ?? NONE), ...this.#calledBack(name, around)];
  }

  /** For a change before tasks run. All but `push` and `set` may move items to other indices. */
  #built(method: string, call: Call): Paths {
    const added = /^(push|set)$/.test(method) ? call.arguments : undefined;
    const ofItems = added?.flatMap((it) => this.#origins.made(it)) ?? ALL;
    return [...inside(ANY_KEY, ofItems), ...this.used(call)];
  }

  /** What the callback of this method may change of its receiver. */
  #calledBack(method: string, call: Call): Paths {
    const { params } = (call.arguments[0] && this.#calls.functionOf(call.arguments[0])) ?? {};
    const [item, second, container] = params?.slice(Number(method === "reduce")) ?? [];
    if (!params || container) return ALL;
    // Without a start, the first item is the state.
    if (method === "reduce" && (call.arguments.length < 2 || hasSpread(call))) return PARTS;
    const compares = method === "sort" || method === "toSorted";
    return [
      ...inside(ANY_KEY, item ? this.bound(item) : NONE),
      ...inside(compares ? ANY_KEY : MAP_KEY, second ? this.bound(second) : NONE),
    ];
  }

  #argument(node: Node, call: Call): Paths {
    if (call.callee === node) return NONE;
    const [name, isOnly] = [this.#calls.globalName(call.callee), call.arguments.length === 1];
    const hasReplacer =
      name === "JSON.stringify" && !isOnly && call.arguments[1]!.type !== "NullLiteral";
    if (DETACHES.test(name) || (givesPrimitive(name) && !hasReplacer)) return NONE;
    const copy = COPIES.get(name);
    if (copy) return isOnly ? copy.ofArgument(this.used(call)) : PARTS;
    if (name === "Object.freeze") return this.used(call);
    if (name === "Map.groupBy" && call.arguments[0] === node) return this.#grouped(call);
    const f = isCall(call) && !hasSpread(call) ? this.#origins.functionOf(call.callee) : undefined;
    const parameter = f?.params[call.arguments.indexOf(node as never)];
    return parameter ? this.bound(parameter) : f ? NONE : ALL;
  }

  /** What may change of the list that `Map.groupBy` gets, through its result or its callback. */
  #grouped(call: Call): Paths {
    const f = call.arguments[1] && this.#calls.functionOf(call.arguments[1]);
    if (!f) return ALL;
    const ofItem = listItemOf(belowExcept(this.used(call), MAP_KEY));
    return iterated([...ofItem, ...(f.params[0] ? this.bound(f.params[0]) : NONE)]);
  }

  #returned(f: FunctionNode): Paths {
    const { call, method } = this.#setup.listCallOf(f) ?? {};
    if (call && method !== "reduce") {
      const item = method === "map" || method === "flatMap" ? listItemOf(this.used(call)) : NONE;
      return method === "flatMap" ? [...item, ...inside(ANY_KEY, item)] : item;
    }
    const calls = f.generator ? undefined : this.#calls.callsOf(f);
    const isAwaited = (it: Node) => this.#parent(it).type === "AwaitExpression";
    return calls && (!f.async || calls.every(isAwaited))
      ? calls.flatMap((it) => this.used(it))
      : ALL;
  }

  /** What may change of a value that is bound to this pattern. */
  bound(pattern: Node): Paths {
    if (pattern.type === "AssignmentPattern") return this.bound(pattern.left);
    if (pattern.type === "ArrayPattern")
      return pattern.elements.flatMap((it, index) =>
        iterated(it ? this.bound(it) : NONE).map(([key, ...rest]) => [
          key === ANY_KEY && it!.type !== "RestElement" ? String(index) : key!,
          ...rest,
        ]),
      );
    if (pattern.type === "ObjectPattern")
      return pattern.properties.flatMap((it) =>
        it.type === "RestElement"
          ? PARTS
          : inside(nameOf(it.key, it.computed) ?? ANY_KEY, this.bound(it.value)),
      );
    const variable = this.#variables.named.get(pattern);
    if (variable === undefined) return ALL;
    return once(this.#known, variable, () => variable.mentions.flatMap((it) => this.used(it)));
  }
}

/** The index of an item of a literal, unless a spread decides it. */
export function indexIn({ elements }: ArrayExpression, item: Node): string {
  const index = elements.indexOf(item as never);
  const isKnown = elements.slice(0, index + 1).every((it) => it?.type !== "SpreadElement");
  return isKnown ? String(index) : ANY_KEY;
}

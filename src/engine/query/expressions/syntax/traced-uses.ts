/**
 * Finds what a function that has no exact expression reads of its records and of the items of their
 * lists, so that other fields need not be decoded or shuffled. It follows the records forward
 * through the function's own variables, loops, lists and callbacks, into its helpers, and to its
 * results. A value that goes anywhere else is needed whole.
 */

import type { Node } from "@babel/types";
import { EACH_ITEM } from "../../../../api/batch.ts";
import type { Flow, RecordArgument, TracedUses } from "../front-end/parsed.ts";
import { AS_LIST, type Path, REORDERED } from "../uses.ts";
import {
  functionTree,
  isCall,
  isWritten,
  memberName,
  nameOf,
  partsOfPattern,
} from "./function-code.ts";
import { Variables } from "./variables.ts";

const RECORD: Flow = { path: [] };
const ARGUMENTS = { all: [undefined, listOf(RECORD)], each: [undefined, RECORD], first: [RECORD] };
/** It ends a loop such as `node = node.next`. */
const PATH_LENGTH_MAX = 3;
const FLOWS_MAX = 1000;
/** It also ends a recursion. */
const HELPER_CALLS_MAX = 32;

type Part = "item" | "list" | undefined;

const VISITED = ["item", undefined, "list"] as const;
/** For methods of lists: what the parameters of their callback get, if any, and their result. */
const METHODS: readonly (readonly [RegExp, readonly Part[], Part?])[] = [
  [/^(slice|reverse|toReversed|toArray)$/, [], "list"],
  [/^(at|pop|shift)$/, [], "item"],
  [/^(push|unshift)$/, []],
  [/^(sort|toSorted)$/, ["item", "item"], "list"],
  [/^filter$/, VISITED, "list"],
  [/^find(Last)?$/, VISITED, "item"],
  [/^(map|flatMap|forEach|some|every|find(Last)?Index)$/, VISITED],
  [/^reduce$/, [undefined, ...VISITED]],
];

export interface FunctionSyntax {
  readonly text: string;
  readonly root: Node;
  readonly variables: Variables;
}

/** The source of the function that the free name at this offset of a source always means. */
export type HelperAt = (source: string, offset: number) => string | undefined;

export function tracedUsesOf(
  f: FunctionSyntax,
  given: RecordArgument,
  helperAt: HelperAt,
): TracedUses {
  const uses: Found = { touched: [], kept: [], spread: [], callsArrayFrom: false };
  let calls = 0;
  const flows = new Flows(f, uses, (...at) =>
    ++calls > HELPER_CALLS_MAX ? undefined : helperAt(...at),
  );
  flows.call(f.root, ARGUMENTS[given]);
  // Another spread may have given the copy an iterator, which can read any field.
  const touched = new Set(uses.touched.map((path) => JSON.stringify(path)));
  const iterated = uses.spread.filter((path) => touched.has(JSON.stringify([...path, AS_LIST])));
  return {
    touched: distinct(uses.touched),
    kept: distinct([...uses.kept, ...iterated]),
    results: distinct(flows.results),
    callsArrayFrom: uses.callsArrayFrom,
  };
}

/** Each field that is pushed to a list is found again at each mention of that list. */
function distinct<T>(all: readonly T[]): T[] {
  return [...new Map(all.map((it) => [JSON.stringify(it), it])).values()];
}

interface Found {
  readonly touched: Path[];
  readonly kept: Path[];
  readonly spread: Path[];
  callsArrayFrom: boolean;
}

/** Within one call of a function. */
class Flows {
  readonly uses: Found;
  readonly results: Flow[] = [];
  readonly #own: FunctionSyntax;
  readonly #variables: Variables;
  readonly #helperAt: HelperAt;
  readonly #followed = new Set<string>();
  /** The callbacks whose results become a list. */
  readonly #mappers = new Set<Node | undefined>();

  constructor(own: FunctionSyntax, uses: Found, helperAt: HelperAt) {
    this.uses = uses;
    this.#own = own;
    this.#variables = own.variables;
    this.#helperAt = helperAt;
  }

  #keep(flow: Flow): void {
    this.uses.kept.push(flow.path);
  }

  call(f: Node | undefined, args: readonly (Flow | undefined)[]): void {
    if (!f || !("params" in f) || f.params.some(({ type }) => type === "RestElement"))
      return this.#keep(args.find(Boolean)!);
    for (const [at, param] of f.params.entries()) if (args[at]) this.#bind(param, args[at]);
  }

  #bind(target: Node, flow: Flow): void {
    this.uses.touched.push(flow.path);
    if (target.type === "VariableDeclaration") return this.#bind(target.declarations[0]!.id, flow);
    if (target.type === "AssignmentPattern") return this.#bind(target.left, flow);
    if (target.type === "ArrayPattern" && flow.isList) {
      for (const it of target.elements) {
        if (it?.type === "RestElement") this.#bind(it.argument, flow);
        else if (it) this.#bind(it, itemOf(flow));
      }
      return;
    }
    const [parts, variable] = [partsOfPattern(target), this.#variables.named.get(target)];
    if (parts && !flow.isList) {
      if (target.type === "ArrayPattern") this.uses.touched.push([...flow.path, AS_LIST]);
      for (const [name, part] of parts) this.#bind(part, this.#into(flow, name));
      return;
    }
    const isDeep = flow.path.length > PATH_LENGTH_MAX;
    if (!variable || isDeep || this.#followed.size > FLOWS_MAX) return this.#keep(flow);
    const key = JSON.stringify([variable.id.start, flow]);
    if (this.#followed.has(key)) return;
    this.#followed.add(key);
    for (const mention of variable.mentions) this.#follow(mention, flow);
  }

  #into({ path }: Flow, name: string): Flow {
    if (/^\d+$/.test(name)) this.uses.touched.push([...path, AS_LIST]);
    return { path: [...path, name] };
  }

  /** `origin` is the value that was spread, if the node is such a copy. */
  #follow(node: Node, flow: Flow, origin = node): void {
    const parent = this.#variables.parents.get(node)!;
    this.uses.touched.push(flow.path);
    if (isOnlyTested(node, parent)) return;
    if (parent.type === "LogicalExpression" || parent.type === "ConditionalExpression")
      return this.#follow(parent, flow);
    if (parent.type === "VariableDeclarator") return this.#bind(parent.id, flow);
    if (parent.type === "AssignmentExpression" && /^(|\?\?|\|\||&&)=$/.test(parent.operator)) {
      if (parent.right === node) this.#bind(parent.left, flow);
      return this.#follow(parent, flow);
    }
    if (isResult(node, parent)) return this.#give(parent, flow, origin);
    if (this.#passToHelper(node, parent, flow)) return;
    if (flow.isList) return this.#followList(node, parent, flow);
    const around = this.#variables.parents.get(parent)!;
    if (parent.type === "SpreadElement" && isPlainLiteral(around)) {
      this.uses.spread.push(flow.path);
      return this.#follow(around, flow, origin);
    }
    if (parent.type === "ArrayExpression") return this.#follow(parent, listOf(flow));
    const list = this.#listOfPush(parent);
    if (list) return this.#bind(list, listOf(flow));
    const name = memberName(parent, node);
    if (name !== undefined && this.#isOnlyRead(parent))
      return this.#follow(parent, this.#into(flow, name));
    if (flow.path.length === 0) return this.#keep(flow);
    // A value that is no list stays whole under such a use.
    const items = listOf(this.#into(flow, EACH_ITEM));
    this.uses.touched.push(items.path);
    this.#followList(node, parent, items);
  }

  /** `exit` returns or yields the value. */
  #give(exit: Node, flow: Flow, origin: Node): void {
    const f = this.#variables.ownerOf(exit);
    const isItem = exit.type === "YieldExpression" && !exit.delegate;
    if (!("generator" in f) || f.async || f.generator !== (exit.type === "YieldExpression"))
      return this.#keep(flow);
    // Only a callback's own argument shows that a real list has called it.
    const { id, writes } = this.#variables.named.get(origin) ?? {};
    const isMapped = this.#mappers.has(f) && id === f.params[0] && writes?.length === 0;
    if (f === this.#own.root && (!f.generator || isItem === !flow.isList))
      this.results.push(isItem ? listOf(flow) : flow);
    else if (isMapped && !flow.isList && !f.generator)
      this.#follow(this.#variables.parents.get(f)!, listOf(flow));
    else this.#keep(flow);
  }

  /** False unless the node is an argument of a function that the module declares. */
  #passToHelper(node: Node, call: Node, flow: Flow): boolean {
    if (!isCall(call) || call.callee.type !== "Identifier" || call.callee === node) return false;
    const hasSpread = call.arguments.some(({ type }) => type === "SpreadElement");
    if (hasSpread || this.#variables.named.get(call.callee)) return false;
    const text = this.#helperAt(this.#own.text, call.callee.start! - this.#own.root.start!);
    const tree = text && functionTree(text);
    if (!tree) return false;
    const helper = { text, root: tree.root, variables: new Variables(tree) };
    const inner = new Flows(helper, this.uses, this.#helperAt);
    inner.call(
      tree.root,
      call.arguments.map((it) => (it === node ? flow : undefined)),
    );
    for (const result of inner.results) this.#follow(call, result);
    return true;
  }

  /** The variable in `list.push(...)`, if it only ever gets literals, which have no alias. */
  #listOfPush(call: Node): Node | undefined {
    if (!isCall(call) || !("object" in call.callee)) return undefined;
    const [{ object }, { named, parents }] = [call.callee, this.#variables];
    const list =
      /^(push|unshift)$/.test(memberName(call.callee, object) ?? "") && named.get(object);
    const getsLiteral = (target: Node): boolean => {
      const it = parents.get(target)!;
      if (it.type === "VariableDeclarator") return it.init?.type === "ArrayExpression";
      return it.type === "AssignmentExpression" && it.right.type === "ArrayExpression";
    };
    return list && [list.id, ...list.writes].every(getsLiteral) ? object : undefined;
  }

  /** A method, and whatever changes a field, gets the owner too. */
  #isOnlyRead(member: Node): boolean {
    const { parents } = this.#variables;
    const around = parents.get(member)!;
    return (
      !("callee" in around && around.callee === member) &&
      !("tag" in around) &&
      !isWritten(member, parents)
    );
  }

  #followList(node: Node, parent: Node, list: Flow): void {
    const [around, item] = [this.#variables.parents.get(parent)!, itemOf(list)];
    if (parent.type === "ForOfStatement" && parent.right === node && !parent.await)
      return this.#bind(parent.left, item);
    if (parent.type === "SpreadElement" && around.type === "ArrayExpression")
      return this.#follow(around, list);
    if (isCall(parent) && parent.arguments[0] === node && this.#isArrayFrom(parent.callee)) {
      this.uses.callsArrayFrom = true;
      const [, f] = parent.arguments;
      this.#mappers.add(f);
      return f ? this.call(f, [item]) : this.#follow(parent, list);
    }
    if (!("computed" in parent && "object" in parent) || parent.object !== node)
      return this.#keep(list);
    const name = memberName(parent, node) ?? "";
    if (this.#isOnlyRead(parent)) return name === "length" ? undefined : this.#follow(parent, item);
    const [, params, result] = METHODS.find(([names]) => names.test(name)) ?? [];
    if (!params || !isCall(around)) return this.#keep(list);
    const [[f, start], parts] = [around.arguments, { item, list }];
    // Without a start, `reduce` begins with an item.
    if (name === "reduce" && (!start || start.type === "SpreadElement")) return this.#keep(list);
    if (/^(sort|reverse|shift|unshift)$/.test(name) && list.path.at(-1) === EACH_ITEM)
      this.uses.touched.push(list.path.with(-1, REORDERED));
    if (name === "map") this.#mappers.add(f);
    if (params.length > 0)
      this.call(
        f,
        params.map((it) => it && parts[it]),
      );
    if (result) this.#follow(around, parts[result]);
  }

  #isArrayFrom(callee: Node): boolean {
    if (callee.type !== "MemberExpression" || callee.object.type !== "Identifier") return false;
    const { object } = callee;
    return (
      object.name === "Array" &&
      !this.#variables.named.get(object) &&
      memberName(callee, object) === "from"
    );
  }
}

function listOf({ path }: Flow): Flow {
  return { path, isList: true };
}

function itemOf({ path }: Flow): Flow {
  return { path };
}

function isResult(node: Node, parent: Node): boolean {
  if (parent.type === "ArrowFunctionExpression") return parent.body === node;
  return parent.type === "ReturnStatement" || parent.type === "YieldExpression";
}

/**
 * Whether it is an object without a getter or an iterator, which could read any field of `this`.
 */
function isPlainLiteral(node: Node): boolean {
  const isData = (it: Node) =>
    it.type === "SpreadElement" ||
    (it.type === "ObjectProperty" && !it.computed && nameOf(it.key, false) !== "__proto__");
  return node.type === "ObjectExpression" && node.properties.every(isData);
}

/** Whether only its truth or its identity matters. */
function isOnlyTested(node: Node, parent: Node): boolean {
  if (parent.type === "BinaryExpression")
    return (
      /^[=!]==$/.test(parent.operator) ||
      (/^[=!]=$/.test(parent.operator) && parent.right.type === "NullLiteral")
    );
  if (parent.type === "UnaryExpression") return parent.operator === "!";
  // An object is not falsy, so it is never the result of `&&`.
  if (parent.type === "LogicalExpression") return parent.operator === "&&" && parent.left === node;
  return parent.type === "ExpressionStatement" || ("test" in parent && parent.test === node);
}

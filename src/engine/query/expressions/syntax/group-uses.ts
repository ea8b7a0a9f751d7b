/**
 * Finds what the function of `groupBy().flatMap()`, or the `add` of a fold, reads of a group's
 * records, so that their other fields need not be decoded or shuffled. It follows the records
 * forward through the function's own variables, loops and callbacks. A value that goes anywhere else
 * is needed whole.
 */

import type { Node } from "@babel/types";
import type { GroupArgument, GroupUses } from "../front-end/parsed.ts";
import { AS_LIST, type Path } from "../uses.ts";
import { isCall, isWritten, memberName, partsOfPattern } from "./function-code.ts";
import type { Variables } from "./variables.ts";

/** What a node may evaluate to: an iterable of records, or the value at this path of a record. */
type Flow = "records" | Path;

const RECORD: Path = [];
/** It ends a loop such as `node = node.next`. */
const PATH_LENGTH_MAX = 3;
const FLOWS_MAX = 1000;

const VISITED = [RECORD, undefined, "records"] as const;
/** For methods of lists: what the parameters of their callback get, if any, and their result. */
const METHODS: readonly (readonly [RegExp, readonly (Flow | undefined)[], Flow?])[] = [
  [/^(slice|reverse|toReversed|toArray)$/, [], "records"],
  [/^(at|pop|shift)$/, [], RECORD],
  [/^(sort|toSorted)$/, [RECORD, RECORD], "records"],
  [/^filter$/, VISITED, "records"],
  [/^find(Last)?$/, VISITED, RECORD],
  [/^(map|flatMap|forEach|some|every|find(Last)?Index)$/, VISITED],
  [/^reduce$/, [undefined, ...VISITED]],
];

/** `root` is a function, whose second parameter gets all records, or each in turn. */
export function groupUsesOf(root: Node, variables: Variables, given: GroupArgument): GroupUses {
  const flows = new Flows(variables);
  flows.call(root, [undefined, given === "all" ? "records" : RECORD]);
  return flows.uses;
}

class Flows {
  readonly uses = { touched: [] as Path[], kept: [] as Path[], callsArrayFrom: false };
  readonly #variables: Variables;
  readonly #followed = new Set<string>();

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  #keep(flow: Flow): void {
    this.uses.kept.push(flow === "records" ? RECORD : flow);
  }

  call(f: Node | undefined, args: readonly (Flow | undefined)[]): void {
    if (!f || !("params" in f) || f.params.some(({ type }) => type === "RestElement"))
      return this.#keep(RECORD);
    for (const [at, param] of f.params.entries()) if (args[at]) this.#bind(param, args[at]);
  }

  #bind(target: Node, flow: Flow): void {
    if (flow !== "records") this.uses.touched.push(flow);
    if (target.type === "VariableDeclaration") return this.#bind(target.declarations[0]!.id, flow);
    if (target.type === "AssignmentPattern") return this.#bind(target.left, flow);
    if (target.type === "ArrayPattern" && flow === "records") {
      for (const it of target.elements) {
        if (it?.type === "RestElement") this.#bind(it.argument, flow);
        else if (it) this.#bind(it, RECORD);
      }
      return;
    }
    const [parts, variable] = [partsOfPattern(target), this.#variables.named.get(target)];
    if (parts && flow !== "records") {
      if (target.type === "ArrayPattern") this.uses.touched.push([...flow, AS_LIST]);
      for (const [name, part] of parts) this.#bind(part, this.#into(flow, name));
      return;
    }
    const isDeep = flow !== "records" && flow.length > PATH_LENGTH_MAX;
    if (!variable || isDeep || this.#followed.size > FLOWS_MAX) return this.#keep(flow);
    const key = JSON.stringify([variable.id.start, flow]);
    if (this.#followed.has(key)) return;
    this.#followed.add(key);
    for (const mention of variable.mentions) this.#follow(mention, flow);
  }

  #into(path: Path, name: string): Path {
    if (/^\d+$/.test(name)) this.uses.touched.push([...path, AS_LIST]);
    return [...path, name];
  }

  #follow(node: Node, flow: Flow): void {
    const parent = this.#variables.parents.get(node)!;
    if (flow !== "records") this.uses.touched.push(flow);
    if (isOnlyTested(node, parent)) return;
    if (parent.type === "LogicalExpression" || parent.type === "ConditionalExpression")
      return this.#follow(parent, flow);
    if (parent.type === "VariableDeclarator") return this.#bind(parent.id, flow);
    if (parent.type === "AssignmentExpression" && /^(|\?\?|\|\||&&)=$/.test(parent.operator)) {
      if (parent.right === node) this.#bind(parent.left, flow);
      return this.#follow(parent, flow);
    }
    if (flow === "records") return this.#followRecords(node, parent);
    const name = memberName(parent, node);
    if (name === undefined || !this.#isOnlyRead(parent)) this.#keep(flow);
    else this.#follow(parent, this.#into(flow, name));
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

  #followRecords(node: Node, parent: Node): void {
    const around = this.#variables.parents.get(parent)!;
    if (parent.type === "ForOfStatement" && parent.right === node && !parent.await)
      return this.#bind(parent.left, RECORD);
    if (parent.type === "SpreadElement" && around.type === "ArrayExpression")
      return this.#follow(around, "records");
    if (isCall(parent) && parent.arguments[0] === node && this.#isArrayFrom(parent.callee)) {
      this.uses.callsArrayFrom = true;
      const [, f] = parent.arguments;
      return f ? this.call(f, [RECORD]) : this.#follow(parent, "records");
    }
    if (!("computed" in parent && "object" in parent) || parent.object !== node)
      return this.#keep(RECORD);
    const name = memberName(parent, node) ?? "";
    if (this.#isOnlyRead(parent))
      return name === "length" ? undefined : this.#follow(parent, RECORD);
    const [, params, result] = METHODS.find(([names]) => names.test(name)) ?? [];
    if (!params || !isCall(around)) return this.#keep(RECORD);
    const [f, start] = around.arguments;
    // Without a start, `reduce` begins with a record.
    if (name === "reduce" && (!start || start.type === "SpreadElement")) return this.#keep(RECORD);
    if (params.length > 0) this.call(f, params);
    if (result) this.#follow(around, result);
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

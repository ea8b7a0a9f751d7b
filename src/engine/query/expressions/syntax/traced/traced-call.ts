/** Follows the values of records through one call of a function. */

import type { Node } from "@babel/types";
import { EACH_ITEM } from "../../../../../api/batch.ts";
import { isMember } from "../../../../../base/syntax.ts";
import { AS_LIST, REORDERED } from "../../uses.ts";
import {
  functionTree,
  isCall,
  isWritten,
  memberName,
  nameOf,
  partsOfPattern,
} from "../function-code.ts";
import { Variables } from "../variables.ts";
import {
  ASSIGNING,
  contentsOf,
  fieldNamed,
  isFieldsLiteral,
  sourcesOf,
  storeOf,
} from "./containers.ts";
import {
  containerOf,
  contentOf,
  type Flow,
  isTooDeep,
  listOf,
  methodOf,
  partOf,
  within,
} from "./flow.ts";
import type { Found, FunctionSyntax, HelperAt } from "./found.ts";
import {
  isCalled,
  isOnlyAsked,
  isOnlyTested,
  isPlainLiteral,
  isReplaced,
  isResult,
  namesIn,
} from "./node-roles.ts";
import { copyOf, globalCalledBy, nameTestedIn, rearrangedBy } from "./standard-calls.ts";

/** It ends a loop such as `node = node.next`. */
const PATH_LENGTH_MAX = 3;
const FLOWS_MAX = 1000;

type Arguments = readonly (Flow | undefined)[];

/** The call that has given a helper its arguments. */
interface Caller {
  readonly call: TracedCall;
  readonly args: readonly Node[];
}

export class TracedCall {
  readonly uses: Found;
  readonly results: Flow[] = [];
  readonly #own: FunctionSyntax;
  readonly #variables: Variables;
  readonly #helperAt: HelperAt;
  readonly #caller: Caller | undefined;
  readonly #followed = new Set<string>();
  /** The callbacks whose results become a list, or the next state of a `reduce`. */
  readonly #callbacks = new Map<Node | undefined, "map" | "reduce">();

  constructor(own: FunctionSyntax, uses: Found, helperAt: HelperAt, caller?: Caller) {
    this.#caller = caller;
    this.uses = uses;
    this.#own = own;
    this.#variables = own.variables;
    this.#helperAt = helperAt;
  }

  #keep(flow: Flow): void {
    this.uses.kept.push(flow.path);
    this.uses.isWhole ||= flow.path.length === 0;
  }

  call(f: Node | undefined, args: Arguments): void {
    if (!f || !("params" in f) || f.params.some(({ type }) => type === "RestElement"))
      return this.#keep(args.find(Boolean)!);
    for (const [at, param] of f.params.entries()) if (args[at]) this.#bind(param, args[at]);
  }

  #bind(target: Node, flow: Flow): void {
    this.uses.touched.push(flow.path);
    if (target.type === "VariableDeclaration") return this.#bind(target.declarations[0]!.id, flow);
    if (target.type === "AssignmentPattern") return this.#bind(target.left, flow);
    const container = containerOf(flow);
    if (target.type === "ArrayPattern" && container === "list") {
      for (const it of target.elements) {
        if (it?.type === "RestElement") this.#bind(it.argument, flow);
        else if (it) this.#bind(it, contentOf(flow));
      }
      return;
    }
    const [parts, variable] = [partsOfPattern(target), this.#variables.named.get(target)];
    if (parts && (container === "table" || container?.startsWith("."))) {
      for (const [name, it] of parts)
        if (container === "table" || `.${name}` === container) this.#bind(it, contentOf(flow));
      return;
    }
    if (parts && !container) {
      if (target.type === "ArrayPattern") this.uses.touched.push([...flow.path, AS_LIST]);
      for (const [name, part] of parts) this.#bind(part, this.#into(flow, name));
      return;
    }
    if (!variable) return this.#keep(flow);
    if (this.#isNew("bind", variable.id, flow))
      for (const mention of variable.mentions) this.#follow(mention, flow);
  }

  /** False if this was done before, or if the value is kept whole since a bound is reached. */
  #isNew(step: "bind" | "fill", { start, end }: Node, flow: Flow): boolean {
    const { size } = this.#followed;
    if (isTooDeep(flow) || flow.path.length > PATH_LENGTH_MAX || size > FLOWS_MAX) this.#keep(flow);
    else this.#followed.add(JSON.stringify([step, start, end, flow]));
    return this.#followed.size > size && !this.uses.isWhole;
  }

  /** Goes back from a container that gets a value to where it is made, and forward from there. */
  #fill(node: Node, flow: Flow): void {
    if (!this.#isNew("fill", node, flow)) return;
    const contents = contentsOf(node, flow, this.#variables);
    if (contents) {
      if (containerOf(flow) === "map") this.uses.globals.push("Map");
      this.#fillContents(contents, flow);
      return this.#follow(node, flow);
    }
    const sources = sourcesOf(node, flow, this.#variables);
    if (!sources) return this.#keep(flow);
    for (const source of sources) this.#fill(...source);
  }

  /** With `all[n].push(record)`, any list that is put into `all` may get the record. */
  #fillContents(contents: readonly Node[], flow: Flow): void {
    if (flow.layers[0]?.hasTargets) for (const it of contents) this.#fill(it, contentOf(flow));
  }

  #into({ path }: Flow, name: string): Flow {
    if (/^\d+$/.test(name)) this.uses.touched.push([...path, AS_LIST]);
    return { path: [...path, name], layers: [] };
  }

  /** `origin` is the value that was spread or wrapped, if the node is such a literal. */
  #follow(node: Node, flow: Flow, origin = node): void {
    const parent = this.#variables.parents.get(node)!;
    this.uses.touched.push(flow.path);
    if (isTooDeep(flow)) return this.#keep(flow);
    if (isOnlyTested(node, parent)) return;
    if (parent.type === "LogicalExpression" || parent.type === "ConditionalExpression")
      return this.#follow(parent, flow, origin);
    if (parent.type === "VariableDeclarator") return this.#bind(parent.id, flow);
    const store = storeOf(parent);
    const isStored = store?.values.includes(node);
    if (store && isStored) this.#fill(store.target, within(store.container, flow));
    if (parent.type === "AssignmentExpression" && ASSIGNING.test(parent.operator)) {
      if (parent.right === node && !isStored) this.#bind(parent.left, flow);
      return this.#follow(parent, flow);
    }
    if (isStored && isCall(parent)) return;
    if (isResult(node, parent)) return this.#give(parent, flow, origin);
    if (this.#passToHelper(node, parent, flow)) return;
    const [around, container] = [this.#variables.parents.get(parent)!, containerOf(flow)];
    if (parent.type === "ArrayExpression") return this.#follow(parent, listOf(flow), origin);
    if (parent.type === "ObjectProperty" && isFieldsLiteral(around))
      return this.#follow(around, within(`.${nameOf(parent.key, parent.computed)}`, flow), origin);
    if (container?.startsWith(".")) return this.#followObject(node, parent, flow);
    if (container === "table") return this.#followTable(node, parent, flow);
    if (container) return this.#followList(node, parent, flow);
    if (this.#passToCopier(node, parent, flow)) return this.#follow(parent, flow, origin);
    if (parent.type === "SpreadElement" && isPlainLiteral(around)) {
      this.uses.spread.push(flow.path);
      this.uses.overridden.push(...namesIn(around));
      return this.#follow(around, flow, origin);
    }
    const name = this.#fieldName(parent, node);
    const isSet = fieldNamed(name) !== undefined && isWritten(parent, this.#variables.parents);
    this.uses.assignsOrCopies ||= isSet && flow.path.length === 0;
    if (isSet && isReplaced(parent, around)) return;
    if (name !== undefined && (isSet || this.#isOnlyRead(parent)))
      return this.#follow(parent, this.#into(flow, name));
    const tested = nameTestedIn(node, parent, this.#variables);
    if (tested !== undefined && isCall(parent)) this.uses.globals.push("Object");
    if (tested !== undefined) return void this.uses.touched.push([...flow.path, tested]);
    if (flow.path.length === 0) return this.#keep(flow);
    if (isOnlyAsked(node, parent, around)) return void this.uses.asked.push(flow.path);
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
    // One with a name may also call itself.
    const role = ("id" in f && f.id) || f.generator ? undefined : this.#callbacks.get(f);
    const at = writes?.length === 0 ? f.params.indexOf(id!) : -1;
    const call = this.#variables.parents.get(f)!;
    if (f === this.#own.root && (!f.generator || isItem || containerOf(flow) === "list"))
      this.results.push(isItem ? listOf(flow) : flow);
    else if (role === "map" && at === 0) this.#follow(call, listOf(flow));
    else if (role === "reduce" && (at === 0 || at === 1)) {
      this.#bind(f.params[0]!, flow);
      this.#follow(call, flow);
    } else this.#keep(flow);
  }

  /** Whether the call is a standard one whose result has the fields of the node. */
  #passToCopier(node: Node, call: Node, flow: Flow): boolean {
    const copy = copyOf(node, call, this.#variables);
    if (!copy || (copy.isIntoPair && this.#own.root !== this.uses.root)) return false;
    this.uses.globals.push(copy.global);
    this.uses.spread.push(flow.path);
    this.uses.assignsOrCopies ||= flow.path.length === 0;
    this.uses.merges ||= copy.isIntoPair === true;
    if (copy.into) this.#bind(copy.into, flow);
    return true;
  }

  /** False unless the node is an argument of a function that is called by its name. */
  #passToHelper(node: Node, call: Node, flow: Flow): boolean {
    if (!isCall(call) || call.callee.type !== "Identifier" || call.callee === node) return false;
    if (call.arguments.some(({ type }) => type === "SpreadElement")) return false;
    const args = call.arguments.map((it) => (it === node ? flow : undefined));
    const results = this.#invoke(call.callee, args, { call: this, args: call.arguments });
    for (const result of results ?? []) this.#follow(call, result);
    return results !== undefined;
  }

  /** Returns the results of a helper of the module. Undefined if the function is not known. */
  #invoke(callee: Node, args: Arguments, caller?: Caller): Flow[] | undefined {
    const [owner, f] = this.#resolved(callee);
    const { text: source, root, variables } = owner.#own;
    if ("params" in f && f !== root) {
      owner.call(f, args);
      return [];
    }
    if (f.type !== "Identifier" || variables.named.get(f)) return undefined;
    const text = this.#helperAt(source, f.start! - root.start!);
    const tree = text && functionTree(text);
    if (!tree) return undefined;
    const helper = { text, root: tree.root, variables: new Variables(tree) };
    const inner = new TracedCall(helper, this.uses, this.#helperAt, caller);
    inner.call(tree.root, args);
    return inner.results;
  }

  #callBack(f: Node | undefined, args: Arguments): void {
    for (const it of (f && this.#invoke(f, args)) ?? args) if (it) this.#keep(it);
  }

  /** What a constant or a parameter stands for, and the call that evaluates that. */
  #resolved(node: Node): [TracedCall, Node] {
    const [variable, { root }] = [this.#variables.named.get(node), this.#own];
    const params: Node[] = "params" in root && variable?.writes.length === 0 ? root.params : [];
    const given = this.#caller?.args[params.indexOf(variable?.id as Node)];
    return given
      ? this.#caller!.call.#resolved(given)
      : [this, this.#variables.fixedValueOf(node) ?? node];
  }

  /** As `memberName`, also for `record[name]` if the name stands for a literal. */
  #fieldName(member: Node, owner: Node): string | undefined {
    if (!isMember(member) || member.object !== owner) return undefined;
    const { property, computed } = member;
    const [, key] = computed ? this.#resolved(property) : [];
    return key?.type === "StringLiteral" ? key.value : nameOf(property, computed);
  }

  /** A method, and whatever changes a field, gets the owner too. */
  #isOnlyRead(member: Node): boolean {
    const { parents } = this.#variables;
    return !isCalled(member, parents.get(member)!) && !isWritten(member, parents);
  }

  #followObject(node: Node, parent: Node, object: Flow): void {
    const around = this.#variables.parents.get(parent)!;
    const field = fieldNamed(memberName(parent, node));
    if (!field || isCalled(parent, around)) return this.#keep(object);
    if (field !== containerOf(object)) return;
    if (around.type === "AssignmentExpression" && around.left === parent)
      this.#fillContents([around.right], object);
    this.#follow(parent, contentOf(object));
  }

  #followTable(node: Node, parent: Node, table: Flow): void {
    if (isMember(parent) && parent.object === node && this.#isOnlyRead(parent))
      this.#follow(parent, contentOf(table));
    else if (!this.#passToGlobal(node, parent, table)) this.#keep(table);
  }

  /** False unless the node is the first argument of a function that `rearrangedBy` knows. */
  #passToGlobal(node: Node, call: Node, flow: Flow): boolean {
    const name = globalCalledBy(call, this.#variables);
    const result = rearrangedBy(name, flow);
    if (!result || !isCall(call) || call.arguments[0] !== node) return false;
    this.uses.globals.push(name!.split(".")[0]!);
    const [, f] = call.arguments;
    const isMapped = f !== undefined && name === "Array.from";
    if (isMapped) this.#callbacks.set(f, "map");
    else this.#follow(call, result);
    if (f) this.#callBack(f, [contentOf(flow)]);
    return true;
  }

  /** Or a `Map`. */
  #followList(node: Node, parent: Node, whole: Flow): void {
    const list = containerOf(whole) === "map" ? partOf(whole, "entries") : whole;
    const [around, item] = [this.#variables.parents.get(parent)!, contentOf(list)];
    if (parent.type === "ForOfStatement" && parent.right === node && !parent.await)
      return this.#bind(parent.left, item);
    if (parent.type === "SpreadElement" && around.type === "ArrayExpression")
      return this.#follow(around, list);
    if (this.#passToGlobal(node, parent, list)) return;
    if (!isMember(parent) || parent.object !== node) return this.#keep(list);
    const name = memberName(parent, node) ?? "";
    if (this.#isOnlyRead(parent))
      return /^(length|size)$/.test(name) ? undefined : this.#follow(parent, item);
    const [, params, result] = methodOf(containerOf(whole), name) ?? [];
    if (!params || !isCall(around)) return this.#keep(list);
    const [f, start] = around.arguments;
    this.#fillContents(storeOf(around)?.values ?? [], whole);
    if (name === "map" || name === "reduce") this.#callbacks.set(f, name);
    // Without a start, `reduce` begins with an item, and may give it.
    if (name === "reduce" && (!start || start.type === "SpreadElement")) {
      this.#callBack(f, [item]);
      this.#follow(around, item);
    }
    if (/^(sort|reverse|shift|unshift|splice)$/.test(name) && list.path.at(-1) === EACH_ITEM)
      this.uses.touched.push(list.path.with(-1, REORDERED));
    if (params.length > 0)
      this.#callBack(
        f,
        params.map((it) => it && partOf(whole, it)),
      );
    if (result) this.#follow(around, partOf(whole, result));
  }
}

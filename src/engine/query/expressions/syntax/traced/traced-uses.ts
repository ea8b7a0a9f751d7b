/**
 * Finds what a function that has no exact expression reads of its records and of the items of their
 * lists, so that other fields need not be decoded or shuffled. It follows the records forward
 * through the function's own variables, loops, containers and callbacks, into its helpers, and to
 * its results. A value that goes anywhere else is needed whole.
 */

import type { Node } from "@babel/types";
import { EACH_ITEM } from "../../../../../api/batch.ts";
import type { RecordArgument, TracedUses } from "../../front-end/parsed.ts";
import { AS_LIST, type Path, REORDERED } from "../../uses.ts";
import {
  functionTree,
  isCall,
  isMember,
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
  isFlat,
  isTooDeep,
  listOf,
  methodOf,
  partOf,
  within,
} from "./flow.ts";
import { isCalled, isOnlyTested, isPlainLiteral, isResult, namesIn } from "./node-roles.ts";

const RECORD: Flow = { path: [], layers: [] };
const ARGUMENTS = { all: [undefined, listOf(RECORD)], each: [undefined, RECORD], first: [RECORD] };
/** It ends a loop such as `node = node.next`. */
const PATH_LENGTH_MAX = 3;
const FLOWS_MAX = 1000;
/** It also ends a recursion. */
const HELPER_CALLS_MAX = 32;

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
  const uses: Found = {
    touched: [],
    kept: [],
    spread: [],
    globals: [],
    overridden: [],
    isWhole: false,
  };
  let calls = 0;
  const flows = new Flows(f, uses, (...at) =>
    ++calls > HELPER_CALLS_MAX ? undefined : helperAt(...at),
  );
  flows.call(f.root, ARGUMENTS[given]);
  // Another spread may have given the copy an iterator, which can read any field.
  const touched = new Set(uses.touched.map((path) => JSON.stringify(path)));
  const iterated = uses.spread.filter((path) => touched.has(JSON.stringify([...path, AS_LIST])));
  const nested = flows.results.filter((it) => !isFlat(it)).map(({ path }) => path);
  const results = flows.results.map(({ path, layers }) => ({ path, isList: layers.length > 0 }));
  return {
    touched: distinct(uses.touched),
    kept: distinct([...uses.kept, ...iterated, ...nested]),
    results: distinct(results),
    globals: distinct(uses.globals),
    overridden: distinct(uses.overridden),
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
  readonly globals: string[];
  readonly overridden: string[];
  /** Once the record itself is kept, there is nothing more to find. */
  isWhole: boolean;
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
    this.uses.isWhole ||= flow.path.length === 0;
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
    const container = containerOf(flow);
    if (target.type === "ArrayPattern" && container === "list") {
      for (const it of target.elements) {
        if (it?.type === "RestElement") this.#bind(it.argument, flow);
        else if (it) this.#bind(it, contentOf(flow));
      }
      return;
    }
    const [parts, variable] = [partsOfPattern(target), this.#variables.named.get(target)];
    if (parts && container?.startsWith(".")) {
      for (const [name, it] of parts) if (`.${name}` === container) this.#bind(it, contentOf(flow));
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
      return this.#follow(parent, flow);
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
    if (container) return this.#followList(node, parent, flow);
    if (parent.type === "SpreadElement" && isPlainLiteral(around)) {
      this.uses.spread.push(flow.path);
      this.uses.overridden.push(...namesIn(around));
      return this.#follow(around, flow, origin);
    }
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
    if (f === this.#own.root && (!f.generator || isItem || containerOf(flow) === "list"))
      this.results.push(isItem ? listOf(flow) : flow);
    else if (isMapped && !f.generator) this.#follow(this.#variables.parents.get(f)!, listOf(flow));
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
    const { length } = this.uses.globals;
    inner.call(
      tree.root,
      call.arguments.map((it) => (it === node ? flow : undefined)),
    );
    // A helper has another scope than the one in which `Map` is looked up.
    if (this.uses.globals.includes("Map", length)) this.#keep(flow);
    for (const result of inner.results) this.#follow(call, result);
    return true;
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

  /** Or a `Map`. */
  #followList(node: Node, parent: Node, whole: Flow): void {
    const list = containerOf(whole) === "map" ? partOf(whole, "entries") : whole;
    const [around, item] = [this.#variables.parents.get(parent)!, contentOf(list)];
    if (parent.type === "ForOfStatement" && parent.right === node && !parent.await)
      return this.#bind(parent.left, item);
    if (parent.type === "SpreadElement" && around.type === "ArrayExpression")
      return this.#follow(around, list);
    if (isCall(parent) && parent.arguments[0] === node && this.#isArrayFrom(parent.callee)) {
      this.uses.globals.push("Array");
      const [, f] = parent.arguments;
      this.#mappers.add(f);
      return f ? this.call(f, [item]) : this.#follow(parent, list);
    }
    if (!isMember(parent) || parent.object !== node) return this.#keep(list);
    const name = memberName(parent, node) ?? "";
    if (this.#isOnlyRead(parent))
      return /^(length|size)$/.test(name) ? undefined : this.#follow(parent, item);
    const [, params, result] = methodOf(containerOf(whole), name) ?? [];
    if (!params || !isCall(around)) return this.#keep(list);
    const [f, start] = around.arguments;
    this.#fillContents(storeOf(around)?.values ?? [], whole);
    // Without a start, `reduce` begins with an item.
    if (name === "reduce" && (!start || start.type === "SpreadElement")) return this.#keep(list);
    if (/^(sort|reverse|shift|unshift)$/.test(name) && list.path.at(-1) === EACH_ITEM)
      this.uses.touched.push(list.path.with(-1, REORDERED));
    if (name === "map") this.#mappers.add(f);
    if (params.length > 0)
      this.call(
        f,
        params.map((it) => it && partOf(whole, it)),
      );
    if (result) this.#follow(around, partOf(whole, result));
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

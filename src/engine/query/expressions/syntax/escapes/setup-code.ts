/** Recognizes the code that has ended before tasks run, and the containers that it builds. */

import type { Node } from "@babel/types";
import { DatasetObject } from "../../../../../api/dataset/methods.ts";
import { isMember } from "../../../../../base/syntax.ts";
import {
  ANY_KEY,
  below,
  belowExcept,
  MAP_KEY,
  MAP_VALUE,
  type Paths,
} from "../../front-end/changeable.ts";
import { ITERATES } from "../../standard.ts";
import { type Call, type CallGraph, hasSpread } from "../call-graph.ts";
import { isCall, isWritten, memberName } from "../function-code.ts";
import { isReading, setsUp } from "../own-objects.ts";
import type { Variable, Variables } from "../variables.ts";

const GIVES_LIST = /^(Array\.from|Object\.(keys|values|entries))$/;
const GIVES_NEW_LIST = /^(slice|filter|map|flatMap|flat|concat|toSorted|toReversed)$/;
/** So many variables and calls may lie between a list and its maker. */
const DEPTH_MAX = 12;
/** And so many between a dataset and its `from`. */
const CALLS_MAX = 100;

const assignedNames = new WeakMap<object, ReadonlySet<string | undefined>>();

/** A value that is put into a container: a method's argument, or the right side of `=`. */
export interface Addition {
  readonly into: Variable;
  readonly value: Node;
  /** Its place there, as the first step of a path. */
  readonly key: string;
  /** What may change of it, if these paths of the container may. */
  partOf(container: Paths): Paths;
}

export class SetupCode {
  readonly #variables: Variables;
  readonly #calls: CallGraph;

  constructor(variables: Variables, calls: CallGraph) {
    this.#variables = variables;
    this.#calls = calls;
  }

  #parent(node: Node): Node {
    return this.#variables.parents.get(node)!;
  }

  /** Whether the code that declares the variable evaluates this node before it ends. */
  isInSetup(node: Node, { scope }: Variable): boolean {
    const owner = this.#runnerOf(node);
    return (
      owner === this.#runnerOf(scope) && !("generator" in owner && (owner.async || owner.generator))
    );
  }

  /** As `ownerOf`, but a callback of a list belongs to the code around it. */
  #runnerOf(node: Node): Node {
    const owner = this.#variables.ownerOf(node);
    return this.listCallOf(owner) ? this.#runnerOf(this.#parent(owner)) : owner;
  }

  /** Whether it is evaluated while the module loads: by itself, an enum or a namespace. */
  isAtTopLevel(node: Node): boolean {
    const owner = this.#runnerOf(node);
    const call = this.#parent(owner);
    const isCalled = setsUp(call, this.#variables) && isCall(call) && call.callee === owner;
    return owner.type === "Program" || isCalled;
  }

  /** Whether a change of this object is over before tasks run. */
  isBeingBuilt(node: Node): boolean {
    return this.isAtTopLevel(node) || this.#containerAt(node) !== undefined;
  }

  /** The variable of a new container, if this node names it within its setup. */
  #containerAt(node: Node): Variable | undefined {
    const [variable, value] = [this.#variables.named.get(node), this.#variables.fixedValueOf(node)];
    if (!variable || !value || !this.isInSetup(node, variable)) return undefined;
    const isNew =
      value.type === "NewExpression"
        ? /^(Set|Map|Date)$/.test(this.#calls.globalName(value.callee))
        : value.type === "ArrayExpression" || value.type === "ObjectExpression";
    return isNew ? variable : undefined;
  }

  /** What `list.push(a)`, `set.add(a)`, `map.set(a, b)` or `object[name] = a` adds to such a one. */
  additionsTo(node: Node): Addition[] | undefined {
    const [into, member] = [this.#containerAt(node), this.#parent(node)];
    if (!into || !isMember(member) || member.object !== node) return undefined;
    const [name = ANY_KEY, around] = [memberName(member, node), this.#parent(member)];
    if (this.#parent(around).type !== "ExpressionStatement") return undefined;
    const at = (value: Node, key: string, ...except: string[]): Addition => ({
      into,
      value,
      key,
      partOf: (all) => (except.length > 0 ? belowExcept(all, ...except) : below(all, key)),
    });
    if (around.type === "AssignmentExpression" && around.left === member) {
      // A function may get the container as `this`.
      const isCode = /^Function/.test(this.#variables.fixedValueOf(around.right)?.type ?? "");
      const isData = around.operator === "=" && !isCode && !isReading(name) && name !== "__proto__";
      return isData ? [at(around.right, name)] : undefined;
    }
    const isRecord = this.#variables.fixedValueOf(node)!.type === "ObjectExpression";
    if (!isCall(around) || around.callee !== member || isRecord || hasSpread(around))
      return undefined;
    const [first, second] = around.arguments;
    if (name === "set" && first && second)
      return [at(first, MAP_KEY, MAP_VALUE), at(second, ANY_KEY, MAP_KEY)];
    if (name === "push") return around.arguments.map((it) => at(it, ANY_KEY, MAP_KEY, MAP_VALUE));
    return name === "add" && first ? [at(first, ANY_KEY, MAP_VALUE)] : undefined;
  }

  /** Set if this node is the value of an addition. */
  additionOf(node: Node): Addition | undefined {
    const around = this.#parent(node);
    const member = isCall(around) ? around.callee : "left" in around ? around.left : around;
    const all = isMember(member) ? this.additionsTo(member.object) : undefined;
    return all?.find(({ value }) => value === node);
  }

  /** If an array calls this function at once and keeps it nowhere: that call, and its method. */
  listCallOf(f: Node): { call: Call; method: string } | undefined {
    const call = this.#parent(f);
    const isPlain = "generator" in f && !f.async && !f.generator && !("id" in f && f.id);
    if (!isPlain || !isCall(call) || call.arguments[0] !== f || !isMember(call.callee))
      return undefined;
    const method = memberName(call.callee, call.callee.object) ?? "";
    const isStandard = ITERATES.test(method) && !this.#assignedNames.has(method);
    return isStandard && this.isList(call.callee.object) ? { call, method } : undefined;
  }

  /** Those of the properties that the program assigns, and so perhaps a method of an array. */
  get #assignedNames(): ReadonlySet<string | undefined> {
    const { parents } = this.#variables;
    if (!assignedNames.has(parents)) {
      const written = [...parents.keys()].filter(isMember).filter((it) => isWritten(it, parents));
      assignedNames.set(parents, new Set(written.map((it) => memberName(it, it.object))));
    }
    return assignedNames.get(parents)!;
  }

  /** Whether it is an array, or parsed JSON, in which nothing else has an array's methods. */
  isList(given: Node, depth: number = DEPTH_MAX): boolean {
    const node = depth > 0 ? this.#variables.fixedValueOf(given) : undefined;
    if (node === undefined) return false;
    if (node.type === "Identifier") return this.isList(node, depth - 1);
    if (this.isNewList(node, depth) || this.#isParsed(node, depth)) return true;
    if (this.#resultsOfHelper(node)?.every((it) => this.isList(it, depth - 1))) return true;
    const [frozen] = isCall(node) ? node.arguments : [];
    const freezes = isCall(node) && this.#calls.globalName(node.callee) === "Object.freeze";
    return freezes && frozen !== undefined && this.isList(frozen, depth - 1);
  }

  /** Whether it is an array that no other code has yet. */
  isNewList(node: Node, depth: number = DEPTH_MAX): boolean {
    if (!isCall(node)) return node.type === "ArrayExpression" || this.isQueryResult(node);
    const { callee } = node;
    if (GIVES_LIST.test(this.#calls.globalName(callee))) return true;
    if (!isMember(callee)) return false;
    const method = memberName(callee, callee.object) ?? "";
    if (method === "sort" || method === "reverse") return this.isNewList(callee.object, depth);
    return GIVES_NEW_LIST.test(method) && this.isList(callee.object, depth - 1);
  }

  /** Whether it is `await dataset.toArray()`, whose records are decoded for this call. */
  isQueryResult(node: Node): boolean {
    const call = node.type === "AwaitExpression" ? node.argument : undefined;
    return (
      call !== undefined && isCall(call) && this.#methodOfDataset(call, CALLS_MAX) === "toArray"
    );
  }

  #methodOfDataset({ callee }: Call, depth: number): string | undefined {
    const name = isMember(callee) && memberName(callee, callee.object);
    const isOwn = name && Object.hasOwn(DatasetObject.prototype, name);
    return isOwn && !this.#assignedNames.has(name) && this.#isDataset(callee.object, depth - 1)
      ? name
      : undefined;
  }

  /** Whether `from` has made it, or a method of such a value, perhaps within a helper. */
  #isDataset(given: Node, depth: number): boolean {
    const node = depth > 0 ? this.#variables.fixedValueOf(given) : undefined;
    if (node?.type === "Identifier") return this.#isDataset(node, depth - 1);
    if (node === undefined || !isCall(node)) return false;
    if (this.#calls.sheafName(node.callee) === "from") return true;
    const [result, other] = this.#resultsOfHelper(node) ?? [];
    if (result === undefined) return this.#methodOfDataset(node, depth) !== undefined;
    return !other && this.#isDataset(result, depth - 1);
  }

  /** Whether it is parsed JSON, or a field of that which the program never assigns. */
  #isParsed(given: Node, depth: number): boolean {
    const node = depth > 0 ? this.#variables.fixedValueOf(given) : undefined;
    const isParsed = (it: Node) => this.#isParsed(it, depth - 1);
    if (node === undefined || node.type === "Identifier") return !!node && isParsed(node);
    if (isMember(node)) {
      const name = memberName(node, node.object);
      return name !== undefined && !this.#assignedNames.has(name) && isParsed(node.object);
    }
    const isParse = isCall(node) && this.#calls.globalName(node.callee) === "JSON.parse";
    return isParse ? node.arguments.length === 1 : !!this.#resultsOfHelper(node)?.every(isParsed);
  }

  /** What a call of one of the program's functions may give, if any. An async one must be awaited. */
  #resultsOfHelper(node: Node): Node[] | undefined {
    const call = node.type === "AwaitExpression" ? node.argument : node;
    const helper = isCall(call) ? this.#calls.functionOf(call.callee) : undefined;
    if (helper === undefined || helper.generator || (helper.async && call === node))
      return undefined;
    const results = this.#calls.resultsOf(helper);
    return results.length > 0 ? results : undefined;
  }
}

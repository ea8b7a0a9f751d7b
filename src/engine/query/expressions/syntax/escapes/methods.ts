/**
 * Tells which method a call such as `Version.parse(text).compare(other)` means. Its receiver must
 * be one of the program's classes or a new instance of one, and no code may replace the method.
 */

import type { Class, ClassMethod, Function as FunctionNode, Node } from "@babel/types";
import { isMember } from "../../../../../base/syntax.ts";
import { ANY_KEY, OWN_CLASS, type Paths } from "../../front-end/changeable.ts";
import { type CallGraph, isVariadic } from "../call-graph.ts";
import { isCall, isWritten, memberName, nameOf } from "../function-code.ts";
import { instancesIn, selvesIn } from "../own-objects.ts";
import type { Variables } from "../variables.ts";

/** See `escapes.ts`. */
export interface Changes {
  ofClass(node: Node): Paths;
  used(node: Node): Paths;
}

/** The class of an instance, and what may change of it on its way. */
type Instance = readonly [of: Node, paths: Paths];

/** So many variables and results may lie between `new` and the call. */
const DEPTH_MAX = 6;

export class Methods {
  readonly #variables: Variables;
  readonly #calls: CallGraph;
  readonly #changes: Changes;
  readonly #known = new Map<Node, ClassMethod | undefined>();

  constructor(variables: Variables, calls: CallGraph, changes: Changes) {
    this.#variables = variables;
    this.#calls = calls;
    this.#changes = changes;
  }

  /** As `CallGraph.functionOf`, also for a method. */
  functionOf(callee: Node): FunctionNode | undefined {
    if (!isMember(callee)) return this.#calls.functionOf(callee);
    if (!this.#known.has(callee)) {
      // A method whose proof depends on itself is not known.
      this.#known.set(callee, undefined);
      const name = memberName(callee, callee.object);
      if (name !== undefined) this.#known.set(callee, this.#find(callee.object, name));
    }
    return this.#known.get(callee);
  }

  #find(receiver: Node, name: string): ClassMethod | undefined {
    const value = this.#variables.fixedValueOf(receiver);
    if (isBaseClass(value)) return methodIn(value, name, true, this.#changes.ofClass(value));
    if (!this.#calls.definesMethod(name)) return undefined;
    const [of, paths] = this.#instanceOf(receiver, DEPTH_MAX) ?? [];
    const selves = isBaseClass(of) && instancesIn(of, this.#variables);
    if (!selves) return undefined;
    const { parents } = this.#variables;
    const isReplaced = (self: Node, member = parents.get(self)!) =>
      isWritten(member, parents) && (memberName(member, self) ?? name) === name;
    if (selvesIn(of, false).some((it) => isReplaced(it))) return undefined;
    if (!keeps(this.#changes.ofClass(of), "prototype", membersOf(of, true))) return undefined;
    return methodIn(of, name, false, [...paths!, ...selves.flatMap(this.#changes.used)]);
  }

  #instanceOf(node: Node, depth: number): Instance | undefined {
    const variables = this.#variables;
    if (depth === 0) return undefined;
    if (node.type === "NewExpression") {
      const of = variables.fixedValueOf(node.callee);
      return of && [of, []];
    }
    const variable = variables.named.get(node);
    const declarer = variable?.writes.length === 0 && variables.parents.get(variable.id)!;
    if (declarer && declarer.type === "VariableDeclarator" && declarer.init) {
      const [of, paths] = this.#instanceOf(declarer.init, depth - 1) ?? [];
      return of && [of, [...paths!, ...variable.mentions.flatMap(this.#changes.used)]];
    }
    const f = isCall(node) && this.functionOf(node.callee);
    if (!f || f.async || f.generator) return undefined;
    const [first, ...others] = this.#calls
      .resultsOf(f)
      .map((it) => this.#instanceOf(it, depth - 1));
    if (!first || others.some((it) => it?.[0] !== first[0])) return undefined;
    return [first[0], [first, ...others].flatMap((it) => it![1])];
  }
}

function isBaseClass(node: Node | undefined): node is Class {
  return (
    (node?.type === "ClassExpression" || node?.type === "ClassDeclaration") && !node.superClass
  );
}

/** Its methods and fields. One with a computed name has none. */
function membersOf({ body }: Class, isStatic: boolean): [name: string | undefined, Node][] {
  return body.body.flatMap((it): [string | undefined, Node][] =>
    "computed" in it && it.static === isStatic && it.key.type !== "PrivateName"
      ? [[nameOf(it.key, it.computed === true), it]]
      : [],
  );
}

function methodIn(of: Class, name: string, isStatic: boolean, paths: Paths) {
  const members = membersOf(of, isStatic);
  const [[, only] = [], other] = members.filter(([each = name]) => each === name);
  const isPlain = only?.type === "ClassMethod" && only.kind === "method" && !only.computed;
  return isPlain && !other && !isVariadic(only) && keeps(paths, name, members) ? only : undefined;
}

/** Whether the object keeps this property, and only its own methods get it as `this`. */
function keeps(paths: Paths, name: string, members: ReturnType<typeof membersOf>): boolean {
  const isMethod = (key: string) =>
    members.some(([each, it]) => `${each}()` === key && it.type === "ClassMethod");
  return paths.every(
    ([key = ANY_KEY]) =>
      key === OWN_CLASS || (key.endsWith("()") ? isMethod(key) : key !== ANY_KEY && key !== name),
  );
}

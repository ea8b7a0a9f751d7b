/**
 * Escape analysis: finds the parts of a variable's value that may change while tasks run. It
 * follows the value forwards to all its uses, and backwards to where it was made, through
 * variables, literals and the program's own functions. `front-end/captured.ts` checks the resulting
 * paths against the real value, in which most of them lead to primitives.
 *
 * What always holds: a value that goes to other code, or comes from there, may change.
 */

import type { Function as FunctionNode, Node } from "@babel/types";
import {
  ALL,
  ANY_KEY,
  below,
  ifAny,
  inside,
  itemOf,
  iterated,
  NONE,
  OWN_CLASS,
  once,
  PARTS,
  type Paths,
} from "../front-end/changeable.ts";
import { givesPrimitive, ITERATES, MUTATES, REARRANGES } from "../standard.ts";
import { type Call, CallGraph, hasSpread } from "./call-graph.ts";
import { isCall, isWritten, memberName, nameOf } from "./function-code.ts";
import { Methods } from "./methods.ts";
import {
  hasThis,
  instancesIn,
  isClosedClass,
  isReading,
  lineageOf,
  namespaceOf,
  selvesIn,
  setsUp,
} from "./own-objects.ts";
import { COPIES, DETACHES, GIVES_ELEMENT, KEEPS_ELEMENTS, ONLY_LOOKS } from "./sharing-calls.ts";
import type { Variable, Variables } from "./variables.ts";

export class Escapes {
  readonly #variables: Variables;
  readonly #calls: CallGraph;
  readonly #methods: Methods;
  readonly #uses = new Map<object, Paths>();
  readonly #origins = new Map<object, Paths>();

  constructor(variables: Variables) {
    this.#variables = variables;
    this.#calls = new CallGraph(variables);
    this.#methods = new Methods(variables, this.#calls, {
      ofClass: (it) => this.#ofClass(it),
      used: (it) => this.#used(it),
    });
  }

  /** Whether all assignments are in the code that declares it, which has ended before tasks run. */
  isFixed(variable: Variable): boolean {
    if (this.#calls.sheafName(variable.id) !== undefined) return true;
    const isImport = this.#parent(variable.id).type.startsWith("Import");
    return !isImport && variable.writes.every((it) => this.#isInSetup(it, variable));
  }

  changeable(variable: Variable): Paths {
    return once(this.#origins, variable, () => {
      const namespace = namespaceOf(variable, this.#variables);
      if (namespace) return namespace.flatMap((it) => this.#used(it));
      if (variable.writes.length > 0) return ALL;
      const declarer = this.#parent(variable.id);
      if (declarer.type.startsWith("Class")) return this.#ofClass(declarer);
      return [...this.#bound(variable.id), ...this.#given(variable.id)];
    });
  }

  #ofClass(node: Node): Paths {
    if (!isClosedClass(node, this.#variables)) return ALL;
    return [
      [OWN_CLASS],
      ...(node.id ? this.#bound(node.id) : NONE),
      ...(node.type === "ClassExpression" ? this.#used(node) : NONE),
      ...selvesIn(node, true).flatMap((it) => this.#used(it)),
      ...node.body.body.flatMap((it) =>
        it.type === "ClassProperty" && it.static && it.value
          ? inside(nameOf(it.key, it.computed) ?? ANY_KEY, this.#made(it.value))
          : NONE,
      ),
    ];
  }

  /** Others may have the objects in its fields. */
  #ofInstance(node: Node | undefined): Paths {
    const paths = lineageOf(node, this.#variables)?.flatMap((it) => {
      if (this.#ofClass(it).some(([key = ANY_KEY]) => /^(\*|prototype)$/.test(key))) return ALL;
      return instancesIn(it, this.#variables)?.flatMap((self) => this.#used(self)) ?? ALL;
    });
    return paths ? [[OWN_CLASS], ...PARTS, ...paths] : ALL;
  }

  #parent(node: Node): Node {
    return this.#variables.parents.get(node)!;
  }

  #isInSetup(node: Node, { scope }: Variable): boolean {
    const owner = this.#variables.ownerOf(node);
    return (
      owner === this.#variables.ownerOf(scope) &&
      !("generator" in owner && (owner.async || owner.generator))
    );
  }

  /** Whether a change of this object is over before tasks run. */
  #isBeingBuilt(node: Node): boolean {
    const owner = this.#variables.ownerOf(node);
    const call = this.#parent(owner);
    const isCalled = setsUp(call, this.#variables) && isCall(call) && call.callee === owner;
    if (owner.type === "Program" || isCalled) return true;
    const [variable, value] = [this.#variables.named.get(node), this.#variables.fixedValueOf(node)];
    if (!variable || !value || !this.#isInSetup(node, variable)) return false;
    if (value.type === "NewExpression")
      return /^(Set|Map|Date)$/.test(this.#calls.globalName(value.callee));
    return value.type === "ArrayExpression" || value.type === "ObjectExpression";
  }

  /** What may change because of the place where this expression stands. */
  #used(node: Node): Paths {
    const parent = this.#parent(node);
    if (ONLY_LOOKS.test(parent.type) || ("test" in parent && parent.test === node)) return NONE;
    if ("superClass" in parent) return this.#ofClass(parent);
    switch (parent.type) {
      case "MemberExpression":
      case "OptionalMemberExpression":
        return parent.object === node ? this.#member(node, parent) : NONE;
      case "LogicalExpression":
      case "ConditionalExpression":
      case "SequenceExpression":
      case "AwaitExpression":
        return this.#used(parent);
      case "TemplateLiteral":
        return this.#parent(parent).type === "TaggedTemplateExpression" ? ALL : NONE;
      case "VariableDeclarator":
        return this.#bound(parent.id);
      case "AssignmentPattern":
        return this.#bound(parent.left);
      case "ForOfStatement":
        return parent.left.type === "VariableDeclaration"
          ? iterated(this.#bound(parent.left.declarations[0]!.id))
          : PARTS;
      case "SpreadElement":
        return PARTS;
      case "ArrayExpression":
        return below(this.#used(parent), ANY_KEY);
      case "ObjectProperty": {
        const [literal, name] = [this.#parent(parent), nameOf(parent.key, parent.computed)];
        if (literal.type !== "ObjectExpression" || name === "__proto__") return ALL;
        return hasThis(literal) ? ALL : below(this.#used(literal), name ?? ANY_KEY);
      }
      case "ReturnStatement":
      case "ArrowFunctionExpression": {
        const f = this.#variables.ownerOf(parent) as FunctionNode;
        return once(this.#uses, f, () => this.#returned(f));
      }
      default:
        return isCall(parent) || parent.type === "NewExpression"
          ? this.#argument(node, parent)
          : ALL;
    }
  }

  #member(node: Node, member: Node): Paths {
    const [name = ANY_KEY, around] = [memberName(member, node), this.#parent(member)];
    if (around.type === "TaggedTemplateExpression") return ALL;
    if (isWritten(member, this.#variables.parents))
      return this.#isBeingBuilt(node) && !isReading(name) ? [[name]] : ALL;
    if (!isCall(around) || around.callee !== member) return inside(name, this.#used(member));
    // It may also be a method of the program's, which the real value shows.
    if (givesPrimitive(name)) return NONE;
    if (MUTATES.test(name) && this.#isBeingBuilt(node)) {
      const added = /^(push|set)$/.test(name) ? around.arguments : undefined;
      const ofItems = added?.flatMap((it) => this.#made(it)) ?? [[]];
      return [...inside(ANY_KEY, ofItems), ...this.#used(around)];
    }
    if (REARRANGES.test(name)) return PARTS;
    const given = GIVES_ELEMENT.test(name)
      ? this.#used(around)
      : KEEPS_ELEMENTS.test(name)
        ? below(
            this.#used(around).filter(([key]) => key !== "length"),
            ANY_KEY,
          )
        : undefined;
    if (!ITERATES.test(name)) return given ? inside(ANY_KEY, given) : [[`${name}()`]];
    // A further parameter gets the container itself.
    const { params } = (around.arguments[0] && this.#calls.functionOf(around.arguments[0])) ?? {};
    if (!params || params.length > (name === "reduce" ? 3 : 2)) return ALL;
    // Without a start, the first item is the state.
    if (name === "reduce" && (around.arguments.length < 2 || hasSpread(around))) return PARTS;
    const ofItems = params.slice(Number(name === "reduce")).flatMap((it) => this.#bound(it));
    return inside(ANY_KEY, [...(given ?? NONE), ...ofItems]);
  }

  #argument(node: Node, call: Call): Paths {
    if (call.callee === node) return NONE;
    const [name, isOnly] = [this.#calls.globalName(call.callee), call.arguments.length === 1];
    if (DETACHES.test(name) || (givesPrimitive(name) && (isOnly || name !== "JSON.stringify")))
      return NONE;
    if (COPIES.test(name)) return isOnly ? ifAny(this.#used(call)) : PARTS;
    if (name === "Object.freeze") return this.#used(call);
    const f = isCall(call) && !hasSpread(call) ? this.#methods.functionOf(call.callee) : undefined;
    const parameter = f?.params[call.arguments.indexOf(node as never)];
    return parameter ? this.#bound(parameter) : f ? NONE : ALL;
  }

  #returned(f: FunctionNode): Paths {
    const calls = f.generator ? undefined : this.#calls.callsOf(f);
    const isAwaited = (call: Node) => this.#parent(call).type === "AwaitExpression";
    return calls && (!f.async || calls.every(isAwaited))
      ? calls.flatMap((it) => this.#used(it))
      : ALL;
  }

  /** What may change of a value that is bound to this pattern. */
  #bound(pattern: Node): Paths {
    if (pattern.type === "AssignmentPattern") return this.#bound(pattern.left);
    if (pattern.type === "ArrayPattern")
      return iterated(pattern.elements.flatMap((it) => (it ? this.#bound(it) : NONE)));
    if (pattern.type === "ObjectPattern")
      return pattern.properties.flatMap((it) =>
        it.type === "RestElement"
          ? PARTS
          : inside(nameOf(it.key, it.computed) ?? ANY_KEY, this.#bound(it.value)),
      );
    const variable = this.#variables.named.get(pattern);
    if (variable === undefined || variable.writes.length > 0) return ALL;
    return once(this.#uses, variable, () => variable.mentions.flatMap((it) => this.#used(it)));
  }

  /** What others may change of the value that this pattern gets. */
  #given(pattern: Node): Paths {
    const parent = this.#parent(pattern);
    if (parent.type === "RestElement") return PARTS;
    if (parent.type === "ArrayPattern") return itemOf(this.#given(parent));
    if (parent.type === "AssignmentPattern")
      return [...this.#given(parent), ...this.#made(parent.right)];
    if (parent.type === "ObjectProperty") {
      const whole = this.#parent(parent);
      return below(
        [...this.#given(whole), ...this.#bound(whole)],
        nameOf(parent.key, parent.computed) ?? ANY_KEY,
      );
    }
    if (parent.type === "VariableDeclarator") {
      const loop = this.#parent(this.#parent(parent));
      return parent.init
        ? this.#made(parent.init)
        : loop.type === "ForOfStatement"
          ? itemOf(this.#made(loop.right))
          : ALL;
    }
    const f = this.#calls.functionOf(parent);
    const index = f?.params.indexOf(pattern as never) ?? -1;
    if (!f || index < 0) return ALL;
    if (this.#calls.getsParams(f)) return NONE;
    const argumentOf = ({ arguments: all }: Call) => (all[index] ? this.#made(all[index]) : NONE);
    return this.#calls.callsOf(f)?.flatMap((it) => (hasSpread(it) ? ALL : argumentOf(it))) ?? ALL;
  }

  /** What others may change of the value of this expression. */
  #made(node: Node): Paths {
    if (/Literal$|^(Unary|Binary|Update)Expression$/.test(node.type)) return NONE;
    switch (node.type) {
      case "Identifier": {
        const variable = this.#variables.named.get(node);
        return variable ? this.changeable(variable) : ALL;
      }
      case "ClassExpression":
        return this.#ofClass(node);
      case "MemberExpression":
      case "OptionalMemberExpression":
        return below(this.#made(node.object), memberName(node, node.object) ?? ANY_KEY);
      case "LogicalExpression":
        return [...this.#made(node.left), ...this.#made(node.right)];
      case "ConditionalExpression":
        return [...this.#made(node.consequent), ...this.#made(node.alternate)];
      case "AwaitExpression":
        return this.#made(node.argument);
      case "ArrayExpression":
        return inside(
          ANY_KEY,
          node.elements.flatMap((it) => (it ? this.#made(it) : NONE)),
        );
      case "ObjectExpression":
        if (hasThis(node)) return ALL;
        return node.properties.flatMap((it) => {
          if (it.type === "SpreadElement") return PARTS;
          const name = nameOf(it.key, it.computed) ?? ANY_KEY;
          return name === "__proto__"
            ? ALL
            : inside(name, this.#made("value" in it ? it.value : it));
        });
      default:
        return isCall(node) || node.type === "NewExpression" ? this.#result(node) : ALL;
    }
  }

  #result(call: Call): Paths {
    const {
      callee,
      arguments: [first, second],
    } = call;
    const name = this.#calls.globalName(callee);
    // A clone has an object in as many places as the original.
    if (name === "structuredClone") return PARTS;
    if (DETACHES.test(name) || (name === "JSON.parse" && !second)) return NONE;
    if (name === "Array.from" && second) return inside(ANY_KEY, this.#givenBy(second));
    if (COPIES.test(name)) return second ? PARTS : ifAny(first ? this.#made(first) : NONE);
    if (name === "Object.freeze" && first) return this.#made(first);
    if ("object" in callee && isCall(call) && !this.#methods.functionOf(callee)) {
      const method = memberName(callee, callee.object) ?? "";
      const owner = this.#made(callee.object);
      if (
        owner.some(([key]) =>
          key === undefined || key === OWN_CLASS
            ? this.#calls.definesMethod(method)
            : key === method,
        )
      )
        return ALL;
      if (method === "sort" || method === "reverse") return [...PARTS, ...owner];
      // The `map` of an unknown object may keep what its callback gives.
      if (method === "map" && first && owner.every(({ length }) => length > 0))
        return inside(ANY_KEY, this.#givenBy(first));
      return /^(split|map|flatMap|concat)$/.test(method) || KEEPS_ELEMENTS.test(method)
        ? PARTS
        : ALL;
    }
    if (!isCall(call)) return this.#ofInstance(this.#variables.fixedValueOf(callee));
    return this.#givenBy(callee);
  }

  /** What others may change of the results of a function. */
  #givenBy(callee: Node): Paths {
    const f = this.#methods.functionOf(callee);
    if (!f || f.generator) return ALL;
    return once(this.#origins, f, () => this.#calls.resultsOf(f).flatMap((it) => this.#made(it)));
  }
}

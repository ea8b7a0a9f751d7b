/**
 * Escape analysis: finds the parts of a variable's value that may change while tasks run. It
 * follows the value forwards to all its uses (`forward-flow.ts`), and here backwards to its origins,
 * through variables, literals, copies and the program's own functions. `front-end/captured.ts`
 * checks the resulting paths against the real value, in which most of them lead to primitives.
 *
 * What always holds: a value that goes to other code, or comes from there, may change.
 */

import type { Class, Node } from "@babel/types";
import { isMember } from "../../../../../base/syntax.ts";
import {
  ALL,
  ANY_KEY,
  below,
  inside,
  itemOf,
  listItemOf,
  MAP_KEY,
  NONE,
  OWN_CLASS,
  once,
  PARTS,
  type Paths,
  sharedParts,
} from "../../front-end/changeable.ts";
import { type Call, CallGraph, hasSpread } from "../call-graph.ts";
import { isCall, memberName, nameOf } from "../function-code.ts";
import {
  hasThis,
  instancesIn,
  isClosedClass,
  lineageOf,
  namespaceOf,
  selvesIn,
} from "../own-objects.ts";
import type { Variable, Variables } from "../variables.ts";
import { ForwardFlow, indexIn } from "./forward-flow.ts";
import { Methods } from "./methods.ts";
import { SetupCode } from "./setup-code.ts";
import { COPIES, DETACHES, KEEPS_ELEMENTS } from "./sharing-calls.ts";

export class Escapes {
  readonly #variables: Variables;
  readonly #calls: CallGraph;
  readonly #setup: SetupCode;
  readonly #methods: Methods;
  readonly #flow: ForwardFlow;
  readonly #origins = new Map<object, Paths>();

  constructor(variables: Variables) {
    const ofClass = (it: Node) => this.#ofClass(it);
    this.#variables = variables;
    this.#calls = new CallGraph(variables);
    this.#setup = new SetupCode(variables, this.#calls);
    this.#methods = new Methods(variables, this.#calls, {
      ofClass,
      used: (it) => this.#flow.used(it),
    });
    this.#flow = new ForwardFlow(variables, this.#calls, this.#setup, {
      ofClass,
      made: (it) => this.#made(it),
      functionOf: (it) => this.#methods.functionOf(it),
    });
  }

  /** Whether all assignments are in the code that declares it, which has ended before tasks run. */
  isFixed(variable: Variable): boolean {
    if (this.#calls.sheafName(variable.id) !== undefined) return true;
    const isImport = this.#parent(variable.id).type.startsWith("Import");
    return !isImport && variable.writes.every((it) => this.#setup.isInSetup(it, variable));
  }

  changeable(variable: Variable): Paths {
    return once(this.#origins, variable, () => {
      const namespace = namespaceOf(variable, this.#variables);
      if (namespace) return namespace.flatMap((it) => this.#flow.used(it));
      if (variable.writes.length > 0) return ALL;
      const declarer = this.#parent(variable.id);
      if (declarer.type.startsWith("Class")) return this.#ofClass(declarer);
      return [
        ...this.#flow.bound(variable.id),
        ...this.#given(variable.id),
        ...this.#added(variable),
      ];
    });
  }

  #ofClass(node: Node): Paths {
    if (!isClosedClass(node, this.#variables)) return ALL;
    return [
      [OWN_CLASS],
      ...(node.id ? this.#flow.bound(node.id) : NONE),
      ...(node.type === "ClassExpression" ? this.#flow.used(node) : NONE),
      ...selvesIn(node, true).flatMap((it) => this.#flow.used(it)),
      ...node.body.body.flatMap((it) =>
        it.type === "ClassProperty" && it.static && it.value
          ? inside(nameOf(it.key, it.computed) ?? ANY_KEY, this.#made(it.value))
          : NONE,
      ),
    ];
  }

  /** Others may have the objects in its fields. */
  #ofInstance(node: Node | undefined): Paths {
    const lineage = lineageOf(node, this.#variables);
    if (lineage === undefined) return ALL;
    const changedBy = (it: Class): Paths => {
      if (this.#ofClass(it).some(([key = ANY_KEY]) => /^(\*|prototype)$/.test(key))) return ALL;
      return instancesIn(it, this.#variables)?.flatMap((self) => this.#flow.used(self)) ?? ALL;
    };
    // A static field may hold an instance of its own class.
    return once(this.#origins, node!, () => [[OWN_CLASS], ...PARTS, ...lineage.flatMap(changedBy)]);
  }

  #parent(node: Node): Node {
    return this.#variables.parents.get(node)!;
  }

  /** What others may change of the values that are added to a new container. */
  #added({ mentions }: Variable): Paths {
    return mentions
      .flatMap((it) => this.#setup.additionsTo(it) ?? [])
      .flatMap(({ value, key }) => inside(key, this.#made(value)));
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
        [...this.#given(whole), ...this.#flow.bound(whole)],
        nameOf(parent.key, parent.computed) ?? ANY_KEY,
      );
    }
    if (parent.type === "VariableDeclarator") {
      const loop = this.#parent(this.#parent(parent));
      return parent.init
        ? this.#made(parent.init)
        : loop.type === "ForOfStatement"
          ? this.#itemOf(loop.right)
          : ALL;
    }
    const f = this.#calls.functionOf(parent);
    const index = f?.params.indexOf(pattern as never) ?? -1;
    if (!f || index < 0) return ALL;
    if (this.#calls.getsParams(f)) return NONE;
    const { call, method } = this.#setup.listCallOf(f) ?? {};
    if (call && isMember(call.callee) && index === Number(method === "reduce"))
      return listItemOf(this.#ofOperand(call.callee.object));
    const argumentOf = ({ arguments: all }: Call) => (all[index] ? this.#made(all[index]) : NONE);
    return this.#calls.callsOf(f)?.flatMap((it) => (hasSpread(it) ? ALL : argumentOf(it))) ?? ALL;
  }

  /** A callback may keep the items of a list that no variable has. */
  #ofOperand(node: Node): Paths {
    return [...this.#made(node), ...this.#flow.used(node)];
  }

  /** What others may change of the items that this expression gives to a loop. */
  #itemOf(node: Node): Paths {
    return (this.#setup.isList(node) ? listItemOf : itemOf)(this.#made(node));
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
        return this.#setup.isQueryResult(node) ? NONE : this.#made(node.argument);
      case "ArrayExpression":
        return node.elements.flatMap((it) => {
          if (it?.type === "SpreadElement") return inside(ANY_KEY, this.#itemOf(it.argument));
          return it ? inside(indexIn(node, it), this.#made(it)) : NONE;
        });
      case "ObjectExpression":
        if (hasThis(node, this.#variables)) return ALL;
        return node.properties.flatMap((it) => {
          if (it.type === "SpreadElement") return sharedParts(this.#made(it.argument));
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
    if (name === "Map.groupBy" && first && this.#setup.isList(first))
      return [[MAP_KEY], ...inside(ANY_KEY, inside(ANY_KEY, listItemOf(this.#ofOperand(first))))];
    const copy = COPIES.get(name);
    if (copy && (second || !first)) return second ? PARTS : NONE;
    if (copy) return copy.ofResult(this.#made(first!), this.#itemOf(first!));
    if (name === "Object.freeze" && first) return this.#made(first);
    if (isMember(callee) && isCall(call) && !this.#methods.functionOf(callee)) {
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
      const ofList =
        this.#setup.isList(callee.object) && this.#ofListMethod(call, method, callee.object);
      if (ofList) return ofList;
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

  /** What others may change of the result of an array's method. */
  #ofListMethod(call: Call, method: string, list: Node): Paths | undefined {
    const [f, start] = [
      call.arguments[0] && this.#calls.functionOf(call.arguments[0]),
      call.arguments[1],
    ];
    const items = inside(ANY_KEY, listItemOf(this.#ofOperand(list)));
    if (KEEPS_ELEMENTS.test(method)) return items;
    if (/^(sort|reverse)$/.test(method)) return this.#setup.isNewList(call) ? items : undefined;
    if (method === "flat") return PARTS;
    if (!f || !this.#setup.listCallOf(f)) return undefined;
    if (method === "map") return inside(ANY_KEY, this.#givenBy(f));
    if (method !== "reduce" || !start || !f.params[0]) return undefined;
    const states = this.#calls.resultsOf(f).filter((it) => !this.#flow.isStateOf(f, it));
    const made = [start, ...states].flatMap((it) => this.#made(it));
    return [...PARTS, ...this.#flow.bound(f.params[0]), ...made];
  }

  /** What others may change of the results of a function. */
  #givenBy(callee: Node): Paths {
    const f = this.#methods.functionOf(callee);
    if (!f || f.generator) return ALL;
    return once(this.#origins, f, () => this.#calls.resultsOf(f).flatMap((it) => this.#made(it)));
  }
}

/**
 * Finds the lineage of a function in its code. It follows parameters, destructuring, constants,
 * member access, literals, spreads, `?:` and `??`. Anything else is a computed value.
 */

import type { Node } from "@babel/types";
import { usesIn } from "../../expressions/field-uses.ts";
import {
  codeOf,
  type FunctionCode,
  isWritten,
  memberName,
  nameOf,
  resultOf,
} from "../../expressions/function-code.ts";
import type { FieldUse, Path } from "../../expressions/uses.ts";
import { COMPUTED, input, type Lineage, MISSING, type ObjectPart, type Origin } from "./lineage.ts";

export function functionLineage(f: object): Lineage {
  const code = codeOf(f);
  if (code === undefined) return { result: COMPUTED, escaped: [[]] };
  const finder = new OriginFinder(code);
  const result = finder.originOf(resultOf(code));
  return { result, escaped: escapedIn(usesIn(code, finder.copied) ?? "kept", []) };
}

function escapedIn(use: FieldUse, path: Path): Path[] {
  if (typeof use !== "object") return use === "kept" ? [path] : [];
  return [...use].flatMap(([name, inner]) => escapedIn(inner, [...path, name]));
}

class OriginFinder {
  /** The expressions whose values only go into the result. */
  readonly copied = new Set<Node>();
  readonly #code: FunctionCode;
  readonly #variables = new Map<string, Origin>();

  constructor(code: FunctionCode) {
    this.#code = code;
    const { params, body } = code.root;
    this.#bind(params[0], input());
    for (const statement of body.type === "BlockStatement" ? body.body : []) {
      if (statement.type !== "VariableDeclaration" || statement.kind === "var") continue;
      for (const { id, init } of statement.declarations) this.#bind(id, this.#named(init));
    }
  }

  originOf(node: Node | null | undefined): Origin {
    const all = (nodes: readonly (Node | null)[]) => nodes.map((each) => this.originOf(each));
    switch (node?.type) {
      case "NullLiteral":
        return MISSING;
      case "UnaryExpression":
        return node.operator === "void" ? MISSING : COMPUTED;
      case "ConditionalExpression":
        return { kind: "either", items: all([node.consequent, node.alternate]) };
      case "LogicalExpression":
        return node.operator === "??"
          ? { kind: "either", items: all([node.left, node.right]) }
          : COMPUTED;
      case "ArrayExpression":
        if (node.elements.some((each) => each?.type === "SpreadElement")) return COMPUTED;
        return { kind: "tuple", items: all(node.elements) };
      case "ObjectExpression": {
        const parts = node.properties.map((property) => this.#partOf(property));
        if (parts.some(({ name }) => name === undefined)) return { kind: "object", parts };
        // An object has the names that are integers first.
        const byName = Object.fromEntries(parts.map((part) => [part.name!, part]));
        return { kind: "object", parts: Object.values(byName) };
      }
      default: {
        const origin = this.#named(node);
        if (origin !== COMPUTED) this.copied.add(node!);
        return origin;
      }
    }
  }

  #partOf(property: Node): ObjectPart {
    if (property.type === "SpreadElement") return { origin: this.originOf(property.argument) };
    if (property.type !== "ObjectProperty") return { origin: COMPUTED };
    const name = nameOf(property.key, property.computed);
    const isField = name !== undefined && name !== "__proto__";
    return isField ? { name, origin: this.originOf(property.value) } : { origin: COMPUTED };
  }

  /** The origin of a variable, or of a member of one. */
  #named(node: Node | null | undefined): Origin {
    if (node?.type === "Identifier") return this.#variables.get(node.name) ?? COMPUTED;
    if (!node || !("object" in node)) return COMPUTED;
    return member(this.#named(node.object), memberName(node, node.object));
  }

  #bind(pattern: Node | null | undefined, origin: Origin): void {
    if (pattern?.type === "Identifier") {
      const { mentionsOf, parents } = this.#code;
      const isRebound = (mention: Node) =>
        isWritten(mention, parents) || (parents.get(mention) as { id?: Node }).id === mention;
      if (!mentionsOf(pattern).some(isRebound)) this.#variables.set(pattern.name, origin);
    } else if (pattern?.type === "ArrayPattern") {
      for (const [index, each] of pattern.elements.entries())
        this.#bind(each, member(origin, String(index)));
    } else if (pattern?.type === "ObjectPattern") {
      const except: string[] = [];
      for (const each of pattern.properties) {
        // With a rest, the whole object counts as escaped, so changes to the copy are covered.
        if (each.type === "RestElement")
          return this.#bind(each.argument, { kind: "object", parts: [{ origin, except }] });
        const name = nameOf(each.key, each.computed);
        if (name === undefined) return;
        except.push(name);
        this.#bind(each.value, member(origin, name));
      }
    }
  }
}

function member(origin: Origin, name: string | undefined): Origin {
  return origin.kind === "input" && name !== undefined ? input(...origin.path, name) : COMPUTED;
}

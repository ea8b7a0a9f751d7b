/** Resolves the names in a function or a module to their variables, with eslint-scope. */

import type { Identifier, Node } from "@babel/types";
import { analyze } from "eslint-scope";
import { type CodeTree, isWritten, type Parents } from "./function-code.ts";

export interface Variable {
  readonly id: Identifier;
  /** The function, block or program in which it is visible. */
  readonly scope: Node;
  /** All other places that mean it. */
  readonly mentions: readonly Identifier[];
  /** Those that assign it, or declare it again. */
  readonly writes: readonly Identifier[];
  /** "var", "let" or "const", if one of them declares it. */
  readonly keyword: string | undefined;
}

/** The nodes whose code runs at another time than the code around them. */
const OWNERS = /^(Program|(Arrow)?Function(Expression|Declaration)|\w+Method|Class\w*Property)$/;

export class Variables {
  readonly parents: Parents;
  /** What each name in the code means; undefined if the code does not declare it. */
  readonly named: Map<Node, Variable | undefined> = new Map();

  constructor({ root, parents, foreign }: CodeTree) {
    this.parents = parents;
    const body = root.type === "Program" ? root.body : [root];
    const program = { type: "Program", body: asEstree(body), original: root };
    const options = { ecmaVersion: 2025, sourceType: "module", ignoreEval: true } as const;
    const { scopes } = analyze(program as never, options);
    for (const { references } of scopes)
      for (const { identifier } of references) this.named.set(originalOf(identifier), undefined);
    for (const { identifiers, references, defs, scope } of scopes.flatMap((it) => it.variables)) {
      const [id, ...again] = identifiers.map(originalOf);
      if (id === undefined || (scope.type === "module" && foreign?.has(id.name))) continue;
      // A class has a second variable for the mentions in its body.
      const outer = this.named.get(id);
      const used = references.map(({ identifier }) => originalOf(identifier));
      const mentions = [...new Set([...(outer?.mentions ?? []), ...again, ...used])].filter(
        (it) => it !== id,
      );
      const writes = mentions.filter((it) => again.includes(it) || isWritten(it, parents));
      const keyword = defs.find((it) => it.type === "Variable")?.parent.kind;
      const variable = {
        id,
        scope: outer?.scope ?? originalOf(scope.block),
        mentions,
        writes,
        keyword,
      };
      for (const each of [id, ...mentions]) this.named.set(each, variable);
    }
  }

  /** The expression or function that a variable has for all its life; any other node itself. */
  fixedValueOf(node: Node): Node | undefined {
    if (node.type !== "Identifier") return node;
    const variable = this.named.get(node);
    if (variable === undefined || variable.writes.length > 0) return undefined;
    const declarer = this.parents.get(variable.id)!;
    if (!("id" in declarer) || declarer.id !== variable.id) return undefined;
    return declarer.type === "VariableDeclarator" ? (declarer.init ?? undefined) : declarer;
  }

  /** The function or the program that evaluates a node; a function owns itself. */
  ownerOf(node: Node): Node {
    const parent = this.parents.get(node)!;
    return OWNERS.test(node.type) || parent === node ? node : this.ownerOf(parent);
  }
}

export function isWithin(node: Node, outer: Node): boolean {
  return node.start! >= outer.start! && node.end! <= outer.end!;
}

const ESTREE_TYPES: Readonly<Record<string, string>> = {
  ObjectProperty: "Property",
  ObjectMethod: "Property",
  ClassMethod: "MethodDefinition",
  ClassPrivateMethod: "MethodDefinition",
  ClassProperty: "PropertyDefinition",
  ClassPrivateProperty: "PropertyDefinition",
  ClassAccessorProperty: "PropertyDefinition",
  OptionalMemberExpression: "MemberExpression",
  OptionalCallExpression: "CallExpression",
  PrivateName: "PrivateIdentifier",
};

/** Babel's tree differs from the standard one in a few nodes. */
function asEstree(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asEstree);
  const node = value as Node | null | undefined;
  if (typeof node?.type !== "string") return value;
  const copy: Record<string, unknown> = {};
  for (const [name, part] of Object.entries(node)) copy[name] = asEstree(part);
  copy.range = [node.start, node.end];
  Object.defineProperty(copy, "original", { value: node });
  const type = ESTREE_TYPES[node.type] ?? node.type;
  if (!node.type.endsWith("Method")) return Object.assign(copy, { type });
  const { key, computed } = copy;
  return { type, key, computed, value: Object.assign(copy, { type: "FunctionExpression" }) };
}

function originalOf(node: object): Identifier {
  return (node as { original: Identifier }).original;
}

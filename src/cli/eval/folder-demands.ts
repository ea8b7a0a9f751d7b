/** What the code around a value from a folder's name shows about the type that it expects. */

import type { Node } from "@babel/types";
import { childrenOf, isMember } from "../../base/syntax.ts";
import { memberName, nameOf } from "../../engine/query/expressions/syntax/function-code.ts";
import type { Variables } from "../../engine/query/expressions/syntax/variables.ts";
import type { Shape } from "./shapes.ts";
import type { ValueShape } from "./value-mistakes.ts";

/**
 * - `type`: with a string, the code fails or gives a wrong result.
 * - `either`: it gives the same result with both.
 * - `unclear`: it gets a string, but may be meant for the type.
 * - `other`: nothing is known.
 */
export type Demand = "type" | "either" | "unclear" | "other";

type Shapes = ReadonlyMap<Node, Shape>;
type Family = "number" | "date" | "boolean" | "string";

const ARITHMETIC = /^([-*/%&|^~]|\*\*|<<|>>>?)$/;
const GIVES_NUMBER =
  /^(Number|BigInt|parse(Int|Float)|(Math|Date)\.\w+)$|\.get(UTC)?(Time|FullYear|Month|Date|Day)$/;
const GIVES_STRING = /^String$|\.(to\w*String|toJSON|to\w+Case|substring|join|padStart|trim)$/;

export function demandOn(
  node: Node,
  { kind, column }: ValueShape,
  variables: Variables,
  shapes: Shapes,
): Demand {
  const parent = variables.parents.get(node)!;
  const own = kind === "bigint" ? "number" : kind;
  const areOwn = (all: readonly Node[]) =>
    all.length > 0 && all.every((it) => familyOf(it, variables, shapes) === own);
  // JavaScript converts the string of a number by itself, and a bigint mixes with no number.
  const asNumber = kind === "number" ? "either" : kind === "bigint" ? "other" : "type";
  // The strings "false" and "0" are truthy.
  if (isCondition(node, variables)) {
    if (kind === "boolean") return "type";
    return column?.folders?.some((it) => Number(it) === 0) ? "unclear" : "either";
  }
  const member = memberName(parent, node);
  if (member !== undefined) {
    const prototype = kind === "date" ? Date.prototype : own === "number" ? Number.prototype : {};
    // A setter would change the value that all rows of a folder share.
    const isOwn = member in prototype && !(member in String.prototype) && !/^set/.test(member);
    return isOwn ? "type" : "other";
  }
  switch (parent.type) {
    case "UnaryExpression":
      return /^[-+~]$/.test(parent.operator) ? asNumber : "other";
    case "LogicalExpression":
      if (kind !== "boolean") return "other";
      // Elsewhere the value goes on, as in `row.paid || "unknown"`.
      if (parent.operator === "??" && isCondition(parent, variables)) return "type";
      return parent.operator === "&&" && parent.left === node ? "type" : "unclear";
    case "SwitchStatement":
      return own !== "date" && areOwn(parent.cases.flatMap((it) => it.test ?? []))
        ? "type"
        : "other";
    case "CallExpression": {
      const { callee } = parent;
      const name = calleeName(callee);
      if (/^(Number|Math\.\w+)$/.test(name)) return asNumber;
      if (/^(day|week|month)In$/.test(name) && kind === "date") return "type";
      if (!isMember(callee) || !/\.(includes|has|indexOf)$/.test(name)) return "other";
      const made = variables.fixedValueOf(callee.object);
      const list = made?.type === "NewExpression" ? made.arguments[0] : made;
      if (own === "date" || list?.type !== "ArrayExpression" || !areOwn(childrenOf(list)))
        return "other";
      // A list in a variable may get other items.
      return made === callee.object ? "type" : "unclear";
    }
    case "BinaryExpression": {
      const { operator } = parent;
      const operand = parent.left === node ? parent.right : parent.left;
      const other = familyOf(operand, variables, shapes);
      if (ARITHMETIC.test(operator)) return operand.type === "BigIntLiteral" ? "type" : asNumber;
      if (operator === "+") return own !== "date" && other === "number" ? "unclear" : "other";
      if (operator.startsWith("in") || other === "string") return "other";
      const isOrder = /^[<>]/.test(operator);
      if (!isOrder && (operand.type === "NullLiteral" || nameOf(operand, false) === "undefined"))
        return "either";
      // Another folder column may turn out to be strings.
      const shape = shapes.get(operand);
      if (shape && "kind" in shape && shape.column?.folders) return "unclear";
      if (own === "date")
        return isOrder && (other === "date" || other === "number") ? "type" : "unclear";
      if (other !== own) return own === "number" && isOrder ? "other" : "unclear";
      return own === "number" && operator.length < 3 ? "either" : "type";
    }
    default:
      return "other";
  }
}

/** The type of an expression, if its text shows that. */
export function familyOf(node: Node, variables: Variables, shapes: Shapes): Family | undefined {
  const of = (it: Node) => familyOf(it, variables, shapes);
  const shape = shapes.get(node);
  if (shape && "kind" in shape)
    return shape.kind === "bigint" ? "number" : shape.kind === "line" ? "string" : shape.kind;
  switch (node.type) {
    case "NumericLiteral":
    case "BigIntLiteral":
      return "number";
    case "BooleanLiteral":
      return "boolean";
    case "StringLiteral":
    case "TemplateLiteral":
      return "string";
    case "Identifier": {
      const value = variables.fixedValueOf(node);
      return value && value.end! <= node.start! ? of(value) : undefined;
    }
    case "NewExpression":
      return calleeName(node.callee) === "Date" ? "date" : undefined;
    case "CallExpression": {
      const name = calleeName(node.callee);
      return GIVES_NUMBER.test(name) ? "number" : GIVES_STRING.test(name) ? "string" : undefined;
    }
    case "UnaryExpression":
      return /^[-+~]$/.test(node.operator) ? "number" : undefined;
    case "BinaryExpression":
      if (ARITHMETIC.test(node.operator)) return "number";
      return node.operator === "+" && childrenOf(node).some((it) => of(it) === "string")
        ? "string"
        : undefined;
    default:
      return undefined;
  }
}

/** `Number`, `Math.max`, or `.has` for a method of something that has no name. */
function calleeName(callee: Node): string {
  if (!isMember(callee)) return nameOf(callee, false) ?? "";
  return `${nameOf(callee.object, false) ?? ""}.${nameOf(callee.property, callee.computed)}`;
}

/** Whether it only matters if the value is truthy. */
function isCondition(node: Node, variables: Variables): boolean {
  const parent = variables.parents.get(node)!;
  if (parent.type === "UnaryExpression") return parent.operator === "!";
  if (parent.type === "LogicalExpression")
    return parent.operator !== "??" && isCondition(parent, variables);
  if (parent.type === "CallExpression" && calleeName(parent.callee) === "Boolean") return true;
  if ("test" in parent) return parent.test === node && parent.type !== "SwitchCase";
  const isResult =
    parent.type === "ReturnStatement" ||
    (parent.type === "ArrowFunctionExpression" && parent.body === node);
  const call = isResult ? variables.parents.get(variables.ownerOf(parent)) : undefined;
  return call?.type === "CallExpression" && /\.(filter|count)$/.test(calleeName(call.callee));
}

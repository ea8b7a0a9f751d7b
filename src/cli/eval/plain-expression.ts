/**
 * Tells whether an expression can run as it is written. Most can, and esbuild's process would take
 * a tenth of the time of a small question.
 *
 * What always holds: esbuild would find nothing to remove, to import or to warn about in it.
 */

import type { Node } from "@babel/types";
import { childrenOf } from "../../base/syntax.ts";
import { nameOf } from "../../engine/query/expressions/syntax/function-code.ts";

const TYPES = /^(typeAnnotation|returnType|typeParameters|typeArguments)$/;
const NAMES = /^(NaN|require|module|exports|arguments|eval|__dirname|__filename)$/;
const VALUES = /^(Object|Array|ArrowFunction|Unary)Expression$/;
const PLAIN = new RegExp(
  "^((String|Numeric|BigInt|Boolean|Null|Template)Literal|TemplateElement|ObjectProperty|" +
    "((Optional)?(Call|Member)|New|Array|ArrowFunction|Conditional)Expression|" +
    "(Object|Array)Pattern|(Spread|Rest)Element)$",
);

export function isPlain(node: Node): boolean {
  const hasTypes = Object.entries(node).some(([field, value]) => value && TYPES.test(field));
  return !hasTypes && isPlainItself(node) && childrenOf(node).every(isPlain);
}

function isPlainItself(node: Node): boolean {
  switch (node.type) {
    case "Identifier":
      return !NAMES.test(node.name) && node.optional !== true;
    case "RegExpLiteral":
      // The parser does not check the pattern.
      return isPattern(node.pattern, node.flags);
    case "UnaryExpression":
      return /^[-+!]$/.test(node.operator);
    case "LogicalExpression":
      return node.operator !== "??" || /^Identifier$|(Member|Call)Expression$/.test(node.left.type);
    case "BinaryExpression":
      return (
        !/^=|^!=|^in/.test(node.operator) || !childrenOf(node).some(({ type }) => VALUES.test(type))
      );
    case "ObjectExpression": {
      const names = node.properties.flatMap((each) =>
        "key" in each ? [nameOf(each.key, each.computed)] : [],
      );
      return new Set(names).size === names.length;
    }
    default:
      return PLAIN.test(node.type);
  }
}

function isPattern(pattern: string, flags: string): boolean {
  try {
    return new RegExp(pattern, flags).flags.length === flags.length;
  } catch {
    return false;
  }
}

/**
 * Finds out from a function's code which fields of its record it uses. Other columns then need not
 * be decoded, and the function can get a record of its own with only these fields.
 *
 * What always holds: there is an answer only if the function cannot tell such a record from the
 * whole one, and cannot change it.
 */

import type { Node } from "@babel/types";
import { COMPARISON_NAMES } from "../../../base/quick-names.ts";
import {
  codeOf,
  type FunctionCode,
  isCall,
  isOnlyRead,
  memberName,
  nameOf,
  partsOfPattern,
} from "./function-code.ts";
import { AS_LIST, bothUses, type FieldUse, type FieldUses, NO_USES } from "./uses.ts";

const TAKES_NUMBERS = new Set(["<", "<=", ">", ">=", "-", "*", "/", "%"]);
const READS_DATE =
  /^(get(UTC)?(FullYear|Month|Date|Day|Hours|Minutes|Seconds)|getTime|toISOString)$/;

/** Undefined if the function may use the record as a whole, or change it. */
export function fieldUsesOf(f: object): FieldUses | undefined {
  const code = codeOf(f);
  return code && usesIn(code, new Set());
}

/** As `fieldUsesOf`. What happens to the values of the `ignored` expressions does not count. */
export function usesIn(code: FunctionCode, ignored: ReadonlySet<Node>): FieldUses | undefined {
  const { root, parents, mentionsOf } = code;
  const declared = new Set<Node>();

  const useOfPattern = (pattern: Node): FieldUse | undefined => {
    if (declared.has(pattern)) return "kept";
    declared.add(pattern);
    if (pattern.type === "Identifier")
      return mentionsOf(pattern).map(useOf).reduce(bothUses, undefined);
    if (pattern.type === "AssignmentPattern") return bothUses(NO_USES, useOfPattern(pattern.left));
    const parts = partsOfPattern(pattern);
    return parts === undefined
      ? "kept"
      : parts
          .map(([name, part]) => fieldUse(name, useOfPattern(part)))
          .reduce(bothUses, pattern.type === "ArrayPattern" ? LIST : NO_USES);
  };

  const useOf = (value: Node): FieldUse | undefined => {
    if (ignored.has(value)) return undefined;
    const parent = parents.get(value)!;
    const name = memberName(parent, value);
    if (name !== undefined && isOnlyRead(parent, parents)) {
      const isIndex = "property" in parent && parent.property.type === "NumericLiteral";
      return bothUses(fieldUse(name, useOf(parent)), isIndex ? LIST : undefined);
    }
    if (parent.type === "VariableDeclarator" && parent.init === value)
      return useOfPattern(parent.id);
    if (parent.type !== "LogicalExpression") return plainUseOf(value, code);
    if (parent.right === value) return useOf(parent);
    // An object is not falsy, so it is never the result of `&&`.
    return bothUses(NO_USES, parent.operator === "&&" ? undefined : useOf(parent));
  };

  const [record] = root.params;
  const use = (record && useOfPattern(record)) ?? NO_USES;
  return typeof use === "object" ? use : undefined;
}

const LIST: FieldUses = new Map([[AS_LIST, NO_USES]]);

function fieldUse(name: string, use: FieldUse | undefined): FieldUses {
  return use === undefined ? NO_USES : new Map([[name, use]]);
}

/** A value of which the function only asks whether it is there has `NO_USES`. */
function plainUseOf(value: Node, { parents }: FunctionCode): FieldUse {
  const parent = parents.get(value)!;
  if (isCall(parent)) {
    const { callee } = parent;
    return callee.type === "Identifier" && COMPARISON_NAMES.includes(callee.name)
      ? "number"
      : "kept";
  }
  if (parent.type === "BinaryExpression") {
    if (TAKES_NUMBERS.has(parent.operator)) return "number";
    // Two equal dates of one record are two objects.
    const other = parent.left === value ? parent.right : parent.left;
    const isMissing = other.type === "NullLiteral" || nameOf(other, false) === "undefined";
    if (!/^[=!]=/.test(parent.operator)) return "kept";
    return isMissing ? NO_USES : /Literal$|^Unary/.test(other.type) ? "looked at" : "kept";
  }
  if (parent.type === "UnaryExpression") return parent.operator === "!" ? NO_USES : "looked at";
  if ("test" in parent && parent.test === value && parent.type !== "SwitchCase") return NO_USES;
  const call = parents.get(parent)!;
  const isCalled = isCall(call) && call.callee === parent;
  return isCalled && READS_DATE.test(memberName(parent, value) ?? "") ? "asked" : "kept";
}

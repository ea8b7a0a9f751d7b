/**
 * Finds out from a function's code which fields of its record it uses. Other columns then need not
 * be decoded, and the function can get a record of its own with only these fields.
 *
 * What always holds: there is an answer only if the function cannot tell such a record from the
 * whole one, and cannot change it.
 */

import type { Node } from "@babel/types";
import { LEFT_OPERAND } from "../../base/operands.ts";
import { codeOf, isCall, isOnlyRead, memberName, nameOf, type Parents } from "./function-code.ts";
import type { FieldUse, FieldUses } from "./operators.ts";

const USES: readonly FieldUse[] = ["number", "looked at", "kept"];
const TAKES_NUMBERS = new Set(["<", "<=", ">", ">=", "-", "*", "/", "%"]);
const READS_DATE =
  /^(get(UTC)?(FullYear|Month|Date|Day|Hours|Minutes|Seconds)|getTime|toISOString)$/;

/** Undefined if the function may use the record as a whole, or change it. */
export function fieldUsesOf(f: object): FieldUses | undefined {
  const code = codeOf(f);
  if (code === undefined) return undefined;
  const { root, parents, mentionsOf } = code;
  const uses = new Map<string, FieldUse>();
  const note = (name: string, use: FieldUse) =>
    uses.set(name, USES[Math.max(USES.indexOf(use), USES.indexOf(uses.get(name) ?? use))]!);
  const [record] = root.params;
  if (record?.type === "Identifier") {
    for (const mention of mentionsOf(record)) {
      const member = parents.get(mention)!;
      const name = memberName(member, mention);
      if (name === undefined || !isOnlyRead(member, parents)) return undefined;
      note(name, useOf(member, parents));
    }
  } else if (record?.type === "ObjectPattern") {
    for (const property of record.properties) {
      if (property.type !== "ObjectProperty") return undefined;
      const { key, value, computed } = property;
      const name = nameOf(key, computed);
      if (name === undefined) return undefined;
      note(name, value.type === "Identifier" ? "number" : "kept");
      if (value.type === "Identifier")
        for (const mention of mentionsOf(value)) note(name, useOf(mention, parents));
    }
  } else if (record !== undefined) return undefined;
  return uses;
}

function useOf(value: Node, parents: Parents): FieldUse {
  const parent = parents.get(value)!;
  if (isCall(parent)) {
    const { callee } = parent;
    return callee.type === "Identifier" && callee.name === LEFT_OPERAND ? "number" : "kept";
  }
  if (parent.type === "BinaryExpression") {
    if (TAKES_NUMBERS.has(parent.operator)) return "number";
    // Two equal dates of one record are two objects.
    const other = parent.left === value ? parent.right : parent.left;
    const isConstant = /Literal$|^Unary/.test(other.type) || nameOf(other, false) === "undefined";
    return /^[=!]=/.test(parent.operator) && isConstant ? "looked at" : "kept";
  }
  if (parent.type === "UnaryExpression") return "looked at";
  if ("test" in parent && parent.test === value && parent.type !== "SwitchCase") return "looked at";
  const call = parents.get(parent)!;
  const isCalled = isCall(call) && call.callee === parent;
  return isCalled && READS_DATE.test(memberName(parent, value) ?? "") ? "looked at" : "kept";
}

/** Makes one function of the fields and the constructor of a class. */

import type { Class, ClassMethod, Node } from "@babel/types";
import type { FieldTarget } from "../front-end/parsed.ts";
import { memberName, nameOf, treeOf } from "./function-code.ts";

/** Undefined if an instance may have anything but the fields that it marks. */
export function constructorOf({ body, superClass }: Class): Node | undefined {
  const members = body.body.filter(
    (it) => it.type !== "StaticBlock" && !("static" in it && it.static),
  );
  const isPlain = (it: Node) =>
    (it.type === "ClassMethod" && it.kind !== "set") || it.type === "ClassProperty"
      ? (nameOf(it.key, it.computed) ?? "__proto__") !== "__proto__"
      : false;
  if (superClass || !members.every(isPlain)) return undefined;
  const methods = members.filter((it): it is ClassMethod => it.type === "ClassMethod");
  const own = methods.find(({ kind }) => kind === "constructor");
  // The front end evaluates what follows a jump once for each branch.
  const jumps = ({ type }: Node) => /^(Return|Break|Continue)/.test(type);
  if (own && [...treeOf(own).parents.keys()].some(jumps)) return undefined;
  const getters = methods
    .filter(({ kind }) => kind === "get")
    .map((it) => nameOf(it.key, it.computed));
  for (const statement of own?.body.body ?? []) {
    const e = statement.type === "ExpressionStatement" ? statement.expression : undefined;
    const target = e?.type === "AssignmentExpression" && e.operator === "=" ? e.left : undefined;
    if (target?.type !== "MemberExpression" || target.object.type !== "ThisExpression") continue;
    const name = memberName(target, target.object) ?? "__proto__";
    if (name !== "__proto__" && !getters.includes(name)) (target as FieldTarget).isField = true;
  }
  const fields = members.flatMap((it) => {
    if (it.type !== "ClassProperty") return [];
    const { key: property, computed, value } = it;
    const object = { type: "ThisExpression" };
    const left = {
      type: "MemberExpression",
      object,
      property,
      computed: computed || property.type !== "Identifier",
      isField: true,
    };
    const right = value ?? { type: "Identifier", name: "undefined" };
    const expression = { type: "AssignmentExpression", operator: "=", left, right };
    return [{ type: "ExpressionStatement", expression }];
  });
  // The defaults of parameters would see the fields.
  const params = own?.params ?? [];
  const seesThis = (it: Node) =>
    [...treeOf(it).parents.keys()].some(({ type }) => type === "ThisExpression");
  if (params.some(seesThis)) return undefined;
  const block = { type: "BlockStatement", body: [...fields, ...(own?.body.body ?? [])] };
  return { type: "FunctionExpression", params, body: block } as Node;
}

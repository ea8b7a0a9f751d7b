/**
 * Gives a search such as `side.find((it) => it.id === key)` only the items that have that key. A
 * side or a constant never changes, so it is indexed once for each thread.
 */

import {
  call,
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  resultOf,
  stepsOf,
} from "../../../expressions/expression.ts";
import { type Loop, loop, partsOf, turnOf } from "../../../expressions/loops.ts";
import { has, isCallOf, nodesInBody, transform } from "../../../expressions/walk.ts";

export function withIndexedSearches(root: Expression): Expression {
  return transform(root, (e) => {
    if (e.kind === "loop") return indexed(e) ?? e;
    if (e.kind === "operator") return indexedTest(e) ?? e;
    const [list, key, from] = e.kind === "call" && e.name === "includes" ? e.args : [];
    if (!list || !key || from || !isSide(list) || has(key, "count")) return e;
    return call("includes", call("matching", list, key), key);
  });
}

/** Also a list that `invariants.ts` has made of sides. */
export function isSide(list: Expression): boolean {
  if (isCallOf(list, "remembered")) return list.args[1]!.kind === "scope";
  return list.kind === "field" && list.of.kind === "scope";
}

/** For a test whether `findIndex` has found an item. */
function indexedTest({ name, args: [search, bound] }: ExpressionOf<"operator">) {
  if (search?.kind !== "loop" || search.name !== "findIndex" || bound?.kind !== "constant")
    return undefined;
  if (mayHaveHoles(partsOf(search).list)) return undefined;
  const test = typeof bound.value === "number" ? `${name} ${bound.value}` : "";
  const [isFound, isAbsent] = [/^(>= 0|(>|!==?) -1)$/.test(test), /^(< 0|===? -1)$/.test(test)];
  const some = isFound || isAbsent ? indexed({ ...search, name: "some" }) : undefined;
  return some && (isFound ? some : operator("!", some));
}

/** `findIndex` visits these, and `some` does not. A side is decoded, and so has none. */
function mayHaveHoles(list: Expression): boolean {
  if (list.kind !== "constant") return list.kind !== "field";
  return !Array.isArray(list.value) || list.value.includes(undefined);
}

function indexed(e: Loop): Expression | undefined {
  const { list, item, index, body } = partsOf(e);
  if (!isSide(list) && list.kind !== "constant") return undefined;
  if (!/^(find|some|filter)$/.test(e.name) || nodesInBody(body).has(index)) return undefined;
  let test = resultOf(body);
  while (test.kind === "operator" && test.name === "&&") test = test.args[0]!;
  if (test.kind !== "operator" || test.name !== "===") return undefined;
  const isOfItem = (it: Expression) => it === item || (it.kind === "field" && it.of === item);
  const [own, key] = isOfItem(test.args[0]!) ? test.args : test.args.toReversed();
  if (!isOfItem(own!) || nodesInBody(key!).has(item) || has(key!, "count")) return undefined;
  // The other items take no steps, so these must not fail for them.
  const isHarmless = (it: Expression) =>
    nodesInBody(key!).has(it) || (own !== item && isOfItem(it));
  if (!stepsOf(body).every(isHarmless)) return undefined;
  const name = own!.kind === "field" ? [constant(own!.name)] : [];
  const turn = turnOf(call("matching", list, key!, ...name));
  const bound = transform(body, (it, original) => (original === item ? turn.item : it));
  return loop(e.name, { ...turn, body: bound, states: [] });
}

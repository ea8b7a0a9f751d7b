/** Brings the lists of `split` into forms whose parts can stay bytes (`substrings/find-cuts.ts`). */

import { constant, type Expression, operator, UNDEFINED } from "../../../expressions/expression.ts";
import { type Loop, loop, partsOf, turnOf } from "../../../expressions/loops.ts";
import { infer } from "../../../expressions/typing.ts";
import { DATA, isPrimitive, type ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  field,
  isCallOf,
  nodesInBody,
  nodesOf,
  sharedObjects,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";

function isSplit(e: Expression): boolean {
  return e.kind === "call" && e.name === "split" && e.args.length === 2;
}

/** Whether it is a list of the parts or the matches of a text, or a slice of that. */
export function hasSubstrings(e: Expression): boolean {
  return isCallOf(isCallOf(e, "slice", "rest") ? e.args[0]! : e, "split", "allMatches");
}

/** A list that is the result of a map, or a field of it, becomes a loop that stores its parts. */
export function withStoredSplits(root: Expression): Expression {
  if (!nodesOf(root).some(isSplit) || sharedObjects(root).size > 0) return root;
  const visit = (e: Expression): Expression => {
    if (e.kind === "sequence") return withChildren(e, e.args.with(-1, visit(e.args.at(-1)!)));
    if (e.kind === "object") return withChildren(e, childrenOf(e).map(visit));
    const turn = isSplit(isCallOf(e, "slice", "rest") ? e.args[0]! : e) && turnOf(e);
    return turn ? loop("map", { ...turn, body: turn.item, states: [] }) : e;
  };
  return visit(root);
}

/** In `const [a, b] = text.split(",").map(f)`, only the parts that are read pass `f`. */
export function withoutMappedSplits(root: Expression, input: ValueType): Expression {
  const maps = nodesOf(root).filter(
    (e): e is Loop =>
      e.kind === "loop" && e.name === "map" && isSplit(e.args[0]!) && isOnlyIndexed(e, root),
  );
  if (maps.length === 0) return root;
  const { types, failing } = infer(root, input, DATA);
  const isTotal = (e: Loop) => {
    const { list, body } = partsOf(e);
    const hasLoop = [...nodesInBody(body)].some(({ kind }) => kind === "loop");
    // The groups of a pattern may give undefined parts.
    const isByText = childrenOf(list).every((it) => types.get(it)?.kind === "string");
    return isByText && !hasLoop && !failing.has(body) && isPrimitive(types.get(body)!);
  };
  const dropped = new Map<Expression, Loop | undefined>(
    maps.filter(isTotal).map((it) => [it, undefined]),
  );
  return transform(root, (e, original) => {
    if (dropped.has(original)) {
      dropped.set(original, e as Loop);
      return childrenOf(e)[0]!;
    }
    const map = original.kind === "field" && original.name !== "length" && dropped.get(original.of);
    return map ? mappedPart(map, original.name) : e;
  });
}

function isOnlyIndexed(list: Expression, root: Expression): boolean {
  const onlyAsks = (user: Expression) =>
    user.kind === "field"
      ? /^(length|[1-9]?\d)$/.test(user.name)
      : user.kind === "check" || (user.kind === "sequence" && user.args.at(-1) !== list);
  return (
    list !== root && nodesOf(root).every((it) => !childrenOf(it).includes(list) || onlyAsks(it))
  );
}

function mappedPart(map: Loop, at: string): Expression {
  const { list, item, index, body } = partsOf(map);
  const part = field(list, at);
  const value = transform(body, (it) =>
    it === item ? part : it === index ? constant(Number(at)) : it,
  );
  return operator("?:", operator("==", part, UNDEFINED), UNDEFINED, value);
}

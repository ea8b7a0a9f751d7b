/**
 * Guesses where a value comes from that lineage cannot prove, such as an item of a sorted list, or
 * a field of a variable that a loop assigns. A writer checks such a type against all values.
 */

import { effectsOf } from "../../expressions/effects.ts";
import { CHANGES_OBJECT, callOf, type Expression, resultOf } from "../../expressions/expression.ts";
import { SPREADS } from "../../expressions/front-end/literals.ts";
import { SELECTS } from "../../expressions/standard.ts";
import { isMissing, isSame, nodesOf, pathOf } from "../../expressions/walk.ts";
import { COMPUTED, input, isCopied, MISSING, type ObjectPart, type Origin } from "./lineage.ts";

/** An index that only a list has a type for, and no tuple. */
const ANY_ITEM = "4294967295";
const PICKS = ["[]", "at", "get", "find", "findLast", "pop", "shift", "item"];
const KEEPS = ["filter", "slice", "sort", "toSorted", "reverse", "toReversed", "values", "concat"];
/** The names of nodes and the reasons of opaque ones, which give an item or a list of the items. */
const PICKS_ITEM = new Set([...PICKS, ...PICKS.map(callOf)]);
const KEEPS_ITEMS = new Set([
  ...[...KEEPS, ...KEEPS.map(callOf), SPREADS],
  ...["spread", "rest", "sorted", "sortedBy", "reversed", "Array.from", "new Set"],
]);
const ADDS_ITEMS = new Set(["Array.from", "concat", callOf("concat"), SPREADS]);

/** `local` is what a value that is not followed is taken for, if its fields are read. */
export function likelyOrigin(whole: Expression, local: Origin = COMPUTED): Origin {
  const [e, of] = [resultOf(whole), (it: Expression) => likelyOrigin(it, local)];
  const ownerOf = (it: Expression) => likelyOwner(it, local);
  const path = pathOf(e);
  if (path) return input(...path);
  if (isMissing(e)) return MISSING;
  if (e.kind === "scope") return { kind: "side", path: [] };
  if (e.kind === "field") return e.name === "length" ? COMPUTED : memberOf(ownerOf(e.of), e.name);
  if (e.kind === "object") {
    const parts = e.parts.map(({ value, ...part }) => {
      return { ...part, origin: part.name === undefined ? ownerOf(value) : of(value) };
    });
    return { kind: "object", parts };
  }
  if (!("args" in e)) return COMPUTED;
  const [name, [first, second]] = [
    e.kind === "opaque" ? e.reason : "name" in e ? e.name : "",
    e.args,
  ];
  if (first === undefined) return COMPUTED;
  if (e.kind === "opaque" && e.isAlias) return of(first);
  if (e.kind === "operator" && SELECTS.test(name)) {
    // The left of `&&` is a result too, unless it guards the right.
    const isGuard =
      resultOf(second!).kind === "object" || nodesOf(second!).some((it) => isSame(it, first));
    if (name === "&&" && !isGuard) return COMPUTED;
    const items = (name === "&&" ? [second!] : e.args.slice(-2)).filter((it) => !isDefault(it));
    return { kind: "either", items: [...items.map(of), MISSING] };
  }
  if (name === "calls Object.assign()")
    return { kind: "object", parts: e.args.map((it) => ({ origin: ownerOf(it) })) };
  // In a function that is only surveyed, this is the variable of `for...of`.
  const isTurn = e.kind === "opaque" && name === "" && !second;
  if (isTurn || PICKS_ITEM.has(name)) return memberOf(of(first), ANY_ITEM);
  const isKept = KEEPS_ITEMS.has(name) && !(second && ADDS_ITEMS.has(name));
  return isKept ? { kind: "list", of: memberOf(of(first), ANY_ITEM) } : COMPUTED;
}

/** For a value whose fields are read, spread or assigned. */
export function likelyOwner(whole: Expression, local: Origin = COMPUTED): Origin {
  const [e, origin] = [resultOf(whole), likelyOrigin(whole, local)];
  // Other code than the program's may give anything.
  return origin === COMPUTED && e.kind === "opaque" && effectsOf(e).isPure ? local : origin;
}

/** Whether it is a variable that is not followed, or the parameter of such a callback. */
export function isLocal(e: Expression): boolean {
  return e.kind === "opaque" && e.reason === "" && e.args.length === 0;
}

/** Whether it is such as `new Date(0)` or `[]`, whose type is that of the value it replaces. */
export function isDefault(whole: Expression): boolean {
  const e = resultOf(whole);
  if (e.kind === "constant") return e.value instanceof Date;
  if (e.kind === "call")
    return e.name === "new Date" && e.args.every((it) => it.kind === "constant");
  return e.kind === "array" && e.args.length === 0;
}

function memberOf(owner: Origin, name: string): Origin {
  if (owner.kind === "input" || owner.kind === "side")
    return { ...owner, path: [...owner.path, name] };
  if (owner.kind === "list") return /^\d+$/.test(name) ? owner.of : COMPUTED;
  if (owner.kind === "either")
    return { ...owner, items: owner.items.map((it) => memberOf(it, name)) };
  if (owner.kind !== "object") return owner === MISSING ? MISSING : COMPUTED;
  const part = owner.parts.findLast((it) => (it.name ?? name) === name);
  return part === undefined ? MISSING : part.name ? part.origin : memberOf(part.origin, name);
}

type Setting = readonly [owner: Expression, name: string, value: Expression];

/** What a function assigns to fields by their names, and what its literals have. */
export function settingsIn(root: Expression): Setting[] {
  return nodesOf(root).flatMap((e): Setting[] => {
    if (e.kind === "object")
      return e.parts.flatMap((it) => (it.name ? [[e, it.name, it.value]] : []));
    const [owner, key, value] = e.kind === "opaque" && e.reason === CHANGES_OBJECT ? e.args : [];
    return key?.kind === "constant" ? [[owner!, String(key.value), value!]] : [];
  });
}

/** The fields that get only copies of other values, or none. */
export function copiedFields(settings: readonly Setting[], local?: Origin): ObjectPart[] {
  const origins = new Map<string, Origin[]>();
  for (const [, name, value] of settings)
    if (!isMissing(resultOf(value)) && !isDefault(value))
      origins.set(name, [...(origins.get(name) ?? []), likelyOrigin(value, local)]);
  return [...origins].flatMap(([name, items]): ObjectPart[] =>
    items.every(isCopied) ? [{ name, origin: { kind: "either", items: [...items, MISSING] } }] : [],
  );
}

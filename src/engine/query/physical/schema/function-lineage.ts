/** The lineage of an expression. It follows paths, literals, spreads, lookups, `?:` and `??`. */

import { effectsOf } from "../../expressions/effects.ts";
import { callOf, type Expression, resultOf } from "../../expressions/expression.ts";
import { inputUse } from "../../expressions/field-uses.ts";
import { addedBy, partsOf } from "../../expressions/loops.ts";
import { type FieldUse, NO_USES, type Path, type TracedUse } from "../../expressions/uses.ts";
import {
  field,
  has,
  isMissing,
  makesList,
  nodesOf,
  pathOf,
  transform,
} from "../../expressions/walk.ts";
import type { Graph } from "../operators.ts";
import { resultsOfCall } from "./call-results.ts";
import { computedFieldsIn, conversionsIn } from "./conversions.ts";
import {
  COMPUTED,
  type FunctionLineage,
  input,
  type Lineages,
  MISSING,
  type Origin,
} from "./lineage.ts";

const NOT_FOLLOWED: FunctionLineage = {
  ...{ result: COMPUTED, escaped: [], exposed: [] },
  ...{ record: () => COMPUTED, item: () => COMPUTED },
};

/** Stands for the second argument of a function of groups. */
const RECORDS: Expression = { kind: "opaque", reason: "", args: [] };

/** `ofCalls` has the expressions of `functionsOfCalls`. */
export function lineagesOf(
  { expressions, operators, tracedUses }: Graph,
  ofCalls: ReadonlyMap<object, Expression>,
): Lineages {
  const lineages = new Map(Array.from(expressions, ([f, e]) => [f, functionLineage(e)]));
  for (const it of operators) {
    if (it.kind === "calls") lineages.set(it, guessed(resultsOfCall(it, ofCalls)));
    if (it.kind !== "groups" || typeof it.each !== "function") continue;
    lineages.set(it, groupLineage(ofCalls.get(it.each)!, tracedUses.get(it.each)));
  }
  return lineages;
}

/** The function may also give other items than its records. `e` takes the key for its input. */
function groupLineage(e: Expression, traced: TracedUse | undefined): FunctionLineage {
  const except = traced?.passesOnExcept;
  const copy: Origin = { kind: "object", parts: [{ origin: input(), except: except ?? [] }] };
  const like = traced?.(NO_USES) === "kept" ? likeRecords([[]]) : COMPUTED;
  const item = () => (except ? guess(except.length === 0 ? input() : copy) : like);
  const own = functionLineage(transform(e, (it) => (it.kind === "scope" ? RECORDS : it)));
  const key = guess(own.item(), own.conversions!.length > 0);
  return { ...NOT_FOLLOWED, item, key, conversions: computedFieldsIn(e) };
}

/** Each result is expected to be the value of one of these. */
function guessed(results: readonly Expression[]): FunctionLineage {
  const items = results.map((e) => functionLineage(e).record());
  return { ...NOT_FOLLOWED, record: () => guess({ kind: "either", items }, true) };
}

function functionLineage(root: Expression): FunctionLineage {
  const escaped = escapedIn(inputUse(root, undefined) ?? NO_USES, []);
  const exposed = effectsOf(root).changes || has(root, "scope") ? escaped : [];
  let isOfItems = false;
  const originOf = (whole: Expression): Origin => {
    const e = resultOf(whole);
    if (isOfItems && e.kind === "opaque" && e.isAlias) return guess(originOf(e.args[0]!));
    const path = pathOf(e);
    if (path) return input(...path);
    if (isOfMissing(e)) return MISSING;
    if (e.kind === "variable" && e.name === "item") return originOfItems(e.args[0]!);
    const owner = isOfItems && e.kind === "field" && originOf(e.of);
    if (owner && owner.kind === "input") return input(...owner.path, e.name);
    if (e.kind === "array") return { kind: "tuple", items: e.args.map(originOf) };
    const choices = choicesOf(e);
    if (choices) return oneOf(choices);
    if (e.kind === "object") {
      const parts = e.parts.map(({ value, ...part }) => {
        return { ...part, origin: part.name === undefined ? recordOf(value) : originOf(value) };
      });
      if (parts.some(({ name }) => name === undefined)) return { kind: "object", parts };
      // An object has the names that are integers first.
      return {
        kind: "object",
        parts: Object.values(Object.fromEntries(parts.map((it) => [it.name!, it]))),
      };
    }
    if (!isOfItems) escaped.push(...escapedIn(inputUse(e, "kept") ?? NO_USES, []));
    const inSide = sidePathOf(e);
    if (inSide && inSide.length > 1) return { kind: "side", path: inSide };
    // What it has copied has escaped, so the writer checks the types.
    return isChangedCopy(e) ? originOf(e.args[0]!) : COMPUTED;
  };
  const recordOf = (whole: Expression, origin = originOf(whole)): Origin => {
    if (origin !== COMPUTED) return origin;
    const e = resultOf(whole);
    // A literal that the function fills may get anything that it has used.
    const made = e.kind === "opaque" && e.isAlias ? root : e;
    return likeRecords(escapedIn(inputUse(made, "kept") ?? NO_USES, []));
  };
  const oneOf = (all: readonly Expression[] = []): Origin => {
    const items = all.map((it) => (all.length > 1 && numberIn(it)) || originOf(it));
    return items.length > 1 ? { kind: "either", items } : (items[0] ?? COMPUTED);
  };
  const originOfItems = (list: Expression): Origin => {
    const seen = { isOpaque: false };
    const origin = oneOf(itemsOf(list, seen));
    return seen.isOpaque ? guess(origin) : origin;
  };
  const item = (): Origin => {
    isOfItems = true;
    const yields = nodesOf(root).flatMap((it) =>
      it.kind === "opaque" && it.isYield ? it.args : [],
    );
    return yields.length > 0 ? guess(oneOf(yields)) : originOfItems(root);
  };
  const result = originOf(root);
  const conversions = conversionsIn(root);
  return { result, escaped, exposed, conversions, record: () => recordOf(root, result), item };
}

/** The values of `?:` or `??`, also in `(a ?? b).name`. */
function choicesOf(whole: Expression): Expression[] | undefined {
  const e = resultOf(whole);
  if (e.kind === "field") return choicesOf(e.of)?.map((of) => ({ ...e, of }));
  if (e.kind !== "operator" || (e.name !== "?:" && e.name !== "??")) return undefined;
  return e.args.slice(-2).filter((it) => resultOf(it).kind !== "throw");
}

function numberIn(whole: Expression): Origin | undefined {
  const e = resultOf(whole);
  const isNumber = e.kind === "constant" && !e.source && typeof e.value === "number";
  return isNumber ? { kind: "number", value: e.value } : undefined;
}

/** Code that is not followed often gives its records back, with more or fewer fields. */
function likeRecords(given: readonly Path[]): Origin {
  const parts = [...given.map((path) => input(...path)), COMPUTED].map((origin) => ({ origin }));
  return guess({ kind: "object", parts }, true);
}

/** Set for a side, for one of its records, and for a chain of fields on that. */
function sidePathOf(whole: Expression): Path | undefined {
  const e = resultOf(whole);
  if (e.kind === "scope") return [];
  if (e.kind === "field") {
    const path = sidePathOf(e.of);
    return path && [...path, e.name];
  }
  const picksRecord =
    (e.kind === "call" && /^(get|at)$/.test(e.name)) ||
    (e.kind === "opaque" && [callOf("find"), callOf("findLast")].includes(e.reason));
  const side = picksRecord ? sidePathOf(e.args[0]!) : undefined;
  return side?.length === 1 ? [...side, "0"] : undefined;
}

/** A rule may have put `undefined` for the owner in `owner?.field`. */
function isOfMissing(e: Expression): boolean {
  return isMissing(e) || (e.kind === "field" && isOfMissing(e.of));
}

function guess(of: Origin, isWeak = false): Origin {
  return of === COMPUTED ? of : { kind: "guess", of, isWeak };
}

/**
 * The values that an array may have as its items. Undefined if they are not known. It notes in
 * `seen` if opaque code makes the array, which may then have others.
 */
function itemsOf(
  whole: Expression,
  seen: { isOpaque: boolean },
): readonly Expression[] | undefined {
  const [e, inner] = [resultOf(whole), (list: Expression) => itemsOf(list, seen)];
  if (e.kind === "array") return e.args;
  if (pathOf(e)) return [field(e, "0")];
  if (isMissing(e)) return [];
  if (e.kind === "operator" && (e.name === "?:" || e.name === "??")) {
    const [one, other] = e.args.slice(-2).map(inner);
    return one && other && [...one, ...other];
  }
  if (e.kind === "loop") {
    const { list, body } = partsOf(e);
    if (e.name === "map") return [body];
    if (e.name === "collect") return inner(addedBy(e));
    return makesList(e) ? inner(e.name === "filter" ? list : body) : undefined;
  }
  if (e.kind === "call" && /^(concat|spread)$/.test(e.name)) {
    const all = e.args.map(inner);
    return all.every((it) => it !== undefined) ? all.flat() : undefined;
  }
  if (e.kind !== "opaque") return e.kind === "throw" ? [] : undefined;
  seen.isOpaque ||= !e.isGenerator;
  const [receiver, callback] = e.args;
  if (e.isAlias || e.isGenerator || e.reason === callOf("filter")) return inner(receiver!);
  const given = callback?.kind === "opaque" ? callback.args[0] : undefined;
  if (given && e.reason === callOf("flatMap")) return inner(given);
  return given && e.reason === callOf("map") ? [given] : undefined;
}

/** Whether it is a copy of a part of the record, which opaque code has got. */
function isChangedCopy(e: Expression): e is Expression & { kind: "opaque" } {
  const copy = e.kind === "opaque" && e.isAlias ? e.args[0] : undefined;
  const [part, more] = copy?.kind === "object" ? copy.parts : [];
  return part !== undefined && !more && part.name === undefined && pathOf(part.value) !== undefined;
}

function escapedIn(use: FieldUse, path: Path): Path[] {
  if (typeof use !== "object") return use === "kept" ? [path] : [];
  return [...use].flatMap(([name, inner]) => escapedIn(inner, [...path, name]));
}

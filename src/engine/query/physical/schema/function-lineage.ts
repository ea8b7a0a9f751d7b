/** The lineage of an expression. It follows paths, literals, spreads, lookups and choices. */

import { effectsOf } from "../../expressions/effects.ts";
import {
  callOf,
  type Expression,
  INPUT,
  MAKES_INSTANCE,
  resultOf,
} from "../../expressions/expression.ts";
import { inputUse } from "../../expressions/field-uses.ts";
import type { FieldsAt } from "../../expressions/front-end/machine.ts";
import { liftByFieldsOf } from "../../expressions/lift.ts";
import { addedBy, partsOf } from "../../expressions/loops.ts";
import { type FieldUse, NO_USES, type Path, type TracedUse } from "../../expressions/uses.ts";
import {
  field,
  has,
  isCallOf,
  isMissing,
  makesList,
  nodesOf,
  pathOf,
  transform,
} from "../../expressions/walk.ts";
import type { Graph } from "../operators.ts";
import { resultsOfCall } from "./call-results.ts";
import { conversionsIn, convertsCopy, keepsMeaning } from "./conversions.ts";
import { copiedFields, isDefault, isLocal, likelyOrigin, settingsIn } from "./likely-origins.ts";
import {
  COMPUTED,
  type FunctionLineage,
  input,
  isCopied,
  type Lineages,
  MISSING,
  type ObjectPart,
  type Origin,
  replaceInputs,
} from "./lineage.ts";

/** The index of the record of a group that a variable is taken for. */
const LOCAL = "1";
const CHOOSES = /^(\?:|\?\?|\|\|)$/;
const NOT_FOLLOWED: FunctionLineage = {
  ...{ result: COMPUTED, escaped: [], exposed: [] },
  ...{ record: () => COMPUTED, item: () => COMPUTED },
};

/** `ofCalls` has the expressions of `functionsOfCalls`. */
export function lineagesOf(
  { expressions, operators, tracedUses }: Graph,
  ofCalls: ReadonlyMap<object, Expression>,
): Lineages {
  const lineages = new Map(Array.from(expressions, ([f, e]) => [f, functionLineage(e)]));
  for (const it of operators) {
    if (it.kind === "calls")
      lineages.set(it, guessed(resultsOfCall(it, ofCalls), it.batchRecords !== undefined));
    if (it.kind !== "groups" || typeof it.each !== "function") continue;
    lineages.set(it, groupLineage(ofCalls.get(it.each)!, tracedUses.get(it.each)));
  }
  return lineages;
}

/** Such a function is mostly opaque, so several guesses are combined. The later ones are surer. */
function groupLineage(lifted: Expression, traced: TracedUse | undefined): FunctionLineage {
  const e = transform(lifted, (it) =>
    it.kind === "input" || it.kind === "scope" ? field(INPUT, it.kind === "input" ? "0" : "1") : it,
  );
  const [except, settings] = [traced?.passesOnExcept, settingsIn(e)];
  const own = functionLineage(e, input("1", LOCAL));
  const [followed, nodes] = [own.item(), nodesOf(e)];
  const isRebuilt = nodes.some(rebuilds);
  const named = copiedFields(settings, input("1", LOCAL)).map((it) => ({
    ...it,
    origin: weakIf(it.origin, isRebuilt),
  }));
  const converted = own.conversions!.flatMap(({ path: [argument, , name] }) => {
    if (argument !== "1" || name === undefined) return [];
    return named.find((it) => it.name === name) ?? { name, origin: COMPUTED };
  });
  // Any literal may be a result. Since they may also be none, they are no header.
  const likely = except
    ? named.filter(({ name }) => except.includes(name!))
    : [{ origin: COMPUTED }, ...named];
  const parts: ObjectPart[] = [
    ...(traced?.assignsOrCopies || traced?.(NO_USES) === "kept"
      ? [{ origin: likeRecords([["1", "0"]]) }]
      : []),
    ...(except ? [{ origin: input("1", "0"), except }] : []),
    ...(isCopied(followed) ? [{ origin: followed }] : likely),
  ];
  if (!isCopied({ kind: "object", parts })) return NOT_FOLLOWED;
  const computed = settings.filter(([, name, value]) => !keepsMeaning(value, name));
  // A variable may also hold an object of the function's own, whose field has a column's name.
  const hasOthers = isRebuilt || nodes.some((it) => isCallOf(it, "JSON.parse"));
  const all = replaceInputs({ kind: "object", parts: [...parts, ...converted] }, (path) => {
    if (path[1] !== LOCAL) return input(...path);
    const isComputed = computed.some(([, name]) => name === path[2]);
    return isComputed ? COMPUTED : weakIf(input(...path), hasOthers);
  });
  const item = () => guess(all, convertsCopy(e, input("1", LOCAL)));
  return { ...NOT_FOLLOWED, item, conversions: own.conversions };
}

/** Whether it makes an object whose fields no literal shows. */
function rebuilds(e: Expression): boolean {
  if (e.kind !== "opaque" || e.reason !== MAKES_INSTANCE) return isCallOf(e, "Object.fromEntries");
  return e.args.slice(1).some((it) => it.kind === "opaque" || it.kind === "object");
}

function weakIf(origin: Origin, isWeak: boolean): Origin {
  return isWeak ? guess(origin, true) : origin;
}

/** Each result is expected to be the value of one of these. Of a batch, they show only a part. */
function guessed(results: readonly Expression[], isOfBatch: boolean): FunctionLineage {
  const all = results.map((e) => functionLineage(e));
  const mayChange = all.some(
    (it) => it.conversions!.length > 0 || it.escaped.some((path) => path.length === 0),
  );
  const items = all.map((it) => it.record());
  return {
    ...NOT_FOLLOWED,
    record: () => guess({ kind: "either", items }, isOfBatch || mayChange),
  };
}

/** See `likelyOrigin` for `local`. */
function functionLineage(root: Expression, local?: Origin): FunctionLineage {
  const escaped = escapedIn(inputUse(root, undefined) ?? NO_USES, []);
  const exposed = effectsOf(root).changes || has(root, "scope") ? escaped : [];
  const isWeak = convertsCopy(root, local);
  let isOfItems = false;
  const originOf = (whole: Expression): Origin => {
    const e = resultOf(whole);
    if (isOfItems && e.kind === "opaque" && e.isAlias) return guess(originOf(e.args[0]!), isWeak);
    const path = pathOf(e);
    if (path) return input(...path);
    if (isOfMissing(e)) return MISSING;
    if (e.kind === "variable" && e.name === "item") return originOfItems(e.args[0]!);
    const owner = isOfItems && e.kind === "field" && originOf(e.of);
    if (owner && owner.kind === "input") return input(...owner.path, e.name);
    if (e.kind === "array") return { kind: "tuple", items: e.args.map(originOf) };
    const choices = choicesOf(e);
    const given = choices?.filter((it) => !isDefault(it));
    if (given && given.length < choices!.length)
      return guess({ kind: "either", items: [oneOf(given), MISSING] });
    if (choices) return oneOf(choices);
    if (e.kind === "field" && isOfSpread(e))
      return { kind: "member", of: originOf(e.of), name: e.name };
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
    if (isChangedCopy(e)) return originOf(e.args[0]!);
    const likely = likelyOrigin(e, local);
    return isCopied(likely)
      ? guess(likely, isWeak)
      : likely === MISSING && !has(e, "opaque")
        ? MISSING
        : COMPUTED;
  };
  const recordOf = (whole: Expression, origin = originOf(whole)): Origin => {
    const e = resultOf(whole);
    if (origin !== COMPUTED && (origin.kind !== "guess" || e.kind !== "opaque")) return origin;
    // A literal that the function fills may get anything that it has used.
    const made = e.kind === "opaque" && e.isAlias ? root : e;
    const like = likeRecords(escapedIn(inputUse(made, "kept") ?? NO_USES, []));
    return origin === COMPUTED
      ? like
      : guess({ kind: "object", parts: [{ origin: like }, { origin }] });
  };
  const oneOf = (all: readonly Expression[] = []): Origin => {
    const items = all.map((it) => (all.length > 1 && numberIn(it)) || originOf(it));
    return items.length > 1
      ? { kind: "either", items, isLoose: local !== undefined }
      : (items[0] ?? COMPUTED);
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
  const conversions = conversionsIn(root, local);
  /** For a function that gives its record, or a copy, with fields such as `r.day = r.date`. */
  const withAssigned = (origin: Origin): Origin => {
    const made = resultOf(root);
    const own = made.kind === "input" || isChangedCopy(made) ? settingsIn(root) : [];
    const isAsRead = ([field]: Path) =>
      own.every(([, name, value]) => name !== field || keepsMeaning(value, name));
    const names = own
      .filter(([owner, , value]) => owner === made && pathOf(value) && isAsRead(pathOf(value)!))
      .map(([, name]) => name);
    const assigned = copiedFields(own.filter(([, name]) => names.includes(name)));
    return assigned.length === 0
      ? origin
      : guess({ kind: "object", parts: [{ origin }, ...assigned] });
  };
  const record = () => withAssigned(recordOf(root, result));
  const withFields = (fieldsAt: FieldsAt) => {
    const listed = liftByFieldsOf(root)?.(fieldsAt);
    return listed && functionLineage(listed);
  };
  return { result, escaped, exposed, conversions, record, item, withFields };
}

/** The values of `?:`, `??` or `||`, also in `(a ?? b).name`. */
function choicesOf(whole: Expression): Expression[] | undefined {
  const e = resultOf(whole);
  if (e.kind === "field") return choicesOf(e.of)?.map((of) => ({ ...e, of }));
  if (e.kind !== "operator" || !CHOOSES.test(e.name)) return undefined;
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

/** Whether it is part of a literal with a spread, as when a rule has merged two projections. */
function isOfSpread(whole: Expression): boolean {
  const e = resultOf(whole);
  if (e.kind === "field") return isOfSpread(e.of);
  return e.kind === "object" && e.parts.some(({ name }) => name === undefined);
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
  if (e.kind === "operator" && CHOOSES.test(e.name)) {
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
  const result = callback?.kind === "opaque" ? callback.args[0] : undefined;
  const given = result && transform(result, (it) => (isLocal(it) ? field(receiver!, "0") : it));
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

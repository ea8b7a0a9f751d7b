/**
 * Finds the fields that a function converts in place. A writer checks that values fit their types,
 * but `r.wait /= 1000` leaves an integer, which fits a duration of any unit.
 */

import {
  type DataType,
  hasDuration,
  INT64,
  tentative,
  UNKNOWN,
} from "../../../../types/data-type.ts";
import {
  CHANGES_OBJECT,
  COMPUTED_NAME,
  callOf,
  type Expression,
  resultOf,
} from "../../expressions/expression.ts";
import { SELECTS } from "../../expressions/standard.ts";
import { childrenOf, has, isCallOf, nodesOf } from "../../expressions/walk.ts";
import { isLocal, likelyOrigin, likelyOwner, settingsIn } from "./likely-origins.ts";
import { type Conversion, isCopied, type Origin } from "./lineage.ts";

const ADDS_TO_LIST = new Set(["push", "unshift", "splice", "fill"].map(callOf));

/** See `likelyOrigin` for `local`. */
export function conversionsIn(root: Expression, local?: Origin): Conversion[] {
  return nodesOf(root)
    .flatMap((e) => assignmentsOf(e, local !== undefined))
    .flatMap(([owner, name, value]) => {
      const path = placeOf(owner, local);
      return path === undefined ? [] : conversionsAt([...path, name], value);
    });
}

/** Whether it converts a value that it has copied into a literal or a list, under any name. */
export function convertsCopy(root: Expression, local?: Origin): boolean {
  const nodes = nodesOf(root);
  const isCopy = (e: Expression) => isCopied(likelyOrigin(e, local));
  const holdsCopies = (e: Expression) => likelyOrigin(e, local).kind === "list" && isCopy(e);
  const addsOthers = (e: Expression) =>
    e.kind === "opaque" &&
    ADDS_TO_LIST.has(e.reason) &&
    holdsCopies(e.args[0]!) &&
    !e.args.slice(1).every(isCopy);
  const converts = ([owner, name, value]: Assignment): boolean => {
    if (keepsMeaning(value, name)) return false;
    if (holdsCopies(owner)) return name !== "length" && !isCopy(value);
    const own = withoutAlias(owner);
    // An owner that is not followed may be any literal that it, or a variable in it, is made of.
    const within = own.kind === "object" ? [own] : nodesOf(own);
    const mayBeAny = name !== undefined && own.kind !== "object" && within.some(isLocal);
    return (mayBeAny ? nodes : within)
      .flatMap((e) => (e.kind === "object" ? e.parts : []))
      .filter((it) => it.name !== undefined && it.name === (name ?? it.name))
      .some((it) => isCopy(it.value) || isLocal(it.value));
  };
  const getsCopy = (own: Expression) =>
    settingsIn(root).some(([it, , value]) => withoutAlias(it) === own && isCopy(value));
  const mayHaveCopy = (whole: Expression): boolean => {
    const own = withoutAlias(whole);
    return own.kind === "object" ? getsCopy(own) : isLocal(own);
  };
  const readsAnyCopy = (e: Expression) =>
    (isComputedMember(e) || isCallOf(e, "Object.entries")) && mayHaveCopy(childrenOf(e)[0]!);
  const scaling = nodes.filter(scalesAnyField);
  if (scaling.length > 0 && nodes.some(readsAnyCopy)) return true;
  if (scaling.flatMap(changesOf).some(([owner]) => getsCopy(withoutAlias(owner)))) return true;
  return nodes.some((e) => addsOthers(e) || assignmentsOf(e, false).some(converts));
}

/** Whether a field with a computed name gets a product or a quotient, as in a change of units. */
function scalesAnyField(e: Expression): boolean {
  const isScaled = (whole: Expression): boolean => {
    const it = withoutAlias(whole);
    if (it.kind === "operator" && /^[*/]$/.test(it.name)) return true;
    const passes = it.kind === "call" || (it.kind === "operator" && SELECTS.test(it.name));
    return passes && it.args.some(isScaled);
  };
  if (e.kind === "opaque" && e.reason === COMPUTED_NAME) return isScaled(e.args[1]!);
  return changesOf(e).some(([, name, value]) => name === undefined && isScaled(value));
}

function conversionsAt(path: Conversion["path"], value: Expression): Conversion[] {
  if (keepsMeaning(value, path.at(-1))) return [];
  const e = withoutAlias(value);
  const fields = e.kind === "object" ? e.parts.filter(({ name }) => name !== undefined) : [];
  return [
    { path, stringifies: nodesOf(value).some(isStringify) },
    ...fields.flatMap((it) => conversionsAt([...path, it.name], it.value)),
  ];
}

type Field = [name: string | undefined, value: Expression];
type Assignment = [owner: Expression, ...Field];

/** Those that the function names in a literal, or in the literals among which it chooses. */
function fieldsOf(whole: Expression): Field[] {
  const e = withoutAlias(whole);
  if (e.kind === "operator" && SELECTS.test(e.name)) return e.args.slice(-2).flatMap(fieldsOf);
  // It is a new field, unless its value is looked up by name too.
  if (e.kind === "opaque" && e.reason === COMPUTED_NAME)
    return nodesOf(e.args[1]!).some(isComputedMember) ? [[undefined, e.args[1]!]] : [];
  if (e.kind !== "object") return [];
  return e.parts.flatMap(({ name, value }): Field[] =>
    name === undefined ? fieldsOf(value) : [[name, value]],
  );
}

function isComputedMember(e: Expression): boolean {
  return e.kind === "operator" && e.name === "[]";
}

/** The spreads of a literal count if lineage may not follow them, as for `[name]: value`. */
function assignmentsOf(e: Expression, isSurveyed: boolean): Assignment[] {
  if (e.kind === "object")
    return e.parts
      .filter(
        ({ name, value }, at) => at > 0 && name === undefined && (isSurveyed || !isFollowed(value)),
      )
      .flatMap(({ value }) => fieldsOf(value).map((it): Assignment => [e, ...it]));
  return changesOf(e);
}

function changesOf(e: Expression): Assignment[] {
  if (e.kind !== "opaque") return [];
  // As `Reflect.set(owner, key, value)`.
  const isSet = e.reason === callOf("set") && e.args.length === 4;
  const [owner, key, value] = e.args.slice(Number(isSet));
  if (e.reason === CHANGES_OBJECT || isSet)
    return [[owner!, key!.kind === "constant" ? String(key!.value) : undefined, value!]];
  if (e.reason !== "calls Object.assign()") return [];
  const fields = e.args.slice(1).flatMap(fieldsOf);
  return fields.map((it): Assignment => [owner!, ...it]);
}

function isFollowed(whole: Expression): boolean {
  const e = resultOf(whole);
  return e.kind === "operator" && e.name === "?:"
    ? e.args.slice(1).every(isFollowed)
    : e.kind === "object";
}

function withoutAlias(whole: Expression): Expression {
  const e = resultOf(whole);
  return e.kind === "opaque" && e.isAlias ? e.args[0]! : e;
}

/** The part of the input that an object is, or is a copy of. */
function placeOf(owner: Expression, local: Origin | undefined): Conversion["path"] | undefined {
  const e = withoutAlias(owner);
  if (e.kind === "object")
    return e.parts[0] && !e.parts[0].name ? placeOf(e.parts[0].value, local) : undefined;
  if (e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name)) return placeOf(e.args[0]!, local);
  const isItem = (e.kind === "variable" || e.kind === "operator") && /^(item|\[])$/.test(e.name);
  const outer = e.kind === "field" ? e.of : isItem ? e.args[0]! : undefined;
  const path = outer && placeOf(outer, local);
  if (path) return [...path, e.kind === "field" ? e.name : undefined];
  const likely = likelyOwner(e, local);
  return likely.kind === "input" ? likely.path : undefined;
}

/** Whether it is a constant, a field of that name, or a choice among such. */
export function keepsMeaning(whole: Expression, name: string | undefined): boolean {
  const e = withoutAlias(whole);
  if (e.kind === "operator" && /^(\?:|\?\?|\|\|)$/.test(e.name))
    return e.args.slice(-2).every((it) => keepsMeaning(it, name));
  return e.kind === "field" ? e.name === name : !has(e, "input", "variable", "opaque");
}

function isStringify(e: Expression): boolean {
  return isCallOf(e, "JSON.stringify") || (e.kind === "opaque" && e.reason.includes("stringify"));
}

/** The type of the input without the meaning that the conversion may have changed. */
export function afterConversion(type: DataType, { path, stringifies }: Conversion): DataType {
  const [name, ...rest] = path;
  if (path.length === 0 && type.kind !== "list") return converted(type, stringifies);
  const inner = (own: string, of: DataType) =>
    name === undefined || name === own ? afterConversion(of, { path: rest, stringifies }) : of;
  if (type.kind === "tuple")
    return { ...type, items: type.items.map((it, at) => inner(`${at}`, it)) };
  // A column's Arrow type also describes the durations within it.
  const arrow = hasDuration(type) ? undefined : type.arrow;
  if ("item" in type) return { ...type, arrow, item: inner(name!, type.item) };
  if (type.kind !== "struct") return type;
  return {
    ...type,
    arrow,
    fields: type.fields.map((it) => ({ ...it, type: inner(it.name, it.type) })),
  };
}

function converted(type: DataType, stringifies: boolean): DataType {
  if (type.kind === "time" || (type.kind === "int" && hasDuration(type))) return tentative(INT64);
  return type.kind === "bytes" || (type.kind === "json" && stringifies) ? UNKNOWN : type;
}

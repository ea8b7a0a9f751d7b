/** Evaluates calls of standard functions and methods. */

import type { Node } from "@babel/types";
import { isMember } from "../../../../base/syntax.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { call, callOf, constant, type Expression, UNDEFINED } from "../expression.ts";
import { loop, type Turn, turnOf, variable } from "../loops.ts";
import { OWN_FUNCTIONS } from "../own-functions.ts";
import { FORMATTERS, isFormatter } from "../quick/locales.ts";
import {
  DATE_SETTERS,
  DECIMAL_METHODS,
  ITERATES,
  isMethod,
  MUTATES,
  SIGNATURES,
} from "../standard.ts";
import { ANY_EFFECTS, NO_EFFECTS, READS_ACTIVE, UNSEEN } from "../uses.ts";
import { allSourcesOf, field, has } from "../walk.ts";
import { propertyOf } from "./captured.ts";
import { entryOf, forEachSide } from "./choices.ts";
import { literalOf, yielded } from "./collections.ts";
import { copyBy } from "./copies.ts";
import { takeDrained } from "./generators.ts";
import { append } from "./list-drafts.ts";
import { methodLoop, reduced } from "./list-loops.ts";
import { ofLiteral, SPREADS } from "./literals.ts";
import { setInPlace, withWallTime } from "./local-dates.ts";
import {
  type Frame,
  Inexact,
  isExpression,
  isOwnList,
  type Machine,
  type Value,
} from "./machine.ts";
import { isNative, isReplacedMethod, isTemporalNative } from "./natives.ts";
import { isNewList, reordered, reorderedInPlace } from "./new-lists.ts";
import { assigned } from "./object-drafts.ts";
import { type Listed, receiverOf } from "./parsed.ts";
import { ofTable, selectionMethod } from "./selections.ts";
import { temporalCallOf, temporalCallOnField } from "./temporal.ts";
import { replaced, unrolled } from "./unrolled-methods.ts";
import { urlParameterOf } from "./urls.ts";

const LISTS = /^(keys|values|entries)$/;
/** They change nothing, but give an iterator, or have no entry in the allow-list. */
const ONLY_READS = /^(keys|values|entries|matchAll)$/;

const decimalFrom = OWN_FUNCTIONS.get("decimalFrom");

/** For a loop over what this method gives. @throws Inexact unless it is the standard one. */
export function turnBy(machine: Machine, method: "forEach" | "entries", of: Value): Turn {
  const isOwn = of.kind === "captured" && typeof propertyOf(of, method)?.value === "function";
  if (isOwn || isReplacedMethod(method)) throw new Inexact(callOf(method));
  return turnOf(machine.settle(of), method);
}

/** The items of `keys()`, `values()` or `entries()`, if they are known. */
export function itemsBy(
  machine: Machine,
  of: Value,
  method: string,
  maker: Node,
): Expression[] | undefined {
  return isReplacedMethod(method) ? undefined : yielded(machine, of, maker, method);
}

/** `name` is such as "Math.abs" or "new Date". */
export function callStandard(
  machine: Machine,
  name: string,
  values: readonly Value[],
  maker: Node,
): Value {
  const { build } = machine;
  const [items, f, more] = name === "Array.from" ? values : [];
  const copied =
    items &&
    !f &&
    isNative(name) &&
    (yielded(machine, items, maker) ?? (items.kind === "array" && items.args));
  if (copied) return build.make({ kind: "array", args: copied }, maker);
  const takesTwo = f?.kind === "closure" && f.node.params.every(isAmongTwo);
  if (
    items &&
    takesTwo &&
    !more &&
    isNative(name) &&
    isExpression(items) &&
    isOwnList(machine, items)
  ) {
    // It is not folded, since a constant length may be huge.
    const list = takeDrained(items) ? items : call(name, items);
    const mapped = methodLoop(machine, "map", list, [f], maker);
    if (mapped && !isReplacedMethod("map")) return mapped;
  }
  const listsFields = /^Object\.(keys|values|entries)$/.test(name);
  const listed =
    listsFields &&
    values.length === 1 &&
    isNative(name) &&
    ofTable(machine, name, values[0]!, maker);
  if (listed) return listed;
  const takesCallback = /^(Array\.from|JSON\.(parse|stringify))$/.test(name);
  const args = values.map((it, at) =>
    takesCallback && at === 1 ? callback(machine, it, maker) : machine.settle(it),
  );
  if (/^new \w*Array$/.test(name)) {
    const made = build.opaque(`calls ${name}()`, args);
    // A typed array may be a view of another's bytes.
    return args.some((it) => has(it, "opaque", "scope")) ? made : build.owned(made);
  }
  const readsClock = /^(new Date|Date\.now)$/.test(name) && args.length === 0;
  if (readsClock && isNative(name) && isNative("Date.now")) {
    const time = machine.isSpeculative ? call("now") : build.opaque(`calls ${name}()`, [], UNSEEN);
    return name === "new Date" ? build.make(call(name, time), maker) : time;
  }
  if (/^console\.(log|info|warn|error|debug)$/.test(name) && isNative(name))
    return build.opaque(`calls ${name}()`, args, UNSEEN);
  const merged = name === "Object.assign" && isNative(name) && assigned(machine, args, maker);
  const copy = merged || (isNative(name) && copyBy(machine, name, args, maker));
  if (copy) return copy;
  if (!SIGNATURES.has(name) || readsClock || !(isNative(name) || OWN_FUNCTIONS.has(name)))
    return build.opaque(`calls ${name}()`, args, ANY_EFFECTS);
  const only = args.length === 1 && (listsFields ? machine.spelt(args[0]!) : args[0]!);
  // V8 takes 100 ns and more for each pair.
  const table = only && name === "Object.entries" && literalOf(machine, only);
  const literal = only && ofLiteral(build, name, table || only, maker);
  if (literal) return literal;
  if (name === "new RegExp" && args[1] && hasFlag(args[1], /y/))
    return build.owned(build.opaque("has a sticky pattern", args));
  const made = build.make(call(name, ...(name === "new Date" ? withWallTime(args) : args)), maker);
  // Its parts are calls on the text, so only this step fails for an invalid URL that is not read.
  return name === "new URL" ? build.step(made) : made;
}

/** Unlike `map`, `Array.from` gives its callback no third argument. */
function isAmongTwo({ type }: Node, at: number): boolean {
  return at < 2 && type !== "RestElement";
}

function givesFormatter(e: Expression): boolean {
  return e.kind === "call"
    ? FORMATTERS.test(e.name)
    : e.kind === "constant" && isFormatter(e.value);
}

function hasFlag(flags: Expression, flag: RegExp): boolean {
  return flags.kind !== "constant" || flag.test(String(flags.value));
}

export function callMethod(
  machine: Machine,
  of: Value,
  name: string,
  values: readonly Value[],
  maker: Node,
  frame: Frame,
): Value {
  const { build } = machine;
  if (of.kind === "choice")
    return forEachSide(
      machine,
      of,
      (it) => callMethod(machine, it, name, values, maker, frame),
      frame,
    );
  if (
    of.kind === "captured" &&
    of.value === Decimal &&
    name === "from" &&
    Decimal.from === decimalFrom
  )
    return callStandard(machine, "decimalFrom", values, maker);
  const entry = name === "get" && values.length === 1 && entryOf(machine, of, values[0]!, "Map");
  if (entry) return entry;
  const isOwn = of.kind === "captured" && typeof propertyOf(of, name)?.value === "function";
  if (isOwn || /^(standard|scope|instance)$/.test(of.kind))
    return machine.invoke(machine.member(of, constant(name)), values, maker, of);
  if (isReplacedMethod(name))
    return build.opaque(
      `calls .${name}(), which the program has replaced`,
      [of, ...values].map((it) => machine.settle(it)),
      ANY_EFFECTS,
    );
  const isListed = values.length === 0 && LISTS.test(name) && isListedWhole(machine, maker, frame);
  const listed = isListed && itemsBy(machine, of, name, maker);
  if (listed) return build.make({ kind: "array", args: listed }, maker);
  if (of.kind === "draft") {
    append(frame, receiverOf(maker)!.id, {
      kind: "array",
      args: values.map((it) => machine.settle(it)),
    });
    return UNDEFINED;
  }
  const isOnNew =
    "callee" in maker && isMember(maker.callee) && isNewList(machine, of, maker.callee.object);
  if (isOnNew && values.length === 0 && (name === "pop" || name === "shift"))
    return callMethod(machine, of, "at", [constant(name === "pop" ? -1 : 0)], maker, frame);
  const reorders = name === "sort" || name === "reverse";
  const isCopied = name === "toSorted" && isExpression(of) && isOwnList(machine, of);
  const sorted =
    isCopied || (reorders && isOnNew)
      ? reordered(machine, of, name, values, maker)
      : reorders && reorderedInPlace(machine, name, values, maker, frame);
  if (sorted) return sorted;
  const time = DATE_SETTERS.test(name) && setInPlace(machine, name, values, maker, frame);
  if (time) return time;
  const items = ITERATES.test(name) ? machine.itemsOf(of) : undefined;
  const result = items && unrolled(machine, name, { of, items, values, maker, frame });
  if (result) return result;
  const startsWithItem = name === "reduce" && values.length === 1 && !isReplacedMethod("forEach");
  const looped =
    (startsWithItem ? reduced(machine, of, values[0]!, maker) : undefined) ??
    selectionMethod(machine, of, name, values, maker) ??
    methodLoop(machine, name, of, values, maker);
  if (looped) return looped;
  const text =
    (name === "replace" || name === "replaceAll") &&
    replaced(machine, name, [of, ...values], maker);
  if (text) return text;
  const calledAt =
    ITERATES.test(name) || name === "sort" ? 0 : /^replace(All)?$/.test(name) ? 1 : -1;
  const receiver = machine.settle(of);
  const args = [
    receiver,
    ...values.map((it, at) =>
      at === calledAt ? callback(machine, it, maker) : machine.settle(it),
    ),
  ];
  if (name === "matchAll" && listsMatches(machine, args, maker, frame))
    return build.make(call("allMatches", ...args), maker);
  const temporal =
    temporalCallOf(receiver, name, args.slice(1)) ??
    temporalCallOnField(receiver, name, args.slice(1), machine.isSpeculative);
  if (temporal) return build.make(temporal, maker);
  if (name === "toTemporalInstant" && !isTemporalNative())
    return build.opaque(callOf(name), args, ANY_EFFECTS);
  const parameter = urlParameterOf(receiver, name, args.slice(1));
  if (parameter) return parameter;
  if (/^format(ToParts)?$/.test(name) && args.length === 2 && givesFormatter(receiver))
    return build.make(call(name === "format" ? "formatted" : "formattedParts", ...args), maker);
  const [reason, isNew] = [callOf(name), /^(split|map|flatMap|filter|concat|toSorted)$/.test(name)];
  if (MUTATES.test(name) && build.own.has(receiver)) {
    const changed = build.opaque(reason, args);
    return /^(fill|sort|reverse)$/.test(name) ? build.owned(changed) : changed;
  }
  const isForeign = DECIMAL_METHODS.includes(name) && has(receiver, "opaque");
  if (isForeign || (!isMethod(name) && !ITERATES.test(name) && !ONLY_READS.test(name)))
    return build.opaque(reason, args, ANY_EFFECTS);
  if (/^(test|exec)$/.test(name) && !isStateless(receiver))
    return build.opaque(
      "uses a pattern that may have a state",
      args,
      build.own.has(receiver) ? NO_EFFECTS : READS_ACTIVE,
    );
  if (!isMethod(name) || comesFrom(receiver, "opaque")) {
    const unknown = build.opaque(isMethod(name) ? "" : reason, args);
    return isNew ? build.owned(unknown) : unknown;
  }
  // A resource may have a method of this name.
  if (comesFrom(receiver, "scope")) build.escape(args.slice(1));
  return build.make(call(name, ...args), maker);
}

/** `matchAll` begins at the `lastIndex` of its pattern, which other code may set unless it is new. */
function listsMatches(machine: Machine, args: Expression[], maker: Listed, frame: Frame): boolean {
  if (args.length !== 2 || args.some((it) => has(it, "opaque", "scope"))) return false;
  const isNew = args[1]!.kind === "call" && args[1]!.name === "new RegExp";
  // `endOfChain` knows a chain by its loops, and those over a constant are unrolled.
  if (maker.isChained && (machine.build.known(args[0]!) || isReplacedMethod("toArray")))
    return false;
  return isListedWhole(machine, maker, frame) && (isNew || machine.isSpeculative);
}

/** Whether a list can stand for the iterator that a call gives. */
function isListedWhole(machine: Machine, { listedBy }: Listed, frame: Frame): boolean {
  if (!listedBy) return false;
  const lister = listedBy === true ? undefined : machine.value(listedBy, frame);
  const isStandard = !lister || (lister.kind === "standard" && lister.name === "Array");
  return isStandard && isNative("Array.from");
}

function comesFrom(e: Expression, kind: Expression["kind"]): boolean {
  return [...allSourcesOf(e)].some((it) => it.kind === kind);
}

function isStateless(pattern: Expression): boolean {
  if (pattern.kind === "constant") return pattern.value instanceof RegExp && !pattern.value.global;
  if (pattern.kind !== "call" || pattern.name !== "new RegExp") return false;
  const [source, flags] = pattern.args;
  if (flags) return !hasFlag(flags, /[gy]|undefined/);
  return source?.kind === "constant"
    ? typeof source.value === "string"
    : source?.kind === "operator" && /^[`+]$/.test(source.name);
}

/** An argument that is called with unknown values, any number of times, if it is a function. */
function callback(machine: Machine, f: Value, maker: Node): Expression {
  const { build } = machine;
  if (f.kind === "closure" || f.kind === "draft" || f.kind === "instance" || f.kind === "selection")
    return machine.settle(f);
  if (f.kind === "choice") return build.opaque("", []);
  const mayBeFunction =
    f.kind === "captured" ||
    f.kind === "standard" ||
    comesFrom(f, "opaque") ||
    comesFrom(f, "scope");
  if (!mayBeFunction) return f;
  const unknown = Array.from({ length: 4 }, () => build.opaque("", []));
  return build.opaque("", [build.region(() => machine.settle(machine.invoke(f, unknown, maker)))]);
}

/** `Math.max(...list)` and `Math.min(...list)`. */
export function extremeOf(machine: Machine, name: string, list: Value, maker: Node): Value {
  const items = machine.iterated(list, maker);
  if (items) return callStandard(machine, name, items, maker);
  const all = machine.settle(list);
  if (!isOwnList(machine, all) || !isNative(name))
    return callStandard(machine, name, [machine.build.opaque(SPREADS, [all])], maker);
  const [turn, state] = [turnOf(all), variable("number")];
  const body: Expression = { kind: "array", args: [call(name, state, turn.item)] };
  const start = constant(name === "Math.max" ? -Infinity : Infinity);
  return field(loop("for", { ...turn, body, states: [{ variable: state, start }] }), "0");
}

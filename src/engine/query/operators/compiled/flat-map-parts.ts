/**
 * Takes the expression of a `flatMap` apart. Its result is either some of the records that it spells
 * out, as in `isWanted ? [record] : []`, or such records for each item of a list.
 */

import {
  constant,
  type Expression,
  INPUT,
  operator,
  sequence,
} from "../../expressions/expression.ts";
import { partsOf, rangeOf, type Turn, withoutDefault } from "../../expressions/loops.ts";
import { simplify } from "../../expressions/tree.ts";
import { DATA } from "../../expressions/value-type.ts";
import {
  childrenOf,
  field,
  has,
  isConstant,
  isSame,
  pathOf,
  sharedObjects,
  transform,
  withChildren,
} from "../../expressions/walk.ts";
import { feed, streamOf } from "./fused-loops.ts";

/** A row compares its number with each. */
const RECORDS_MAX = 32;
export const NO_RECORDS: Expression = { kind: "array", args: [] };
/** The fields of a repeated row. */
export const REPEATED_NAMES: readonly string[] = ["record", "repetition", "item", "index"];
const [RECORD, REPETITION, ITEM, INDEX] = REPEATED_NAMES.map((name) => field(INPUT, name)) as [
  Expression,
  Expression,
  Expression,
  Expression,
];

export interface FlatMapParts {
  /** Whether a record's list counts, and where it is. */
  readonly unnested?: { readonly test: Expression; readonly path: readonly string[] };
  /** The records that are spelt out. */
  readonly times: number;
  /** `test && result`. It reads a repeated row, unless there is one record and no list. */
  readonly guarded: Expression;
}

/** Undefined for any other function. */
export function flatMapParts(whole: Expression): FlatMapParts | undefined {
  // A part may be evaluated twice, which must not show in a counter or an object's identity.
  if (has(whole, "count") || sharedObjects(whole).size > 0) return undefined;
  const e = simplify(whole, DATA);
  const [list, other] = endsOf(e).filter(({ kind }) => kind !== "array");
  if (list === undefined) {
    const spelt = speltOut(e);
    return spelt && spelt.times > 1 ? speltOut(transform(e, moved)) : spelt;
  }
  if (other || endsOf(e).some((it) => it.kind === "array" && it.args.length > 0)) return undefined;
  const isFlattened = list.kind === "loop" && /^(collect|flatMap)$/.test(list.name);
  if (isFlattened && partsOf(list).states.length > 0) return undefined;
  const [stream, body] = isFlattened ? feed(list, () => true) : [streamOf(list, () => true)];
  const indexed = indexedBy(stream);
  const items = indexed?.list ?? stream.list;
  const path = pathOf(withoutDefault(items));
  if (path === undefined) return undefined;
  const records = body ?? { kind: "array", args: [stream.value] };
  const passed = stream.test ? operator("?:", stream.test, records, NO_RECORDS) : records;
  const each = indexed?.test ? operator("?:", indexed.test, passed, NO_RECORDS) : passed;
  const isItem = (it: Expression) =>
    indexed
      ? it.kind === "operator" &&
        it.name === "[]" &&
        it.args[1] === stream.item &&
        isSame(it.args[0]!, items)
      : it === stream.item;
  const index = indexed ? stream.item : stream.index;
  const spelt = speltOut(
    transform(each, (it, original) =>
      isItem(original) ? ITEM : original === index ? INDEX : moved(it),
    ),
  );
  const test = testOf(e, (it) => it === list && isThere(items));
  return spelt && { ...spelt, unnested: { test, path } };
}

/** The list whose indices a range has, and what tells them from its other ones. */
function indexedBy({
  list,
  item: counter,
}: Turn): { list: Expression; test: Expression | undefined } | undefined {
  const range = rangeOf(list);
  if (range?.test !== "<" || range.step !== 1) return undefined;
  const { first, bound } = range;
  const isShort = bound.kind === "operator" && bound.name === "-" && isCount(bound.args[1]);
  const length = isShort ? bound.args[0]! : bound;
  if (!isCount(first) || length.kind !== "field" || length.name !== "length" || length.isOptional)
    return undefined;
  const test = operator("&&", operator(">=", counter, first), operator("<", counter, bound));
  return { list: length.of, test: isShort || !isConstant(first, 0) ? test : undefined };
}

function isCount(e: Expression | undefined): boolean {
  // The counter may be seen, so it must not begin as -0.
  return e?.kind === "constant" && typeof e.value === "number" && Object.is(e.value >>> 0, e.value);
}

/** It fails for a missing list that has no default. */
function isThere(list: Expression): Expression {
  const given = withoutDefault(list);
  return given === list
    ? sequence([field(list, "length")], constant(true))
    : operator("!=", given, constant(null));
}

function moved(e: Expression): Expression {
  return e.kind === "input" ? RECORD : e;
}

/** The operands of which a list is chosen or concatenated. */
function branchesOf(e: Expression): readonly Expression[] | undefined {
  if (e.kind === "sequence") return e.args.slice(-1);
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1);
  if (e.kind === "throw") return [];
  return e.kind === "call" && e.name === "concat" ? e.args : undefined;
}

/** `list ?? []` and `list?.map(f) ?? []` as choices. Only `testOf` shows that a path is a list. */
export function asChoice(e: Expression): Expression {
  if (e.kind !== "operator" || !/^(\?\?|\|\|)$/.test(e.name)) return e;
  const [list, otherwise] = e.args as [Expression, Expression];
  if (pathOf(list)) return operator("?:", list, list, otherwise);
  const [test, none, some] = list.kind === "operator" && list.name === "?:" ? list.args : [];
  const isOptional = none && isConstant(none, undefined) && some!.kind === "loop";
  return isOptional ? operator("?:", test!, otherwise, some!) : e;
}

/** The lists that are neither chosen nor concatenated, in order. */
export function endsOf(given: Expression): readonly Expression[] {
  const e = asChoice(given);
  return branchesOf(e)?.flatMap(endsOf) ?? [e];
}

/** Evaluates all steps and conditions, and has the value for the end that is chosen and has one. */
function testOf(given: Expression, ofEnd: (end: Expression) => Expression | false): Expression {
  const e = asChoice(given);
  const branches = branchesOf(e);
  if (branches === undefined) return ofEnd(e) || constant(false);
  const tests = branches.map((it) => testOf(it, ofEnd));
  if (e.kind === "call") return tests.reduce((one, other) => operator("|", one, other));
  const others = childrenOf(e).slice(0, childrenOf(e).length - branches.length);
  return withChildren(e, [...others, ...tests]);
}

export function speltOut(
  e: Expression,
  repetition: Expression = REPETITION,
): FlatMapParts | undefined {
  const ends = endsOf(e);
  const records = ends.flatMap(childrenOf);
  const times = records.length;
  const isPlain = ends.every(({ kind }) => kind === "array");
  if (!isPlain || times === 0 || times > RECORDS_MAX) return undefined;
  let first = 0;
  const test = testOf(e, (list) => {
    const [from, count] = [first, childrenOf(list).length];
    first += count;
    if (count === 0 || count === times) return constant(count > 0);
    const bounds = [
      operator(">=", repetition, constant(from)),
      operator("<", repetition, constant(first)),
    ];
    return operator("&&", ...bounds);
  });
  return { times, guarded: operator("&&", test, chosenOf(records, repetition)) };
}

/** The record of a repetition. Literals with the same fields are chosen field by field. */
function chosenOf(items: readonly Expression[], repetition: Expression): Expression {
  const first = items[0]!;
  if (items.every((it) => isSame(it, first))) return first;
  const names = fieldNamesOf(first);
  if (names !== undefined && items.every((it) => fieldNamesOf(it) === names)) {
    const parts = childrenOf(first).map((_, at) =>
      chosenOf(
        items.map((it) => childrenOf(it)[at]!),
        repetition,
      ),
    );
    return withChildren(first, parts);
  }
  return items.reduceRight((others, it, at) =>
    operator("?:", operator("===", repetition, constant(at)), it, others),
  );
}

function fieldNamesOf(e: Expression): string | number | undefined {
  if (e.kind === "array") return e.args.length;
  return e.kind === "object"
    ? JSON.stringify(e.parts.map((it) => [it.name, it.except]))
    : undefined;
}

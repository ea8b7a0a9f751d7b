/**
 * A list that a function makes of a table of functions, as with `Object.entries(CHECKS)` or
 * `RULES.filter(test)`. No expression can stand for it, so its methods are evaluated for each item,
 * under the test that keeps the item. Any other use makes it opaque in the next pass.
 */

import { types } from "node:util";
import type { Node } from "@babel/types";
import { contentsOf } from "../../../../base/contents.ts";
import {
  callOf,
  constant,
  type Expression,
  isObject,
  operator,
  resultOf,
  UNDEFINED,
} from "../expression.ts";
import { READS_ACTIVE } from "../uses.ts";
import { captured } from "./bindings.ts";
import { type Captured, effectsOfReading, entriesOf } from "./captured.ts";
import { joined } from "./list-drafts.ts";
import { type Machine, noLocals, type Selection, UNROLLED_MAX, type Value } from "./machine.ts";

const TRUE = constant(true);
/** The code that makes a result is repeated for each item. */
const FILTERED_MAX = 16;
const filtered = new WeakMap<Value, Selection>();

/** `list` is the result of `filter`, so a method that is called right on it need not make it. */
export function noteFiltered(list: Expression, selection: Selection): void {
  if (selection.items.length <= FILTERED_MAX) filtered.set(list, selection);
}

function filteredBefore(of: Value, f: Value, name: string, call: Node): Selection | undefined {
  const known = filtered.get(of);
  const isNext = "callee" in call && "object" in call.callee && call.callee.object === known?.maker;
  // No later use can tell that the list was not made.
  return isNext && name === "map" && !mayTake(f, 2) ? known : undefined;
}

function hasFunctions(it: Value): it is Captured & { source: undefined } {
  return it.kind === "captured" && !it.source && effectsOfReading(it.value, []) === READS_ACTIVE;
}

/** In a loop, nothing shows that a pattern has no state. */
function hasPattern(value: unknown, depth = 2): boolean {
  if (!isObject(value) || types.isRegExp(value)) return isObject(value);
  return depth > 0 && contentsOf(value)?.some((it) => hasPattern(it, depth - 1)) === true;
}

function selectionOf(values: readonly Value[], maker: Node): Selection {
  return { kind: "selection", items: values.map((value) => ({ test: TRUE, value })), maker };
}

/** Undefined if a record decides which it has. */
export function sureItemsOf({ items }: Selection): Value[] | undefined {
  return items.every(({ test }) => test === TRUE) ? items.map(({ value }) => value) : undefined;
}

/** For `Object.keys`, `values` and `entries` of a table of functions or patterns. */
export function ofTable(
  { build, isSpeculative }: Machine,
  name: string,
  table: Value,
  maker: Node,
): Value | undefined {
  if (table.kind !== "captured" || table.source || build.escapes(maker)) return undefined;
  if (!(isSpeculative && hasPattern(table.value)) && !hasFunctions(table)) return undefined;
  const entries = entriesOf(table, "Object", UNROLLED_MAX);
  if (!entries) return undefined;
  const keys = entries.map((it) => constant(it.name));
  if (name === "Object.keys") return build.make({ kind: "array", args: keys }, maker);
  const values = entries.map((it) => captured(`${table.name}.${it.name}`, it.value, it.changeable));
  const pairs = values.map((it, at) => selectionOf([keys[at]!, it], maker));
  return selectionOf(name === "Object.values" ? values : pairs, maker);
}

/** Undefined for any other property than its length, its first item, or an item that is sure. */
export function memberOfSelection(
  machine: Machine,
  of: Selection,
  name: string,
): Value | undefined {
  const { items } = of;
  if (name === "length") return countOf(machine, items);
  if (name !== "0") return /^\d$/.test(name) ? sureItemsOf(of)?.[Number(name)] : undefined;
  const from = (at: number): Value =>
    at === items.length
      ? UNDEFINED
      : machine.branch(
          items[at]!.test,
          noLocals(),
          () => items[at]!.value,
          () => from(at + 1),
        );
  return from(0);
}

function countOf(machine: Machine, items: Selection["items"]): Expression {
  const oneIf = (test: Expression) =>
    machine.settle(
      machine.branch(
        test,
        noLocals(),
        () => constant(1),
        () => constant(0),
      ),
    );
  return items.reduce(
    (sum, { test }) => machine.build.make(operator("+", sum, oneIf(test))),
    constant(0),
  );
}

/** For a selection, or a list with functions. Undefined for any other call. */
export function selectionMethod(
  machine: Machine,
  of: Value,
  name: string,
  [f, ...others]: readonly Value[],
  maker: Node,
): Value | undefined {
  const { build } = machine;
  const isKnown = /^(filter|map|flatMap|reduce|some|every)$/.test(name);
  const isFunction =
    f?.kind === "closure" || (f?.kind === "captured" && typeof f.value === "function");
  if (!isKnown || !isFunction || others.length !== Number(name === "reduce")) return undefined;
  const all = hasFunctions(of) && machine.itemsOf(of);
  const list = all ? selectionOf(all, maker) : (filteredBefore(of, f, name, maker) ?? of);
  if (list.kind !== "selection" || build.escapes(maker)) return undefined;
  const { items } = list;
  const result = (at: number, ...before: Value[]) => {
    const args = [...before, items[at]!.value];
    // Each index repeats all earlier tests.
    if (mayTake(f, args.length + 1)) args.push(countOf(machine, items.slice(0, at)), of);
    return machine.settle(machine.invoke(f, args, maker));
  };
  const ifKept = (at: number, yes: () => Value, no: Value) =>
    build.step(machine.settle(machine.branch(items[at]!.test, noLocals(), yes, () => no)));
  if (name === "reduce")
    return items.reduce((sum, _, at) => ifKept(at, () => result(at, sum), sum), others[0]!);
  const truth = (at: number, otherwise: boolean) =>
    ifKept(
      at,
      () => build.make(operator("!", build.make(operator("!", result(at))))),
      constant(otherwise),
    );
  if (name === "filter") {
    const kept = items.map(({ value }, at) => ({ value, test: truth(at, false) }));
    return { kind: "selection", items: kept, maker };
  }
  if (name === "some" || name === "every")
    return items.reduce<Value>(
      (before, _, at) =>
        machine.logical(name === "some" ? "||" : "&&", before, noLocals(), () =>
          truth(at, name === "every"),
        ),
      constant(name === "every"),
    );
  const lists = items.map((_, at) =>
    ifKept(at, () => (name === "map" ? { kind: "array", args: [result(at)] } : result(at)), {
      kind: "array",
      args: [],
    }),
  );
  if (!lists.every(isLiteralList)) return build.owned(build.opaque(callOf(name), lists));
  // One list alone might be an object that other code has too.
  return build.make(joined([...lists, { kind: "array", args: [] }]), maker);
}

function mayTake(f: Value, argumentCount: number): boolean {
  if (f.kind !== "closure" || f.node.type !== "ArrowFunctionExpression") return true;
  return f.node.params.length >= argumentCount || f.node.params.at(-1)?.type === "RestElement";
}

function isLiteralList(whole: Expression): boolean {
  const e = resultOf(whole);
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1).every(isLiteralList);
  return e.kind === "array";
}

/** Evaluates a method with a callback for a short list whose items are known, without a loop. */

import type { Node } from "@babel/types";
import { constant, type Expression, isObject, operator, UNDEFINED } from "../expression.ts";
import { joined } from "./list-drafts.ts";
import { type Frame, type Machine, UNROLLED_MAX, type Value } from "./machine.ts";
import { isOwnStart, reducedDraft } from "./object-drafts.ts";
import { noteFiltered } from "./selections.ts";

interface Iteration {
  readonly of: Value;
  readonly items: readonly Value[];
  readonly values: readonly Value[];
  readonly maker: Node;
  readonly frame: Frame;
}

/** The calls in the chain that gives `Object.fromEntries` its argument. */
const entryLists = new WeakSet<Node>();

/** Other filters of a record's entries stay loops, which need less code. */
export function noteEntryList(node: Node | undefined): void {
  if (node?.type !== "CallExpression" || node.callee.type !== "MemberExpression") return;
  entryLists.add(node);
  noteEntryList(node.callee.object);
}

function isEntry(item: Value): boolean {
  return item.kind === "array" && item.args.length === 2 && item.args[0]!.kind === "constant";
}

/** Undefined for any other method. */
export function unrolled(
  machine: Machine,
  name: string,
  { of, items, values, maker, frame }: Iteration,
): Value | undefined {
  const { build } = machine;
  const [f, start] = values;
  const isFunction =
    f?.kind === "closure" ||
    f?.kind === "standard" ||
    (f?.kind === "captured" && typeof f.value === "function");
  if (!isFunction || values.length !== (name === "reduce" ? 2 : 1)) return undefined;
  const at = (index: number, ...before: Value[]) =>
    machine.invoke(f, [...before, items[index]!, constant(index), of], maker);
  const first = (index: number, step: number): Value => {
    const isIndex = name.endsWith("Index");
    if (items[index] === undefined) return isIndex ? constant(-1) : UNDEFINED;
    return machine.branch(
      at(index),
      frame,
      () => (isIndex ? constant(index) : items[index]!),
      () => first(index + step, step),
    );
  };
  const kept = (item: Value, test: Value): Expression => {
    const [one, none] = [[machine.settle(item)], []].map(
      (args): Expression => ({ kind: "array", args }),
    );
    return machine.settle(
      machine.branch(
        test,
        frame,
        () => one!,
        () => none!,
      ),
    );
  };
  const truth = (index: number): Value => {
    const e = machine.settle(at(index));
    return build.make(operator("!", build.make(operator("!", e))));
  };
  if (name.startsWith("findLast")) return first(items.length - 1, -1);
  if (name.startsWith("find")) return first(0, 1);
  // An item that is a constant may be the name of a field.
  const isKnown = (it: Value) =>
    it.kind === "constant" || isListOfConstants(it) || (entryLists.has(maker) && isEntry(it));
  if (name === "filter" && items.every(isKnown)) {
    const tested = items.map((value, index) => ({
      value,
      test: build.step(machine.settle(truth(index))),
    }));
    const list = build.make(joined(tested.map(({ value, test }) => kept(value, test))), maker);
    noteFiltered(list, { kind: "selection", items: tested, maker });
    return list;
  }
  if (name === "reduce" && isOwnStart(machine, start!, f, maker))
    return reducedDraft(start!, items.length, (state, index) => at(index, state));
  if (name === "reduce") return items.reduce((sum, _, index) => at(index, sum), start!);
  if (name === "map")
    return build.make(
      { kind: "array", args: items.map((_, index) => machine.settle(at(index))) },
      maker,
    );
  if (name !== "some" && name !== "every") return undefined;
  return items.reduce(
    (before, _, index) =>
      machine.logical(name === "some" ? "||" : "&&", before, frame, () => truth(index)),
    constant(name === "every"),
  );
}

/** Such as an item of `Object.entries` of a constant. */
function isListOfConstants(item: Value): boolean {
  return item.kind === "array" && item.args.every(({ kind }) => kind === "constant");
}

/** `replace` of a constant, such as a field's name, if its callback gives constants. */
export function replaced(
  machine: Machine,
  name: "replace" | "replaceAll",
  [text, pattern, f, more]: readonly Value[],
  maker: Node,
): Expression | undefined {
  const { build } = machine;
  if (text?.kind !== "constant" || f?.kind !== "closure" || more || pattern?.kind !== "call")
    return undefined;
  const [given, literal] = [build.known(text)?.value, build.known(pattern)?.value];
  if (typeof given !== "string" || given.length > UNROLLED_MAX || !(literal instanceof RegExp))
    return undefined;
  let isKnown = literal.global || name === "replace";
  const result = given.replace(literal, (...args: unknown[]) => {
    // The last one may be an object of named groups.
    isKnown &&= !args.some(isObject);
    const part =
      isKnown && build.region(() => machine.settle(machine.invoke(f, args.map(constant), maker)));
    const value = part && part.kind === "constant" && build.known(part)?.value;
    isKnown = typeof value === "string";
    return isKnown ? (value as string) : "";
  });
  return isKnown ? constant(result) : undefined;
}

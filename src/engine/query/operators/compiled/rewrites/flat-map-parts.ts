/** Brings the expression of a `flatMap` into one of the two forms that a `MapPlan` takes. */

import {
  call,
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import {
  addedBy,
  type Loop,
  lengthOf,
  loop,
  nextStatesOf,
  partsOf,
} from "../../../expressions/loops.ts";
import { simplify } from "../../../expressions/tree.ts";
import { DATA } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isConstant,
  nodesInBody,
  nodesOf,
  pathOf,
  sharedObjects,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import { feed, type Stream, streamOf } from "./fused-loops.ts";

/** The code that stores a record is written for each place that makes one. */
const SITES_MAX = 32;
const NO_RECORDS: Expression = { kind: "array", args: [] };

export interface FlatMapParts {
  /**
   * A "guarded" one is `test && record`. A "listed" one has only steps, choices, concatenations
   * and "collect" loops around its literal lists of records.
   */
  readonly gives: "guarded" | "listed";
  readonly e: Expression;
  /** Set if it may give copies of what is one object in the function. */
  readonly copies: boolean;
}

/** Undefined for a function that must run as written. */
export function flatMapParts(whole: Expression): FlatMapParts | undefined {
  // A part may be evaluated twice, which must not show in a counter.
  const copies = sharedObjects(whole).size > 0;
  const simple = simplify(whole, DATA);
  if (!countsOnlyInSteps(simple)) return undefined;
  const e = listed(simple);
  const sites = sitesOf(e);
  if (sites.length === 0 || sites.length > SITES_MAX) return undefined;
  const test = sites.length === 1 && !has(e, "count") ? testOf(e) : undefined;
  return test
    ? { gives: "guarded", e: operator("&&", test, sites[0]!), copies }
    : { gives: "listed", e, copies };
}

/** A "listed" expression evaluates the steps around its lists once. */
function countsOnlyInSteps(e: Expression): boolean {
  if (e.kind === "sequence") return countsOnlyInSteps(resultOf(e));
  if (e.kind !== "operator" || e.name !== "?:") return !has(e, "count");
  return !has(e.args[0]!, "count") && branchesOf(e).every(countsOnlyInSteps);
}

/** The records of a "listed" expression, in the order of the code. */
export function sitesOf(e: Expression): readonly Expression[] {
  if (e.kind === "array") return e.args;
  return e.kind === "loop" ? sitesOf(addedBy(e)) : branchesOf(e).flatMap(sitesOf);
}

/** The operands of which a list is chosen or concatenated. */
function branchesOf(e: Expression): readonly Expression[] {
  if (e.kind === "sequence") return e.args.slice(-1);
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1);
  return e.kind === "call" && e.name === "concat" ? e.args : [];
}

function withBranches(e: Expression, branches: readonly Expression[]): Expression {
  const others = childrenOf(e).slice(0, childrenOf(e).length - branches.length);
  return withChildren(e, [...others, ...branches]);
}

/** Evaluates all steps and conditions, and tells if there is a record. Undefined for a loop. */
function testOf(e: Expression): Expression | undefined {
  if (e.kind === "loop") return undefined;
  if (e.kind === "array") return constant(e.args.length > 0);
  const tests = branchesOf(e).map(testOf);
  if (!tests.every((it) => it !== undefined)) return undefined;
  return e.kind === "call" ? tests.reduce((a, b) => operator("|", a, b)) : withBranches(e, tests);
}

function listed(given: Expression): Expression {
  const e = asChoice(given);
  if (e.kind === "throw" || e.kind === "array") return e;
  if (branchesOf(e).length > 0) return withBranches(e, branchesOf(e).map(listed));
  if (isCollect(e)) return withTurns(e, listed);
  const [spread] = e.kind === "call" && e.name === "spread" ? e.args : [];
  return spread && spread.kind !== "call" ? listed(spread) : streamed(e);
}

/** `list ?? []` and `list?.map(f) ?? []` as choices. `streamed` checks that a path is a list. */
function asChoice(e: Expression): Expression {
  if (e.kind !== "operator" || !/^(\?\?|\|\|)$/.test(e.name)) return e;
  const [list, otherwise] = e.args as [Expression, Expression];
  const isThere = e.name === "??" ? operator("!=", list, constant(null)) : list;
  if (pathOf(list)) return operator("?:", isThere, list, otherwise);
  const [test, none, some] = list.kind === "operator" && list.name === "?:" ? list.args : [];
  const isOptional = none && isConstant(none, undefined) && some!.kind === "loop";
  return isOptional ? operator("?:", test!, otherwise, some!) : e;
}

function isCollect(e: Expression): e is Loop & { name: "collect" } {
  return e.kind === "loop" && e.name === "collect";
}

/** Changes the list that each turn adds. */
function withTurns(e: Loop, change: (list: Expression) => Expression): Expression {
  const [parts, next, list] = [partsOf(e), nextStatesOf(e), change(resultOf(addedBy(e)))];
  const value: Expression = next.length > 0 ? { kind: "array", args: [...next, list] } : list;
  return loop("collect", { ...parts, body: sequence(stepsOf(parts.body), value) });
}

/** For `filter`, `map` and `flatMap`, and for any other list. It fails unless that is an array. */
function streamed(e: Expression): Expression {
  const isFlattened = e.kind === "loop" && e.name === "flatMap";
  const [stream, body] = isFlattened ? feed(e, () => true) : [streamOf(e, () => true)];
  const records = listed(body ?? { kind: "array", args: [stream.value] });
  const passed = stream.test ? operator("?:", stream.test, records, NO_RECORDS) : records;
  if (isPushed(stream.list) && mayMoveInto(stream, passed))
    return withSites(listed(stream.list), (site) =>
      sequence(
        [site],
        transform(passed, (it, original) => (original === stream.item ? site : it)),
      ),
    );
  const isArray: Expression = { kind: "check", name: "array", args: [stream.list] };
  const steps = lengthOf(stream.list) ? [] : [isArray];
  return sequence(steps, loop("collect", { ...stream, body: passed, states: [] }));
}

/** Whether the function has made this list by `push` or `yield`. Then no list need be made. */
function isPushed(list: Expression): boolean {
  return isCollect(list) || branchesOf(list).some(isPushed);
}

/** A loop that is nested in itself would share its variables with the outer one. */
function mayMoveInto({ list, index }: Stream, body: Expression): boolean {
  const used = nodesInBody(body);
  const indices = nodesOf(list).flatMap((it) => (it.kind === "loop" ? partsOf(it).index : []));
  return ![index, ...indices].some((it) => used.has(it));
}

/** Replaces each record of a "listed" expression by such an expression. */
function withSites(e: Expression, change: (site: Expression) => Expression): Expression {
  const visit = (it: Expression) => withSites(it, change);
  if (e.kind === "array") return e.args.length === 0 ? e : call("concat", ...e.args.map(change));
  return isCollect(e) ? withTurns(e, visit) : withBranches(e, branchesOf(e).map(visit));
}

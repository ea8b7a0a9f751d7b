/**
 * What a function computes from its tables alone is computed once, as the sum in
 * `r.amount / side.reduce(add, 0)` is, or the list in `TABLE.map(idOf).includes(r.id)`.
 *
 * What always holds: rows share only primitives, and lists of old items that nothing keeps.
 */

import type { UserFunction } from "../../../../../api/dataset/nodes.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { UNFIT } from "../../../expressions/code-writer.ts";
import { functionOf } from "../../../expressions/compile.ts";
import {
  call,
  constant,
  type Expression,
  isObject,
  resultOf,
  SCOPE,
} from "../../../expressions/expression.ts";
import { isOpen, mayNotEnd, partsOf } from "../../../expressions/loops.ts";
import {
  childrenOf,
  has,
  isCallOf,
  keepsNothing,
  nodesInBody,
  nodesOf,
  transform,
} from "../../../expressions/walk.ts";
import { isSide } from "./indexed-searches.ts";
import { isScalar, readsMore } from "./table-cells.ts";

/** They go through a list, and give a new one of its items. */
const REORDERS = ["spread", "sorted", "sortedBy", "reversed", "distinctItems", "Object.values"];

/** The value for the sides of each task, computed when its first row needs it. */
class Invariant {
  readonly #compute: UserFunction;
  /** Gives the tables that it iterates. Undefined if its value must be a primitive. */
  readonly #iterated: UserFunction | undefined;
  readonly #values = new WeakMap<object, unknown>();

  constructor(e: Expression, mayBeObject: boolean) {
    const args = nodesOf(e).flatMap((it) => (isCallOf(it, "spread", "new Set") ? it.args : []));
    this.#compute = functionOf(e);
    if (mayBeObject) this.#iterated = functionOf({ kind: "array", args: args.filter(isGiven) });
  }

  of(scope: object): unknown {
    const known = this.#values.get(scope);
    if (known !== undefined || this.#values.has(scope)) return known;
    const value = this.#compute(undefined, scope);
    if (isObject(value) && !this.#mayShare(scope)) throw UNFIT;
    noteFastPath("invariants", 1);
    this.#values.set(scope, value);
    return value;
  }

  /** The items of a `Map` are new pairs. */
  #mayShare(scope: object): boolean {
    const tables = this.#iterated?.(undefined, scope) as unknown[] | undefined;
    return tables?.every((it) => !(it instanceof Map)) ?? false;
  }
}

export function withInvariants(root: Expression): Expression {
  const all = nodesOf(root);
  if (!all.some(scansTable)) return root;
  const kept = new Set(all.flatMap((e) => childrenOf(e).filter((_, at) => mayKeep(e, at))));
  const [reached, found] = [new Set([root]), new Map<Expression, Expression>()];
  for (const e of reached) {
    const isShared = isOldPart(e) || (e !== root && !kept.has(e) && hasOldItems(e));
    const value = (isShared || mayBeScalar(e)) && isInvariant(e) && hoisted(e, isShared);
    if (value) found.set(e, value);
    else for (const it of childrenOf(e)) reached.add(it);
  }
  return found.size === 0 ? root : transform(root, (e, original) => found.get(original) ?? e);
}

/** Undefined for a value of constants that fails, or is an object that may not be shared. */
function hoisted(e: Expression, mayBeObject: boolean): Expression | undefined {
  const invariant = new Invariant(e, mayBeObject);
  // No row may need it, so only a quick one is computed now.
  if (has(e, "scope") || nodesOf(e).some(hasInnerScan))
    return call("remembered", constant(invariant), SCOPE);
  try {
    return constant(invariant.of({}));
  } catch {
    return undefined;
  }
}

function hasInnerScan(e: Expression): boolean {
  if (e.kind !== "loop") return false;
  const { list, body } = partsOf(e);
  const scans = (it: Expression) => it.kind === "loop" || isGiven(it);
  return isCallOf(list, "range") || [...nodesInBody(body)].some(scans);
}

function scansTable(e: Expression): boolean {
  const scans = e.kind === "loop" || isCallOf(e, "new Set", "Object.keys", ...REORDERS);
  return scans && e.args.length > 0 && isGiven(e.args[0]!);
}

/** Whether it is a constant, a side, or a field of one: no object that the function makes. */
function isGiven(whole: Expression): boolean {
  const e = resultOf(whole);
  if (e.kind === "constant") return isObject(e.value);
  return isSide(e) || (e.kind === "field" && isGiven(e.of));
}

function isInvariant(e: Expression): boolean {
  const all = nodesOf(e);
  const varies = (it: Expression) => it.kind === "opaque" || (it.kind !== "scope" && readsMore(it));
  return all.some(scansTable) && !all.some(varies) && !isOpen(e) && !mayNotEnd(e);
}

function mayKeep(user: Expression, at: number): boolean {
  if (user.kind === "sequence") return at === user.args.length - 1;
  const searches = at === 0 && isCallOf(user, "includes", "indexOf", "has");
  return user.kind !== "variable" && !searches && !keepsNothing(user, at);
}

/** The types of a side's values are not known, so `Invariant` checks such a state of a loop. */
function mayBeScalar(e: Expression): boolean {
  const [loop, at] = e.kind === "field" ? [e.of, e.name] : [e, "0"];
  if (loop.kind !== "loop" || loop.name !== (loop === e ? "reduce" : "for"))
    return isScalar(e) || at === "length";
  const start = partsOf(loop).states[Number(at)]?.start;
  return start?.kind === "constant" && typeof start.value === "number";
}

/** Whether it is an item that `hasOldItems` covers, or a field of one. */
function isOldPart(e: Expression): boolean {
  const picks = e.kind === "field" || isCallOf(e, "at") || (e.kind === "loop" && e.name === "find");
  const [of] = picks ? childrenOf(e) : [];
  return of !== undefined && (isOldPart(of) || hasOldItems(of) || isGiven(of));
}

/** Whether it is a list or a set whose items are primitives, or parts of a table. */
function hasOldItems(e: Expression): boolean {
  const isOld = (list: Expression) => isGiven(list) || hasOldItems(list);
  if (isCallOf(e, "Object.keys")) return true;
  if (isCallOf(e, "new Set", ...REORDERS)) return e.args.length > 0 && isOld(e.args[0]!);
  if (e.kind !== "loop" || !/^(map|filter)$/.test(e.name)) return false;
  const { list, item, body } = partsOf(e);
  const isPart = (it: Expression): boolean => it === item || (it.kind === "field" && isPart(it.of));
  return isOld(list) && (e.name === "filter" || isScalar(body) || isPart(resultOf(body)));
}

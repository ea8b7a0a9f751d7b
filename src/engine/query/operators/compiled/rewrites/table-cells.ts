/**
 * A loop over a constant or a side meets the same strings for each record, as in
 * `bands.find((it) => minute < minutesOf(it.end))`. What it computes from one such *cell* alone is
 * remembered for each string.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { functionOf } from "../../../expressions/compile.ts";
import {
  call,
  constant,
  type Expression,
  INPUT,
  isObject,
} from "../../../expressions/expression.ts";
import { partsOf, variablesOf } from "../../../expressions/loops.ts";
import { givesPrimitive, SELECTS } from "../../../expressions/standard.ts";
import {
  childrenOf,
  isCallOf,
  isSame,
  keepsNothing,
  nodesOf,
  transform,
} from "../../../expressions/walk.ts";
import { isSide } from "./indexed-searches.ts";

/** They take longer than a lookup. */
const PARSES =
  /^(split|replace(All)?|to(Lower|Upper)Case|normalize|new (Date|RegExp)|Date\.parse)$/;
const MATCHES = /^(exec|match|allMatches|search|split|replace(All)?)$/;
const STRINGS_MAX = 16_384;

class CellMemo {
  readonly #e: Expression;
  /** Most memos are within others, and never asked. */
  #compute: ((cell: unknown) => unknown) | undefined;
  readonly #results = new Map<unknown, unknown>();

  constructor(e: Expression, cell: Expression) {
    this.#e = transform(e, (it, original) => (isSame(original, cell) ? INPUT : it));
  }

  of(cell: unknown): unknown {
    const known = this.#results.get(cell);
    if (known instanceof RegExp) known.lastIndex = 0;
    if (known !== undefined) return known;
    this.#compute ??= functionOf(this.#e);
    const result = this.#compute(cell);
    if (typeof cell !== "string" || this.#results.size === STRINGS_MAX) return result;
    noteFastPath("table cells", 1);
    this.#results.set(cell, result);
    return result;
  }
}

export function withRememberedCells(root: Expression): Expression {
  const all = nodesOf(root);
  if (!all.some((it) => parses(it) && childrenOf(it).some(isCell))) return root;
  const kept = new Set(all.flatMap((e) => childrenOf(e).filter((_, at) => mayKeep(e, at))));
  // The variable of a loop is replaced with its list.
  const rewritten = new Map<Expression, Expression>();
  return transform(root, (e, original) => {
    rewritten.set(original, e);
    const mayBeShared = isScalar(original) || (isFlat(original) && !kept.has(original));
    const cell = mayBeShared && parsedCellOf(original);
    if (!cell) return e;
    return call("remembered", constant(new CellMemo(original, cell)), rewritten.get(cell)!);
  });
}

/** Whether `user` may hand this operand on, or compare it with another object. */
function mayKeep(user: Expression, at: number): boolean {
  const takesPattern = user.kind === "call" && MATCHES.test(user.name);
  if (takesPattern && at === (user.name === "exec" ? 0 : 1)) return false;
  return user.kind !== "variable" && !keepsNothing(user, at);
}

export function isScalar(e: Expression): boolean {
  if (e.kind === "sequence") return isScalar(e.args.at(-1)!);
  if (e.kind === "operator") return !SELECTS.test(e.name) && e.name !== "[]";
  return e.kind === "call" && givesPrimitive(e.name);
}

/** Whether it is a new object that holds no other. */
function isFlat(e: Expression): boolean {
  if (e.kind !== "loop") return isCallOf(e, "split", "new Date", "new RegExp");
  const { list, body } = partsOf(e);
  return e.name === "map" ? isScalar(body) : e.name === "filter" && isFlat(list);
}

function parses(e: Expression): boolean {
  return e.kind === "call" && PARSES.test(e.name);
}

/** Undefined unless it parses one cell, and its value follows from that alone. */
function parsedCellOf(root: Expression): Expression | undefined {
  const nodes = new Set([root]);
  const isInput = (e: Expression) => e.kind === "variable" || isCell(e);
  for (const e of nodes) for (const it of isInput(e) ? [] : childrenOf(e)) nodes.add(it);
  const all = [...nodes];
  if (!all.some(parses) || all.some(readsMore)) return undefined;
  const own = new Set(all.flatMap((it) => (it.kind === "loop" ? variablesOf(it) : [])));
  const isOwn = (e: Expression): boolean => (e.kind === "field" ? isOwn(e.of) : own.has(e));
  const [cell, ...others] = all.filter((it) => isInput(it) && !isOwn(it));
  return cell && isCell(cell) && others.every((it) => isSame(it, cell)) ? cell : undefined;
}

export function readsMore(e: Expression): boolean {
  if (e.kind === "call") return /^(now|require[A-Z]\w+)$/.test(e.name);
  return /^(input|scope|count|orTrue)$/.test(e.kind);
}

/** Whether it is an item of a table, or a field of one. */
function isCell(e: Expression): boolean {
  if (e.kind === "field") return isCell(e.of);
  return e.kind === "variable" && e.name === "item" && isTable(e.args[0]!);
}

/** Whether it is a constant, a side, or a part of one. */
function isTable(e: Expression): boolean {
  if (e.kind === "constant") return isObject(e.value);
  if (isSide(e)) return true;
  if (e.kind === "field") return isTable(e.of);
  if (e.kind === "sequence") return isTable(e.args.at(-1)!);
  if (e.kind === "operator" && SELECTS.test(e.name))
    return e.args.slice(e.name === "?:" ? 1 : 0).some(isTable);
  const isPart =
    (e.kind === "operator" && e.name === "[]") ||
    (e.kind === "loop" && /^(find|filter)$/.test(e.name)) ||
    isCallOf(e, "get", "matching", "split");
  return isPart ? isTable(childrenOf(e)[0]!) : isCell(e);
}

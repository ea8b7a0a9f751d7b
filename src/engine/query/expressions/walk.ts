/** The structure of expressions, without their types. */

import type { Expression, ExpressionOf, Property, Source } from "./expression.ts";
import { givesPrimitive, isMethod, SELECTS } from "./standard.ts";
import type { Path } from "./uses.ts";

export function childrenOf(e: Expression): readonly Expression[] {
  if (e.kind === "field") return [e.of];
  if (e.kind === "object") return e.parts.map(({ value }) => value);
  return "args" in e ? e.args : [];
}

/** Gives `e` itself if it has these children. */
export function withChildren(e: Expression, children: readonly Expression[]): Expression {
  const old = childrenOf(e);
  if (old.length === children.length && old.every((it, at) => it === children[at])) return e;
  if (e.kind === "field") return { ...e, of: children[0]! };
  if (e.kind === "object")
    return { ...e, parts: e.parts.map((it, at) => ({ ...it, value: children[at]! })) };
  return "args" in e ? { ...e, args: children } : e;
}

const listed = new WeakMap<Expression, readonly Expression[]>();

/** Each node once, after its children. */
export function nodesOf(root: Expression): readonly Expression[] {
  if (!listed.has(root)) listed.set(root, [...addNodes(new Set(), root)]);
  return listed.get(root)!;
}

function addNodes(all: Set<Expression>, e: Expression): Set<Expression> {
  if (all.has(e)) return all;
  for (const child of childrenOf(e)) addNodes(all, child);
  return all.add(e);
}

/** Rewrites from the leaves up. Shared nodes stay shared. */
export function transform(
  root: Expression,
  change: (e: Expression, original: Expression) => Expression,
): Expression {
  const done = new Map<Expression, Expression>();
  for (const e of nodesOf(root))
    done.set(
      e,
      change(
        withChildren(
          e,
          childrenOf(e).map((it) => done.get(it)!),
        ),
        e,
      ),
    );
  return done.get(root)!;
}

export function has(root: Expression, ...kinds: Expression["kind"][]): boolean {
  return nodesOf(root).some(({ kind }) => kinds.includes(kind));
}

export function readsClock(root: Expression): boolean {
  return nodesOf(root).some((it) => isCallOf(it, "now"));
}

/** The number of nodes, if none were shared. `known` keeps the sizes for further calls. */
export function sizeOf(e: Expression, known = new Map<Expression, number>()): number {
  let size = known.get(e);
  if (size !== undefined) return size;
  size = 1;
  for (const child of childrenOf(e)) size += sizeOf(child, known);
  known.set(e, size);
  return size;
}

/** The same without the lists that variables refer to, which multiply it with each chained loop. */
export function codeSizeOf(root: Expression): number {
  const variables = nodesOf(root).filter(({ kind }) => kind === "variable");
  return sizeOf(root, new Map(variables.map((it) => [it, 1])));
}

export function depthOf(root: Expression): number {
  const depths = new Map<Expression, number>();
  for (const e of nodesOf(root))
    depths.set(e, 1 + childrenOf(e).reduce((most, it) => Math.max(most, depths.get(it)!), 0));
  return depths.get(root)!;
}

export function field(of: Expression, name: string): Expression {
  return { kind: "field", of, name };
}

/** The parts of a literal, with those of the literals that it spreads. */
export function spliced({ parts }: ExpressionOf<"object">): Property[] {
  return parts.flatMap((it) =>
    it.name === undefined && it.value.kind === "object" && !it.except?.length
      ? spliced(it.value)
      : it,
  );
}

/** Set for a chain of fields on the input, optional or not. */
export function pathOf(e: Expression): Path | undefined {
  if (e.kind !== "field") return e.kind === "input" ? [] : undefined;
  const before = pathOf(e.of);
  return before && [...before, e.name];
}

/** All maximal paths of the input that it reads. */
export function pathsOf(root: Expression): Path[] {
  const paths = new Map<string, Path>();
  const pending = new Set([root]);
  for (const e of pending) {
    const path = pathOf(e);
    if (path) paths.set(JSON.stringify(path), path);
    else for (const child of childrenOf(e)) pending.add(child);
  }
  return [...paths.values()];
}

/** The children whose objects, or parts of them, may be in the value of `e`. */
export function sourcesOf(e: Expression): readonly Expression[] {
  if (e.kind === "sequence") return e.args.slice(-1);
  if (e.kind === "variable") return [];
  if (e.kind === "loop")
    return /^(some|every|findIndex)$/.test(e.name)
      ? []
      : e.args.filter(({ kind }, at) => at === 0 || at === 3 || kind !== "variable");
  if (e.kind === "call" && (givesPrimitive(e.name) || e.name === "new Date")) return [];
  if (e.kind !== "operator") return isTemporalCall(e) ? [] : childrenOf(e);
  if (e.name === "[]") return e.args.slice(0, 1);
  return SELECTS.test(e.name) ? e.args.slice(e.name === "?:" || e.name === "&&" ? 1 : 0) : [];
}

/** These values, their sources, theirs, and so on. */
export function allSourcesOf(...values: readonly Expression[]): Set<Expression> {
  const reached = new Set(values);
  for (const each of reached) for (const source of sourcesOf(each)) reached.add(source);
  return reached;
}

/** What tells a node from others with the same children, except for the value of a constant. */
export function labelOf(e: Expression): string {
  if (e.kind === "object") return JSON.stringify(e.parts.map(({ name, except }) => [name, except]));
  return `${e.kind}${e.kind === "field" && e.isOptional ? "?" : ""}${e.kind === "field" && e.ignoresNull ? "!" : ""} ${"name" in e ? e.name : ""}`;
}

/** Whether they compute the same. Where one has an object twice, the other has one object too. */
export function isSame(a: Expression, b: Expression): boolean {
  if (a === b) return true;
  const pairs: [Expression, Expression][] = [];
  if (!isAlike(a, b, pairs)) return false;
  if (pairs.length < 2) return true;
  const [ofOne, ofOther] = [new Map(pairs), new Map(pairs.map(([one, other]) => [other, one]))];
  return pairs.every(([one, other]) => ofOne.get(one) === other && ofOther.get(other) === one);
}

/** Adds the new objects that are at the same places to `pairs`. */
function isAlike(a: Expression, b: Expression, pairs: [Expression, Expression][]): boolean {
  if (a === b) {
    for (const it of nodesOf(a)) if (isNewObject(it)) pairs.push([it, it]);
    return true;
  }
  if (a.kind !== b.kind || /^(opaque|variable)$/.test(a.kind) || labelOf(a) !== labelOf(b))
    return false;
  if (a.kind === "constant" && b.kind === "constant")
    return !a.source && !b.source && Object.is(a.value, b.value);
  if (isNewObject(a)) pairs.push([a, b]);
  const [ones, others] = [childrenOf(a), childrenOf(b)];
  return ones.length === others.length && ones.every((it, at) => isAlike(it, others[at]!, pairs));
}

/** Whether it is the constant null or undefined. */
export function isMissing(e: Expression): boolean {
  return isConstant(e, undefined) || isConstant(e, null);
}

export function isConditional(e: Expression): e is ExpressionOf<"operator"> & { name: "?:" } {
  return e.kind === "operator" && e.name === "?:";
}

export function isCallOf<Name extends string>(
  e: Expression,
  ...names: Name[]
): e is ExpressionOf<"call"> & { name: Name } {
  return e.kind === "call" && names.includes(e.name as Name);
}

export function isTemporalCall(e: Expression): boolean {
  return e.kind === "call" && /^(toTemporalInstant|(new )?Temporal[.#])/.test(e.name);
}

/** The operands of `===` or `!==`. Any other expression has none. */
export function strictOperandsOf(e: Expression): readonly Expression[] {
  return e.kind === "operator" && /^[=!]==$/.test(e.name) ? e.args : [];
}

export function equalityOperandsOf(e: Expression): readonly Expression[] {
  return e.kind === "operator" && /^[=!]==?$/.test(e.name) ? e.args : [];
}

export function isStrictNullTest(e: Expression): boolean {
  return strictOperandsOf(e).some((it) => isConstant(it, null));
}

/** Whether it has this value in every thread. */
export function isConstant(e: Expression, value: unknown): boolean {
  return e.kind === "constant" && e.value === value && !e.source;
}

export function isVarying(e: Expression): e is ExpressionOf<"constant"> & { source: Source } {
  return e.kind === "constant" && e.source !== undefined;
}

/** The new objects that go to several places. A step makes each before the branches that use it. */
export function sharedObjects(root: Expression): Set<Expression> {
  const [placed, shared] = [new Set<Expression>(), new Set<Expression>()];
  for (const e of nodesOf(root)) {
    for (const it of e.kind === "field" || e.kind === "check"
      ? []
      : comparesIdentity(e)
        ? childrenOf(e)
        : placedBy(e)) {
      if (isNewObject(it)) (placed.has(it) ? shared : placed).add(it);
    }
    if (comparesIdentity(e)) for (const it of commonObjects(childrenOf(e))) shared.add(it);
  }
  for (const { user, at, value } of earlierValues(root))
    if (isNewObject(value) && !keepsNothing(user, at)) shared.add(value);
  return shared;
}

/** A spread keeps only the values of a literal, so one without new objects may be made again. */
function placedBy(e: Expression): readonly Expression[] {
  if (e.kind !== "object") return sourcesOf(e);
  return e.parts.flatMap(({ name, value }) =>
    name === undefined && hasNoNewValue(value) ? [] : value,
  );
}

function hasNoNewValue(spread: Expression): boolean {
  if (spread.kind !== "object")
    return !isNewObject(spread) && sourcesOf(spread).every(hasNoNewValue);
  return placedBy(spread).every((it) => ![...allSourcesOf(it)].some(isNewObject));
}

/** The operand `at` of a node in the body of a loop, or that body itself. */
interface LoopOperand {
  readonly user: Expression;
  readonly at: number;
  readonly value: Expression;
}

/** What the bodies of loops use of the steps before them, at any depth. */
export function earlierValues(root: Expression): LoopOperand[] {
  const found: LoopOperand[] = [];
  for (const e of has(root, "loop") ? nodesOf(root) : []) {
    const earlier = new Set<Expression>();
    for (const step of e.kind === "sequence" ? e.args : []) {
      const loops = nodesOf(step).filter((it) => it.kind === "loop" && !earlier.has(it));
      found.push(...loops.flatMap(operandsInBody).filter(({ value }) => earlier.has(value)));
      addNodes(earlier, step);
    }
  }
  return found;
}

function operandsInBody(loop: Expression): LoopOperand[] {
  const body = childrenOf(loop)[3]!;
  const inner = [...nodesInBody(body)].flatMap((user) =>
    user.kind === "variable" ? [] : childrenOf(user).map((value, at) => ({ user, at, value })),
  );
  return [{ user: loop, at: 3, value: body }, ...inner];
}

/** The nodes of a body, without those that only the lists of its items have. */
export function nodesInBody(body: Expression): Set<Expression> {
  const all = new Set([body]);
  for (const e of all) if (e.kind !== "variable") for (const it of childrenOf(e)) all.add(it);
  return all;
}

/** Whether `user` neither compares this operand nor has it in its value. Its parts may be there. */
export function keepsNothing(user: Expression, at: number): boolean {
  if (user.kind === "object") return user.parts[at]!.name === undefined;
  const copies =
    user.kind === "loop" || (user.kind === "call" && /^(spread|slice)$/.test(user.name));
  return (copies && at === 0) || user.kind === "check" || onlyReads(user, at);
}

/** The new objects of which both operands of a comparison may be parts. */
function commonObjects(operands: readonly Expression[]): Expression[] {
  const mayBeObject = (e: Expression) =>
    e.kind === "field" ? e.name !== "length" : e.kind === "variable" || sourcesOf(e).length > 0;
  const [one, other] = operands.slice(0, 2).filter(mayBeObject).map(nodesOf);
  const holdsObjects = (e: Expression) =>
    e.kind === "call" && /^(slice|split|match|exec)$/.test(e.name)
      ? e.name === "slice"
      : isNewObject(e);
  return other?.filter((it) => holdsObjects(it) && one!.includes(it)) ?? [];
}

export function comparesIdentity(e: Expression): boolean {
  return "name" in e && /^([=!]==?|Object\.is|includes|has|indexOf|lastIndexOf)$/.test(e.name);
}

export function isNewObject(e: Expression): boolean {
  return e.kind === "call"
    ? !givesPrimitive(e.name) && !/^(slice|get|at|stepped|turns)$/.test(e.name)
    : /^(array|object)$/.test(e.kind) || makesList(e);
}

/** Whether it is a loop that gives a new list. */
export function makesList(e: Expression): e is ExpressionOf<"loop"> {
  return e.kind === "loop" && /^(filter|map|flatMap|collect)$/.test(e.name);
}

/** Whether `user` cannot tell this operand, a date or a list of primitives, from a copy of it. */
export function onlyReads(user: Expression, at: number): boolean {
  if (user.kind === "sequence") return at < user.args.length - 1;
  if (user.kind === "operator") return /^([<>]=?|[-+*/%`]|\[])$/.test(user.name);
  if (user.kind !== "call") return user.kind === "field";
  if (/^(new Date|Number|formatted|(day|week|month)In)$/.test(user.name)) return true;
  return at === 0 && isMethod(user.name) && givesPrimitive(user.name);
}

/** All that a list may have, if it is chosen and concatenated from literals, as with `push`. */
export function chosenItemsOf(e: Expression): readonly Expression[] | undefined {
  if (e.kind === "array") return e.args;
  const isChoice = e.kind === "operator" && e.name === "?:";
  if (!isChoice && !isCallOf(e, "concat")) return undefined;
  const all = childrenOf(e).slice(Number(isChoice)).map(chosenItemsOf);
  return all.every((it) => it !== undefined) ? all.flat() : undefined;
}

export function testsForField(e: Expression): boolean {
  return (e.kind === "operator" && e.name === "in") || isCallOf(e, "Object.hasOwn");
}

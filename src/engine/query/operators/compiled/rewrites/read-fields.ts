/**
 * A match, its groups and keyed records (`keyed-records.ts`) are no literals, so they could not
 * be columns. As the result of a map, each becomes a literal with the fields that are read of it.
 */

import { EACH_ITEM } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import {
  constant,
  type Expression,
  operator,
  sequence,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { interpret } from "../../../expressions/interpret.ts";
import {
  childrenOf,
  field,
  has,
  isCallOf,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import type { Projection } from "../../../physical/projections.ts";
import { byteMatcher } from "../substrings/byte-matcher.ts";
import { flowsIn, keyedIn } from "./entry-loops.ts";

/** With `mayFill`, nothing later can tell a field that is undefined from one that is not there. */
export function withReadFields(given: Expression, used: Projection, mayFill: boolean): Expression {
  if (has(given, "count")) return given;
  const root = withSpreadGroups(given);
  const keyed = keyedIn(root, (e) => mayFill && isCallOf(e, "withEntry", "Object.fromEntries"));
  const flows = flowsIn(root);
  const visit = (e: Expression, fields: Projection): Expression => {
    if (fields === "all" || fields[0]?.[0] === EACH_ITEM) return e;
    const children = childrenOf(e);
    const isTested = e.kind === "operator" && e.name === "&&" && children[0] === children[1];
    if (isTested && isMatchRead(children[0]!, fields))
      return withChildren(e, [children[0]!, matchAsLiteral(children[0]!, fields)]);
    if (e.kind === "sequence" || (e.kind === "operator" && /^(\?:|&&)$/.test(e.name))) {
      const first = e.kind === "sequence" ? children.length - 1 : 1;
      return withChildren(
        e,
        children.map((it, at) => (at < first ? it : visit(it, fields))),
      );
    }
    const names = fields.map(([name]) => name);
    if (keyed.has(e) && isAlwaysRecord(e, flows)) return sequence([e], literalOf(e, names));
    if (names.join() === "groups" && groupNamesOf(e).length > 0)
      return operator("?:", e, visit(literalOf(e, names), fields), constant(null));
    if (e.kind !== "object") return groupsAsLiteral(e, names) ?? e;
    const inner = new Map(fields);
    return withChildren(
      e,
      e.parts.map(({ name, value }) =>
        name === undefined ? value : visit(value, inner.get(name) ?? []),
      ),
    );
  };
  return visit(root, used);
}

/** The state of a loop may also get other values. */
function isAlwaysRecord(e: Expression, flows: ReturnType<typeof flowsIn>): boolean {
  const reached = new Set([e]);
  for (const it of reached) {
    if (/^(object|throw)$/.test(it.kind) || isCallOf(it, "Object.fromEntries")) continue;
    if (flows(it).length === 0) return false;
    for (const source of flows(it)) reached.add(source);
  }
  return true;
}

function literalOf(record: Expression, names: readonly string[]): Expression {
  noteFastPath("read fields", 1);
  return { kind: "object", parts: names.map((name) => ({ name, value: field(record, name) })) };
}

function withSpreadGroups(root: Expression): Expression {
  return transform(root, (e) =>
    e.kind === "object"
      ? withChildren(
          e,
          e.parts.map(({ name, value }) => (name === undefined && groupsAsLiteral(value)) || value),
        )
      : e,
  );
}

/** The names of the captures, if it is the match of a constant pattern. */
function capturesOf(e: Expression): readonly (string | undefined)[] | undefined {
  const pattern = isCallOf(e, "exec", "match") ? e.args[Number(e.name === "match")] : undefined;
  const value = pattern?.kind === "constant" && pattern.value;
  return value instanceof RegExp ? byteMatcher(value)?.names : undefined;
}

/** Whether it is a match of which only captures are read. */
function isMatchRead(e: Expression, used: Projection): boolean {
  if (used === "all" || capturesOf(e) === undefined) return false;
  return used.every(([name]) => /^(\d+|length)$/.test(name));
}

function matchAsLiteral(match: Expression, used: Exclude<Projection, "all">): Expression {
  const [read, indices] = [new Map(used), capturesOf(match)!.map((_, at) => String(at))];
  noteFastPath("read fields", 1);
  return {
    kind: "array",
    args: indices.map((at) => (read.has(at) ? field(match, at) : UNDEFINED)),
  };
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const testedMatches = new WeakMap<Expression, Expression>();

/**
 * `match && match`, if `predicate` would drop null. A list of columns cannot be null, so only a map
 * that drops those rows itself can give one.
 */
export function testedMatch(
  e: Expression,
  used: Projection,
  predicate: Expression,
): Expression | undefined {
  if (!isMatchRead(e, used) || has(e, "count") || !rejectsNull(predicate)) return undefined;
  if (!testedMatches.has(e)) testedMatches.set(e, operator("&&", e, e));
  return testedMatches.get(e);
}

function rejectsNull(predicate: Expression): boolean {
  try {
    return !interpret(predicate, null);
  } catch {
    return false;
  }
}

function groupNamesOf(match: Expression): string[] {
  const names = capturesOf(match)?.filter((it) => it !== undefined) ?? [];
  return new Set(names).size === names.length && !names.some((it) => it in {}) ? names : [];
}

/** For `match.groups` and `match?.groups`, also with a default. */
function groupsAsLiteral(whole: Expression, read?: readonly string[]): Expression | undefined {
  const hasDefault = whole.kind === "operator" && /^(\?\?|\|\|)$/.test(whole.name);
  const [e, otherwise = UNDEFINED] = hasDefault ? whole.args : [whole];
  if (e?.kind !== "field" || e.name !== "groups" || groupNamesOf(e.of).length === 0) return;
  const names = groupNamesOf(e.of).filter((it) => read?.includes(it) ?? true);
  const literal = literalOf(e, names);
  return e.isOptional ? operator("?:", e.of, literal, otherwise) : sequence([e], literal);
}

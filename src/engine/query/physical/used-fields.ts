/** Finds the fields that each operator's records must have, from the outputs back to the inputs. */

import { type Expression, yieldedBy } from "../expressions/expression.ts";
import { fieldOf, inputUse, openUse, sideUse } from "../expressions/field-uses.ts";
import { isOfData } from "../expressions/item-uses.ts";
import {
  bothUses,
  closed,
  type FieldUse,
  listUse,
  NO_USES,
  narrowed,
  useAt,
  usesEachItem,
} from "../expressions/uses.ts";
import { has, nodesOf, testsForField } from "../expressions/walk.ts";
import { pickedUses, wholeUseOf } from "./group-uses.ts";
import { functionsAt, type Graph, isFilter, type Operator } from "./operators.ts";

/**
 * For each operator, what later ones use of its records. Of one that makes the rows of `Picked`,
 * these are the records in the rows. `needed` has the fields that are needed of the last operators.
 */
export function usedFields(
  operators: readonly Operator[],
  graph: Graph,
  needed: ReadonlyMap<Operator, readonly string[]>,
): FieldUse[] {
  const { expressions, tracedUses } = graph;
  const plain = plainDataIds(operators, graph);
  const used: FieldUse[] = operators.map(() => NO_USES);
  /** The `pickedUses` of an operator, by the map that makes its rows. */
  const ofRows = new Map<number, FieldUse[]>();
  for (const [{ id }, names] of needed) used[id] = new Map(names.map((name) => [name, "kept"]));
  for (const operator of [...operators].reverse()) {
    const open = used[operator.id]!;
    const wanted = closed(open);
    used[operator.id] = wanted;
    const stored =
      operator.kind === "repeat" ? [...operator.needs, operator.after] : operator.needs;
    for (const it of stored) {
      const use = useOfStored(operator, resultUse(used, operator), it, graph);
      used[it.id] =
        typeof use === "object" && !usesEachItem(use) ? bothUses(used[it.id], use)! : "kept";
    }
    const getsData = operator.parents.every(({ id }) => plain.has(id));
    const useBy = (e: Expression, result: FieldUse) => {
      const [use, traced] = [openUse(e, result, getsData), tracedUses.get(e)];
      const holds = !traced?.merges || (getsData && ownsPairs(operator, operators));
      return use && holds ? narrowed(use, traced?.(closed(result))) : use;
    };
    // What is read keeps a lacking field absent, so it may be less than a function's `uses`.
    const readBy = (by: object | string | undefined, result: FieldUse = "kept"): FieldUse => {
      if (by === undefined) return NO_USES;
      if (typeof by === "string") return useAt([by], result);
      const use = useBy(expressions.get(by)!, result) ?? NO_USES;
      return typeof use === "object" ? use : "kept";
    };
    const ofValues = pickedUses(graph, operator, wanted) ?? ofRows.get(operator.id);
    const picked = "measures" in operator ? operator.picked : undefined;
    const hasRows = picked?.recordIndex !== undefined;
    if (ofValues && hasRows) ofRows.set(operator.parents[0]!.id, ofValues);
    const pickers = operator.kind === "map" ? operator.pickers : hasRows ? [] : picked?.fields;
    const ofPickers = ofValues && pickers?.map((by, at) => readBy(by, ofValues[at]));
    const makesPairs =
      operator.kind === "join" ? !isFilter(operator.how) : operator.kind === "window";
    const mapped = operator.kind === "map" ? expressions.get(operator.f) : undefined;
    // Of a predicate's value only its truth counts, so `([, match]) => match` reads no field.
    const ofResult =
      operator.kind === "flatMap" ? listUse(wanted) : operator.kind === "filter" ? NO_USES : "kept";
    for (const [port, { id }] of operator.parents.entries()) {
      const { fields, others, functions = [] } = operator.reads[port]!;
      const passed = makesPairs ? fieldOf(open, String(port)) : open;
      const own = ofPickers ?? [
        ...fields.map((name) => readBy(name)),
        ...(mapped ? [useBy(mapped, open)] : functions.map((f) => readBy(f, ofResult))),
      ];
      used[id] = [
        ...own,
        others === "none"
          ? undefined
          : others === "passed"
            ? passed
            : wholeUseOf(graph, operator, wanted),
      ].reduce<FieldUse | undefined>(bothUses, used[id])!;
      if (usesEachItem(used[id])) used[id] = "kept";
    }
  }
  return used;
}

/** Whether it replaces the pairs of a join, which no other operator gets. */
function ownsPairs(operator: Operator, all: readonly Operator[]): boolean {
  const [parent] = operator.parents;
  const replaces = operator.kind === "flatMap" || (operator.kind === "map" && !operator.pickers);
  const isJoin = parent?.kind === "join" && !isFilter(parent.how);
  return replaces && isJoin && all.filter((it) => it.parents.includes(parent)).length === 1;
}

/** The ids of the operators whose records have no object that opaque code has made. */
function plainDataIds(
  operators: readonly Operator[],
  { expressions, sources }: Graph,
): Set<number> {
  const plain = new Set<number>();
  const givesData = (it: Operator): boolean => {
    if (it.kind === "source") {
      const { only, lookingAt } = sources[it.source]!.format;
      return (only ?? lookingAt) !== undefined;
    }
    if ("measures" in it && it.measures.some(({ fold }) => fold)) return false;
    if (it.kind === "groups") return typeof it.each === "number";
    // Their records have been bytes.
    if (it.kind === "aggregate" || it.kind === "sort") return true;
    const hasResource = "sides" in it && it.sides.some(({ node }) => node.kind === "resource");
    const isTransparent = (f: object) => {
      const e = yieldedBy(expressions.get(f)!) ?? expressions.get(f)!;
      // The other sides have been bytes.
      return hasResource ? isOfData(e) : !has(e, "opaque");
    };
    const isKnown = /^(map|flatMap|filter|join|concat|distinct|window)$/.test(it.kind);
    return (
      isKnown && it.parents.every(({ id }) => plain.has(id)) && functionsAt(it).every(isTransparent)
    );
  };
  for (const it of operators) if (givesData(it)) plain.add(it.id);
  return plain;
}

/** What later operators use of the value of this one's function. */
export function resultUse(used: readonly FieldUse[], operator: Operator): FieldUse {
  if (operator.kind === "flatMap") return listUse(used[operator.id]);
  return operator.kind === "map" && !operator.pickers ? used[operator.id]! : "kept";
}

/**
 * Whether a later operator may tell a used field that a record lacks from one that is undefined, as
 * `{ name: "none", ...record }` does.
 */
export function mayTellLacking({ operators, expressions }: Graph, { id }: Operator): boolean {
  const tells = (e: Expression) =>
    e.kind === "opaque" ||
    testsForField(e) ||
    (e.kind === "object" && e.parts.some(({ name }, at) => name === undefined && at > 0));
  const reached = new Set([id]);
  return operators.some((it) => {
    if (it.needs.some((stored) => reached.has(stored.id))) return true;
    if (!it.parents.some((parent) => reached.has(parent.id))) return false;
    reached.add(it.id);
    if (it.kind === "groups" && typeof it.each === "function") return true;
    if ("measures" in it && it.measures.some(({ fold }) => fold)) return true;
    return functionsAt(it).some((f) => nodesOf(expressions.get(f)!).some(tells));
  });
}

/** What an operator reads of the records that it `needs`. Only those of a map may be less. */
function useOfStored(
  user: Operator,
  wanted: FieldUse,
  stored: Operator,
  { expressions }: Graph,
): FieldUse {
  const e = "f" in user && user.kind !== "calls" ? expressions.get(user.f) : undefined;
  if (e === undefined || !("sides" in user)) return "kept";
  const uses = user.sides.map(({ name, node, stored: own }) => {
    if (own !== stored) return NO_USES;
    if (node.kind !== "map") return "kept";
    const { by } = node;
    const key =
      typeof by === "string" ? useAt([by], "kept") : inputUse(expressions.get(by)!, "kept");
    // A replay shows all that the function returns, so the fields that it names are kept.
    const named = sideUse(e, "kept", name);
    return bothUses(typeof named === "object" ? named : sideUse(e, wanted, name), key);
  });
  return uses.reduce(bothUses, NO_USES)!;
}

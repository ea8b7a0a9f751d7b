/**
 * Completes a graph with the operators that write its outputs, and finds the columns that each
 * input has to give.
 */

import type { LookedAt } from "../../../api/batch.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { isTwin, twinOf } from "../../../formats/rows/twins.ts";
import { fieldNames } from "../../../types/data-type.ts";
import { type Expression, yieldedBy } from "../expressions/expression.ts";
import { dataUse, fieldOf, inputUse, sideUse } from "../expressions/field-uses.ts";
import { isOfData } from "../expressions/item-uses.ts";
import {
  AS_LIST,
  bothUses,
  type FieldUse,
  type FieldUses,
  listUse,
  lookedAtOf,
  NO_USES,
  useAt,
  usesEachItem,
  withItemsOf,
} from "../expressions/uses.ts";
import { GraphBuilder, PASSES, READS_ALL } from "./graph-builder.ts";
import { withLoopedLists } from "./looped-lists.ts";
import {
  functionsAt,
  type Graph,
  isFilter,
  type Operator,
  pickedUses,
  type Source,
  wholeUseOf,
} from "./operators.ts";

/** An input, and the fields of it that are used; undefined for all. */
export interface ReadSource extends Source {
  readonly operator: Operator;
  readonly fields: readonly string[] | undefined;
}

export interface WholeGraph extends Graph {
  /** Their formats decode only the fields that are used. */
  readonly sources: readonly ReadSource[];
  /** One for each output of the run. */
  readonly writers: readonly Operator[];
  /** By id: see `usedFields`. */
  readonly used: readonly FieldUse[];
}

/** `destinations` has one entry for each output of the graph. */
export function addWriters(graph: Graph, destinations: readonly Destination[]): WholeGraph {
  const builder = new GraphBuilder(graph.operators);
  const written = new Map<Operator, readonly string[]>();
  const writers = graph.outputs.map(({ of, how, call }, output) => {
    const { needsShapes, partitionBy, schema, verbatim = [] } = destinations[output]!;
    const { site } = call;
    const all = { from: of, reads: READS_ALL };
    const needs = needsShapes ? [builder.add({ kind: "shapes", output }, [all], { site })] : [];
    let from = of;
    if (partitionBy.length > 0) {
      // The records of a folder come together, so a writer has one file open at a time.
      const { edge, picked } = builder.pick(of, partitionBy, { record: "all", site });
      const grouping = { names: partitionBy, site };
      const each = Number.POSITIVE_INFINITY;
      const groups = { kind: "groups", grouping, each, sides: [], picked, descending: [] } as const;
      from = builder.add(groups, [edge], { site, calls: [{ method: "partitionBy", site }] });
    }
    const origin = { site, needs, calls: how === undefined ? [] : [call] };
    const reads = verbatim.length > 0 ? PASSES : READS_ALL;
    const writer = builder.add({ kind: "write", output }, [{ from, reads }], origin);
    const sourceOf = (name: string) => (verbatim.includes(name) ? twinOf(name) : name);
    if (verbatim.length > 0) written.set(writer, fieldNames(schema)!.map(sourceOf));
    return writer;
  });
  const { operators } = builder;
  const used = usedFields(operators, graph, written);
  const whole = { ...graph, operators };
  const sources = operators.flatMap((operator): ReadSource[] => {
    if (operator.kind !== "source") return [];
    const source = graph.sources[operator.source]!;
    const { format: stated, withKeys } = source;
    const use = withKeys || stated.only === undefined ? "kept" : used[operator.id]!;
    // After a spread of several records, each is asked for the fields of all.
    const mayHave = (name: string) =>
      !stated.columns || Object.hasOwn(stated.columns, name) || isTwin(name);
    const fields =
      typeof use === "object" && !use.has(AS_LIST) ? [...use.keys()].filter(mayHave) : undefined;
    // Operators and the getters of a Date see only its milliseconds.
    const kept = fields?.filter((name) => fieldOf(use, name) === "kept");
    const format = stated.withFineTimes?.(kept) ?? stated;
    if (fields === undefined) {
      const looked =
        withKeys || !format.lookingAt
          ? undefined
          : fieldsLookedAt(operator, used[operator.id]!, graph);
      const looking = looked ? format.lookingAt!(withLoopedLists(looked, operator, whole)) : format;
      return [{ ...source, operator, fields, format: looking }];
    }
    const inner = withLoopedLists(
      lookedAtOf(use as FieldUses, format.prunesItems),
      operator,
      whole,
    );
    return [{ ...source, operator, fields, format: format.only!(fields, inner) }];
  });
  return { ...whole, sources, writers, used };
}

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
  const plain = withPlainData(operators, graph);
  const used: FieldUse[] = operators.map(() => NO_USES);
  /** The `pickedUses` of an operator, by the map that makes its rows. */
  const ofRows = new Map<number, FieldUse[]>();
  for (const [{ id }, names] of needed) used[id] = new Map(names.map((name) => [name, "kept"]));
  for (const operator of [...operators].reverse()) {
    const stored =
      operator.kind === "repeat" ? [...operator.needs, operator.after] : operator.needs;
    for (const it of stored) {
      const use = useOfStored(operator, resultUse(used, operator), it, graph);
      used[it.id] =
        typeof use === "object" && !usesEachItem(use) ? bothUses(used[it.id], use)! : "kept";
    }
    const wanted = used[operator.id]!;
    const getsData = operator.parents.every(({ id }) => plain.has(id));
    const useBy = (e: Expression, result: FieldUse) => {
      const use = getsData ? dataUse(e, result) : inputUse(e, result);
      return typeof use === "object" ? withItemsOf(use, tracedUses.get(e)?.(result)) : use;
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
    const narrowed = ofValues && pickers?.map((by, at) => readBy(by, ofValues[at]));
    const makesPairs =
      operator.kind === "join" ? !isFilter(operator.how) : operator.kind === "window";
    const mapped = operator.kind === "map" ? expressions.get(operator.f) : undefined;
    const ofResult = operator.kind === "flatMap" ? listUse(wanted) : "kept";
    for (const [port, { id }] of operator.parents.entries()) {
      const { fields, others, functions = [] } = operator.reads[port]!;
      const passed = makesPairs ? fieldOf(wanted, String(port)) : wanted;
      const own = narrowed ?? [
        ...fields.map((name) => readBy(name)),
        ...(mapped ? [useBy(mapped, wanted)] : functions.map((f) => readBy(f, ofResult))),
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

/** The ids of the operators whose records have no object that the user's code has made unseen. */
function withPlainData(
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
    const isSeen = (f: object) => isOfData(yieldedBy(expressions.get(f)!) ?? expressions.get(f)!);
    const isKnown = /^(map|flatMap|filter|join|concat|distinct|window)$/.test(it.kind);
    return isKnown && it.parents.every(({ id }) => plain.has(id)) && functionsAt(it).every(isSeen);
  };
  for (const it of operators) if (givesData(it)) plain.add(it.id);
  return plain;
}

/** What later operators use of the value of this one's function. */
export function resultUse(used: readonly FieldUse[], operator: Operator): FieldUse {
  return operator.kind === "map" && !operator.pickers ? used[operator.id]! : "kept";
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

/**
 * The fields that are `used`. Of records that are needed whole, those that are read before that.
 */
function fieldsLookedAt(first: Operator, used: FieldUse, { operators, uses }: Graph): LookedAt {
  if (typeof used === "object") return lookedAtOf(used);
  let all = NO_USES;
  for (let at: Operator | undefined = first; at !== undefined; ) {
    const parent: Operator = at;
    const [reader, other]: Operator[] = operators.filter(({ parents }) => parents.includes(parent));
    if (reader === undefined || other !== undefined) break;
    const { fields, others, functions = [] } = reader.reads[reader.parents.indexOf(parent)]!;
    const isNarrow = others === "none" || reader.kind === "filter" || reader.kind === "best";
    if (!isNarrow || !functions.every((f) => uses.has(f))) break;
    const own = [
      ...fields.map((name) => useAt([name], "kept")),
      ...functions.map((f) => uses.get(f)!),
    ];
    all = own.reduce(bothUses, all) as FieldUses;
    at = reader.kind === "filter" ? reader : undefined;
  }
  return lookedAtOf(all);
}

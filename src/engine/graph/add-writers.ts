/**
 * Completes a graph with the operators that write its outputs, and finds the columns that each
 * input has to give.
 */

import type { Destination } from "../../formats/records/destination.ts";
import { GraphBuilder, READS_ALL } from "./graph-builder.ts";
import type { Graph, Operator, Source } from "./operators.ts";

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
}

/** `destinations` has one entry for each output of the graph. */
export function addWriters(graph: Graph, destinations: readonly Destination[]): WholeGraph {
  const builder = new GraphBuilder(graph.operators);
  const writers = graph.outputs.map(({ of, how, call }, output) => {
    const { needsShapes, partitionBy } = destinations[output]!;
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
    return builder.add({ kind: "write", output }, [{ from, reads: READS_ALL }], origin);
  });
  const { operators } = builder;
  const used = usedFields(operators, graph.uses);
  const sources = operators.flatMap((operator): ReadSource[] => {
    if (operator.kind !== "source") return [];
    const source = graph.sources[operator.source]!;
    const { format, withKeys } = source;
    const fields = withKeys || format.only === undefined ? undefined : used[operator.id];
    if (fields === undefined) {
      const looked = withKeys || !format.lookingAt ? [] : fieldsLookedAt(operator, graph);
      const looking = looked.length === 0 ? format : format.lookingAt!(looked);
      return [{ ...source, operator, fields, format: looking }];
    }
    return [{ ...source, operator, fields: [...fields], format: format.only!([...fields]) }];
  });
  return { ...graph, operators, sources, writers };
}

/** For each operator, the fields of its records that later ones use; undefined for all. */
function usedFields(
  operators: readonly Operator[],
  uses: Graph["uses"],
): (Set<string> | undefined)[] {
  const used: (Set<string> | undefined)[] = operators.map(() => new Set());
  for (const operator of [...operators].reverse()) {
    const stored =
      operator.kind === "repeat" ? [...operator.needs, operator.after] : operator.needs;
    for (const { id } of stored) used[id] = undefined;
    for (const [index, { id }] of operator.parents.entries()) {
      const { fields, others, functions = [] } = operator.reads[index]!;
      const more = others === "none" ? [] : others === "passed" ? used[operator.id] : undefined;
      if (more === undefined || !functions.every((f) => uses.has(f))) used[id] = undefined;
      const inFunctions = functions.flatMap((f) => [...(uses.get(f)?.keys() ?? [])]);
      for (const name of [...fields, ...inFunctions, ...(more ?? [])]) used[id]?.add(name);
    }
  }
  return used;
}

/** The fields that are used of an operator's records for as long as they need not be whole. */
function fieldsLookedAt(first: Operator, { operators, uses }: Graph): string[] {
  const names = new Set<string>();
  for (let at: Operator | undefined = first; at !== undefined; ) {
    const parent: Operator = at;
    const [reader, other]: Operator[] = operators.filter(({ parents }) => parents.includes(parent));
    if (reader === undefined || other !== undefined) break;
    const { fields, others, functions = [] } = reader.reads[reader.parents.indexOf(parent)]!;
    const isNarrow = others === "none" || reader.kind === "filter";
    if (!isNarrow || !functions.every((f) => uses.has(f))) break;
    for (const name of [...fields, ...functions.flatMap((f) => [...uses.get(f)!.keys()])])
      names.add(name);
    at = reader.kind === "filter" ? reader : undefined;
  }
  // A record that lacks such a field gives that of its prototype.
  return [...names].filter((name) => !(name in Object.prototype));
}

/**
 * Completes a graph with the operators that write its outputs, and finds the columns that each
 * input has to give.
 */

import type { LookedAt } from "../../../api/batch.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { isTwin, twinOf } from "../../../formats/rows/twins.ts";
import { fieldNames } from "../../../types/data-type.ts";
import { fieldOf } from "../expressions/field-uses.ts";
import {
  AS_LIST,
  bothUses,
  type FieldUse,
  type FieldUses,
  lookedAtOf,
  NO_USES,
  useAt,
} from "../expressions/uses.ts";
import { GraphBuilder, PASSES, READS_ALL } from "./graph-builder.ts";
import { type Graph, isRangeSort, type Operator, type Source } from "./operators.ts";
import { usedFields } from "./used-fields.ts";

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
    const destination = destinations[output]!;
    const { needsShapes, partitionBy, schema, verbatim = [] } = destination;
    const { site } = call;
    const all = { from: of, reads: READS_ALL };
    const waits = needsShapes && !shufflesShapes(graph, destination, of);
    const needs = waits ? [builder.add({ kind: "shapes", output }, [all], { site })] : [];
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
      return [{ ...source, operator, fields, format: looked ? format.lookingAt!(looked) : format }];
    }
    const read = lookedAtOf(use as FieldUses, format.prunesItems);
    return [{ ...source, operator, fields, format: format.only!(fields, read) }];
  });
  return { ...graph, operators, sources, writers, used };
}

/**
 * Whether the map tasks of the last shuffle note the shapes. A sort changes the order in which
 * fields first appear, so the plan must have that of the columns. It may have no other reader,
 * which would lose the records that are skipped for this output.
 */
function shufflesShapes(graph: Graph, destination: Destination, of: Operator): boolean {
  const { mayShuffleShapes, partitionBy, schema, verbatim = [] } = destination;
  if (!mayShuffleShapes || verbatim.length > 0) return false;
  const isClosed = schema.kind === "struct" && !schema.isOpen && !schema.isPartial;
  const read = graph.operators.flatMap(({ parents, needs }) => [...parents, ...needs]);
  const isShared = read.includes(of) || graph.outputs.filter((it) => it.of === of).length > 1;
  return partitionBy.length > 0 || (isRangeSort(of) && isClosed && !isShared);
}

/** The output whose writer gets its shapes through this shuffle; -1 if there is none. */
export function outputShapedBy(
  { writers }: WholeGraph,
  destinations: readonly Destination[],
  shuffle: Operator,
): number {
  return writers.findIndex(
    ({ parents, needs }, output) =>
      parents[0] === shuffle && needs.length === 0 && destinations[output]!.needsShapes,
  );
}

/**
 * The fields that are `used`. Of records that are needed whole, those that are read before that.
 */
function fieldsLookedAt(first: Operator, used: FieldUse, { operators, uses }: Graph): LookedAt {
  if (typeof used === "object") return lookedAtOf(used);
  let all = NO_USES;
  for (let at: Operator | undefined = first; at !== undefined;) {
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

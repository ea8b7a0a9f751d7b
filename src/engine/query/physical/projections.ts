/**
 * Projection pruning between operators: which nested fields of a record have to be stored, shuffled
 * or kept in a join's table.
 */

import { EACH_ITEM } from "../../../api/batch.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import { fieldOf } from "../expressions/field-uses.ts";
import {
  AS_LIST,
  bothUses,
  type FieldUse,
  type FieldUses,
  itemUse,
  NO_USES,
  useAt,
  usesEachItem,
} from "../expressions/uses.ts";
import type { WholeGraph } from "./add-writers.ts";
import { functionUseOf, pickedUses, wholeUseOf } from "./group-uses.ts";
import { type Graph, isFilter, type Operator, type OperatorOf, pickersAt } from "./operators.ts";

/**
 * The whole value, or these fields of it, sorted by name, or only `EACH_ITEM`. It is plain data,
 * for a cache's keys.
 */
export type Projection = "all" | readonly (readonly [name: string, inner: Projection])[];

export function projectionOf(use: FieldUse): Projection {
  if (typeof use !== "object") return "all";
  if (usesEachItem(use)) return [[EACH_ITEM, projectionOf(itemUse(use)!)]];
  const names = [...use.keys()].filter((name) => name !== AS_LIST).sort();
  // An inherited method may read any field.
  if (names.some((name) => name in Object.prototype)) return "all";
  return names.map((name) => [name, projectionOf(use.get(name)!)]);
}

/** Of what these operators store or shuffle. The threads that exchange it must agree. */
export function projectionsHash(graph: WholeGraph, ids: readonly number[]): number {
  const uses = ids.flatMap((id) => [
    graph.used[id]!,
    wholeUseOf(graph, graph.operators[id]!, graph.used[id]!),
  ]);
  for (const operator of graph.operators)
    uses.push(...(pickedUses(graph, operator, graph.used[operator.id]!) ?? []));
  const bytes = Buffer.from(JSON.stringify(uses.map(projectionOf)));
  return hashBytes(bytes, 0, bytes.length);
}

/** For a row of `Picked`: the picked values, and this much of the record after them. */
function ofRow(values: number, record: Projection, uses?: readonly FieldUse[]): Projection {
  if (record === "all" && uses === undefined) return record;
  return Array.from({ length: values + 1 }, (_, at) => [
    String(at),
    at < values ? projectionOf(uses?.[at] ?? "kept") : record,
  ]);
}

/** What later steps read of an operator's stored records. */
export function storedProjection(graph: WholeGraph, operator: Operator): Projection {
  if (/^(write|best|draw)$/.test(operator.kind)) return "all";
  const record = projectionOf(graph.used[operator.id]!);
  const pickers = pickersAt(operator);
  const reader = pickers && graph.operators.find(({ parents }) => parents[0]?.id === operator.id);
  if (reader && "measures" in reader) return shuffleProjection(graph, reader);
  return pickers ? ofRow(pickers.length, record) : record;
}

/** Whether records with the first projection have all that the second one keeps. */
export function covers(given: Projection, wanted: Projection): boolean {
  if (given === "all" || wanted === "all") return given === "all";
  const fields = new Map(given);
  return wanted.every(([name, inner]) => fields.has(name) && covers(fields.get(name)!, inner));
}

/** What is read after a join of the records of one side. */
export function joinProjection(
  { used }: WholeGraph,
  { id, how }: OperatorOf<"join">,
  port: number,
): Projection {
  const result = projectionOf(used[id]!);
  if (isFilter(how)) return port === 0 ? result : [];
  if (result === "all" || result.some(([name]) => name !== "0" && name !== "1")) return "all";
  return result.find(([name]) => name === String(port))?.[1] ?? [];
}

/**
 * What a wide operator other than a join needs of the rows that it gets, with only the picked
 * values [first, end).
 */
export function shuffleProjection(
  graph: WholeGraph,
  operator: Operator,
  first = 0,
  end?: number,
): Projection {
  if (!("picked" in operator) || operator.kind === "join") return "all";
  const { fields, recordIndex } = operator.picked;
  const wanted = graph.used[operator.id]!;
  const uses = pickedUses(graph, operator, wanted);
  if (operator.kind === "aggregate" && uses === undefined) return "all";
  const { others } = operator.reads[0]!;
  const result =
    others === "passed"
      ? wanted
      : others === "none"
        ? NO_USES
        : wholeUseOf(graph, operator, wanted);
  const record = operator.kind === "window" ? (fieldOf(result, "0") ?? NO_USES) : result;
  if (recordIndex !== undefined) return ofRow(recordIndex, projectionOf(record), uses);
  const keys = fields.map((name, at) =>
    name === undefined ? NO_USES : useAt([name], uses?.[at] ?? "kept"),
  );
  return projectionOf(keys.slice(first, end).reduce<FieldUse | undefined>(bothUses, record)!);
}

/** What it sends of these. Groups get their rows in order, so only ranges need a sort key. */
export function sentProjection(graph: WholeGraph, operator: Operator): Projection {
  if (operator.kind === "distinct") return projectionOf(graph.used[operator.id]!);
  if (operator.kind === "groups")
    return shuffleProjection(graph, operator, 0, operator.grouping.names?.length);
  if (operator.kind !== "window") return shuffleProjection(graph, operator);
  const { picked, measures, descending } = operator;
  const hasRanges = measures.some(({ frame }) => frame === "range" || frame === "duration");
  const first = picked.values.length - measures.length - (hasRanges ? descending.length : 0);
  return shuffleProjection(graph, operator, first);
}

/** What the function of a group reads of its records, whose key travels beside them. */
export function listedProjection(graph: WholeGraph, operator: OperatorOf<"groups">): Projection {
  return projectionOf(functionUseOf(graph, operator, graph.used[operator.id]!));
}

/** The fields that an operator gets, if it neither passes on its record nor needs all of it. */
export function usesOf({ uses }: Graph, { reads }: Operator): FieldUses | undefined {
  const { fields, others, functions = [] } = reads[0]!;
  const all = [
    ...fields.map((name) => useAt([name], "kept")),
    ...functions.map((f) => uses.get(f) ?? "kept"),
  ].reduce<FieldUse | undefined>(bothUses, NO_USES);
  return others === "none" && typeof all === "object" ? all : undefined;
}

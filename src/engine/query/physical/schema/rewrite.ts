/**
 * Applies to a graph what the planner has derived from the schemas of its tables. The slots get
 * these rewrites as data, so they neither read metadata nor look into functions for them.
 */

import type { UserFunction } from "../../../../api/dataset/nodes.ts";
import type { Row } from "../../../../formats/rows/make-row.ts";
import { twinOf } from "../../../../formats/rows/twins.ts";
import {
  type Effects,
  type FieldUses,
  NO_USES,
  type Path,
  type Returned,
  useAt,
} from "../../expressions/uses.ts";
import { getterOf, rowMakerOf, selectorOf } from "../graph-builder.ts";
import type { Getter, Graph, Operator, OperatorOf } from "../operators.ts";
import { type Casts, withCasts } from "./casts.ts";
import type { TwinCopy } from "./verbatim.ts";

export interface Rewrites {
  /** By the ids of operators. */
  readonly casts: Readonly<Record<number, Casts | undefined>>;
  readonly twins: readonly TwinCopy[];
}

type MapOperator = OperatorOf<"map" | "flatMap" | "filter">;

/** A graph that is being changed. */
interface Draft {
  readonly operators: Operator[];
  readonly uses: Map<object, FieldUses>;
  readonly returns: Map<object, Returned>;
  readonly effects: Map<object, Effects>;
}

/** The operators keep their ids and their links. */
export function rewrite(graph: Graph, { casts, twins }: Rewrites): Graph {
  const draft: Draft = {
    operators: graph.operators.map((it) => (casts[it.id] ? withCasts(it, casts[it.id]!) : it)),
    uses: new Map(graph.uses),
    returns: new Map(graph.returns),
    effects: new Map(graph.effects),
  };
  const sources = [...graph.sources];
  for (const id of new Set(twins.map((copy) => copy.id))) {
    const [operator, copies] = [draft.operators[id]!, twins.filter((copy) => copy.id === id)];
    if (operator.kind === "source") {
      const source = sources[operator.source]!;
      const format = source.format.verbatim!.withTwins(copies.map(({ name }) => name));
      sources[operator.source] = { ...source, format };
    } else if (operator.kind === "aggregate") copyInAggregate(draft, operator, copies);
    else draft.operators[id] = copyInMap(draft, operator as MapOperator, copies);
  }
  const operators = relinked(draft.operators);
  const outputs = graph.outputs.map((output) => ({ ...output, of: operators[output.of.id]! }));
  return { ...graph, ...draft, operators, sources, outputs };
}

function relinked(changed: readonly Operator[]): Operator[] {
  const operators: Operator[] = [];
  const now = ({ id }: Operator) => operators[id]!;
  for (const it of changed) {
    const links = {
      parents: it.parents.map(now),
      needs: it.needs.map(now),
      ...("sides" in it && {
        sides: it.sides.map((side) => ({ ...side, stored: side.stored && now(side.stored) })),
      }),
      ...(it.kind === "repeat" && {
        start: now(it.start),
        before: now(it.before),
        after: now(it.after),
        condition: it.condition && now(it.condition),
      }),
    };
    operators.push({ ...it, ...links });
  }
  return operators;
}

function twinPath({ from }: TwinCopy): Path {
  return [...from.slice(0, -1), twinOf(from.at(-1)!)];
}

function pathGetter(path: Path): Getter {
  return path
    .map((name) => getterOf(name))
    .reduce((outer, inner) => (record) => inner(outer(record)));
}

function copyInMap(draft: Draft, map: MapOperator, copies: readonly TwinCopy[]): Operator {
  const [{ f: own }, reads] = [map, map.reads[0]!];
  const parts = copies.map((copy) => ({ name: twinOf(copy.name), path: twinPath(copy) }));
  const names = parts.map(({ name }) => name);
  if (map.selects !== undefined) {
    const selects = [...map.selects, ...names];
    return { ...map, f: selectorOf(selects), selects, reads: [{ ...reads, fields: selects }] };
  }
  const getters = parts.map(({ path }) => pathGetter(path));
  // The function returns a literal, which no other code has.
  const f: UserFunction = (record, scope) => {
    const result = own(record, scope) as Row;
    for (let i = 0; i < names.length; i++) result[names[i]!] = getters[i]!(record);
    return result;
  };
  const returned = draft.returns.get(own);
  if (returned?.kind === "object") {
    draft.returns.set(f, { ...returned, parts: [...returned.parts, ...parts] });
    draft.effects.set(f, draft.effects.get(own)!);
  }
  return { ...map, f, reads: [{ ...reads, functions: [f] }] };
}

/** The twin of a group's key is that of its first record. */
function copyInAggregate(
  draft: Draft,
  operator: OperatorOf<"aggregate">,
  copies: readonly TwinCopy[],
): void {
  const { id, picked, measures, site, parents } = operator;
  const { recordIndex } = picked;
  let [fields, reads] = [copies.map(({ from }) => twinOf(from[0]!)), operator.reads[0]!];
  if (recordIndex === undefined) reads = { ...reads, fields: [...reads.fields, ...fields] };
  else {
    pickMore(draft, draft.operators[parents[0]!.id] as MapOperator, copies.map(twinPath));
    fields = copies.map((_, index) => String(recordIndex + index));
  }
  const added = copies.map(({ name }, index) => {
    const kind = measures.find((measure) => measure.name === name)?.kind ?? "first";
    return { name: twinOf(name), kind, by: fields[index], site };
  });
  draft.operators[id] = {
    ...operator,
    reads: [reads],
    measures: [...measures, ...added],
    picked: {
      ...picked,
      values: [...picked.values, ...fields.map((name) => getterOf(name))],
      fields: [...picked.fields, ...fields],
      ...(recordIndex !== undefined && { recordIndex: recordIndex + fields.length }),
    },
  };
}

/** Appends the values at these paths to the rows that a map makes for an aggregate. */
function pickMore(draft: Draft, map: MapOperator, paths: readonly Path[]): void {
  const added = paths.map((path) => {
    const get = pathGetter(path);
    const f: Getter = (record) => get(record);
    draft.uses.set(f, useAt(path, "kept") as FieldUses);
    draft.returns.set(f, { kind: "value", parts: [{ path }], uses: NO_USES, isAll: true });
    draft.effects.set(f, { isPure: true, changes: false, reads: false });
    return f;
  });
  const [getters, reads] = [[...map.getters!, ...added], map.reads[0]!];
  draft.operators[map.id] = {
    ...map,
    f: rowMakerOf(getters, map.id),
    getters,
    pickers: [...map.pickers!, ...added],
    reads: [{ ...reads, functions: [...reads.functions!, ...added] }],
  };
}

/**
 * Applies to a graph what the planner has derived from the schemas of its tables. The slots get
 * these rewrites as data, so they neither read metadata nor look into functions for them.
 */

import type { UserFunction } from "../../../../api/dataset/nodes.ts";
import type { Row } from "../../../../formats/rows/make-row.ts";
import { twinOf } from "../../../../formats/rows/twins.ts";
import type { CommonScales } from "../../../../types/data-type.ts";
import { functionOf } from "../../expressions/compile.ts";
import {
  type Expression,
  INPUT,
  resultOf,
  sequence,
  stepsOf,
  UNDEFINED,
} from "../../expressions/expression.ts";
import { NO_EFFECTS, type Path } from "../../expressions/uses.ts";
import { transform } from "../../expressions/walk.ts";
import { addFacts, type Facts } from "../function-facts.ts";
import { getterOf, rowMakerOf, selectorOf } from "../graph-builder.ts";
import type { Getter, Graph, Operator, OperatorOf } from "../operators.ts";
import { type Casts, withCasts } from "./casts.ts";
import { type ComparedTwins, getsCopies, type TwinCopy } from "./verbatim.ts";

export interface Rewrites {
  /** By the ids of operators. */
  readonly casts: Readonly<Record<number, Casts | undefined>>;
  readonly twins: readonly TwinCopy[];
  readonly comparedTwins?: ComparedTwins;
  /** For each source. */
  readonly scales?: readonly (CommonScales | null)[];
}

type MapOperator = OperatorOf<"map" | "flatMap" | "filter">;

/** A graph that is being changed. */
interface Draft extends Facts {
  readonly operators: Operator[];
}

/** The operators keep their ids and their links. */
export function rewrite(graph: Graph, { casts, twins, comparedTwins, scales }: Rewrites): Graph {
  const draft: Draft = {
    operators: graph.operators.map((it) => (casts[it.id] ? withCasts(it, casts[it.id]!) : it)),
    expressions: new Map(graph.expressions),
    compilable: new Map(graph.compilable),
    byFields: new Map(graph.byFields),
    withCalls: new Map(graph.withCalls),
    uses: new Map(graph.uses),
    returns: new Map(graph.returns),
    effects: new Map(graph.effects),
    tracedUses: new Map(graph.tracedUses),
    stateFields: new Map(graph.stateFields),
  };
  const sources = graph.sources.map((it, at) =>
    scales?.[at] ? { ...it, format: it.format.withScales!(scales[at]) } : it,
  );
  for (const id of new Set(twins.map((copy) => copy.id))) {
    const [operator, copies] = [draft.operators[id]!, twins.filter((copy) => copy.id === id)];
    if (operator.kind === "source") {
      const source = sources[operator.source]!;
      const format = source.format.verbatim!.withTwins(copies.map(({ name }) => name));
      sources[operator.source] = { ...source, format };
    } else if (operator.kind === "aggregate") copyInAggregate(draft, operator, copies);
    else draft.operators[id] = copyInMap(draft, operator as MapOperator, copies);
  }
  const hidden = [...new Set(twins.map(({ name }) => twinOf(name)))];
  // Twins are not among the names that a `distinct` expects.
  for (const it of hidden.length > 0 ? draft.operators : [])
    if (it.kind === "distinct")
      draft.operators[it.id] = {
        ...it,
        names: undefined,
        twins: comparedTwins?.[it.id]?.map((from) => twinPath({ from })),
      };
  for (const it of hidden.length > 0 ? graph.operators : [])
    if (getsCopies(it, graph)) draft.operators[it.id] = hiding(draft, it as MapOperator, hidden);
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

function hiding(draft: Draft, filter: MapOperator, except: readonly string[]): Operator {
  const { f: own, reads } = filter;
  const copy: Expression = { kind: "object", parts: [{ value: INPUT, except }] };
  const copyOf = functionOf(copy);
  const f: UserFunction = (record, scope) => own(copyOf(record), scope);
  derive(draft, f, own, (e) => transform(e, (it) => (it.kind === "input" ? copy : it)));
  return { ...filter, f, reads: [{ ...reads[0]!, functions: [f] }] };
}

/** Gives `f`, which calls `own`, what `change` makes of that one's expressions. */
function derive(
  draft: Draft,
  f: object,
  own: object,
  change: (e: Expression) => Expression | undefined,
): void {
  const e = change(draft.expressions.get(own)!);
  if (e === undefined) return;
  addFacts(draft, f, e, draft.effects.get(own)!);
  const compilable = draft.compilable.has(own) && change(draft.compilable.get(own)!);
  if (compilable) draft.compilable.set(f, compilable);
}

function twinPath({ from }: Pick<TwinCopy, "from">): Path {
  return [...from.slice(0, -1), twinOf(from.at(-1)!)];
}

function valueAt(path: Path): Expression {
  return path.reduce<Expression>(
    (of, name) => ({ kind: "field", of, name, isOptional: true }),
    INPUT,
  );
}

function copyInMap(draft: Draft, map: MapOperator, copies: readonly TwinCopy[]): Operator {
  const [{ f: own }, reads] = [map, map.reads[0]!];
  const parts = copies.map((copy) => ({
    name: twinOf(copy.name),
    value: copy.from.length === 0 ? UNDEFINED : valueAt(twinPath(copy)),
  }));
  const names = parts.map(({ name }) => name);
  if (map.selects !== undefined) {
    const selects = [...map.selects, ...names];
    return { ...map, f: selectorOf(selects), selects, reads: [{ ...reads, fields: selects }] };
  }
  const getters = parts.map(({ value }) => functionOf(value));
  // The function returns a literal, which no other code has.
  const f: UserFunction = (record, scope) => {
    const result = own(record, scope) as Row | undefined;
    if (!result) return result;
    for (let i = 0; i < names.length; i++) result[names[i]!] = getters[i]!(record);
    return result;
  };
  derive(draft, f, own, (e) => {
    const literal = resultOf(e);
    if (literal.kind !== "object") return undefined;
    return sequence(stepsOf(e), { ...literal, parts: [...literal.parts, ...parts] });
  });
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
    const f: Getter = functionOf(valueAt(path));
    addFacts(draft, f, valueAt(path), NO_EFFECTS);
    draft.compilable.set(f, valueAt(path));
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

/** What the operators of `narrow.ts` make of a batch: a filter drops rows, a map gives columns. */

import { types } from "node:util";
import { type Batch, type Column, NO_COLUMN } from "../../../api/batch.ts";
import type { Picker } from "../../../api/dataset/nodes.ts";
import type { Expression } from "../expressions/expression.ts";
import { type FieldUse, NO_USES, type Path } from "../expressions/uses.ts";
import { DATA } from "../expressions/value-type.ts";
import { has, readsClock } from "../expressions/walk.ts";
import { functionsAt, type Graph } from "../physical/operators.ts";
import { projectionOf } from "../physical/projections.ts";
import { mayTellLacking } from "../physical/used-fields.ts";
import { filterLoop } from "./batches/batch-loops.ts";
import { backingOff, type ChangeBatch, mappedOf, type Stage } from "./batches/batch-ways.ts";
import { BatchedMap, type MappedFunction } from "./batches/batched-map.ts";
import { asBatch, columnOf, listOf } from "./batches/columns.ts";
import type { LaterFunctions } from "./branches.ts";
import { compiledFilter } from "./compiled/compiled-filter.ts";
import { compiledFlatMap } from "./compiled/compiled-flat-map.ts";
import { compiledMap, filteringMap } from "./compiled/compiled-map.ts";
import { withEditedTexts } from "./compiled/edited-texts.ts";
import { aroundCalls } from "./compiled/foreign/around-calls.ts";
import { Layout, Plans } from "./compiled/layout.ts";
import { withListedFields } from "./compiled/listed-fields.ts";
import { withParsedJson } from "./compiled/parsed-json.ts";
import type { FlowTask } from "./flow-task.ts";
import { withSideLookups } from "./join/side-lookups.ts";
import { settled } from "./narrow.ts";
import { combined, expressionOf, expressionWithCalls, type Narrow } from "./narrow-expressions.ts";
import type { Profile } from "./profile.ts";

/**
 * Each stage gets the rows that those before it have refused. With `maySkip`, the operator is opaque
 * and its task may skip a record.
 */
export function narrowBatches(
  task: FlowTask,
  operator: Narrow,
  scope: object,
  later: LaterFunctions,
  profile: Profile,
  maySkip: boolean,
): Stage[] {
  const [{ graph, progress }, { isLast, arePure, predicates }] = [task, later];
  const asWritten = maySkip ? undefined : callingBatches(task, operator, scope, later);
  const e = expressionOf(graph, operator);
  const functions = functionsAt(operator);
  // `--cache` and `--audit` wrap the clock, and must see the user's own call.
  const isObserved = (it: Expression | undefined) =>
    types.isProxy(Date.now) && it && readsClock(it);
  if (graph.isOptimized === false || functions.some((f) => isObserved(graph.compilable.get(f))))
    return stagesOf([asWritten]);
  const host = { progress, scope };
  const use = operator.pickers ? "kept" : graph.used[operator.id]!;
  const used = projectionOf(use);
  const mayFill = used !== "all" && !mayTellLacking(graph, operator);
  const onDropped = (rows: number) => profile.countDropped(operator.id, rows);
  const compiler =
    (mayCopy: boolean) =>
    (it: Expression): ChangeBatch | undefined => {
      if (isObserved(it)) return undefined;
      if (operator.kind === "flatMap")
        return compiledFlatMap(it, host, { arePure, mayCopy, mayFill, use }, used);
      if (operator.kind === "filter") return compiledFilter(it, host);
      return firstOf([
        predicates.length > 0 &&
          backingOff(filteringMap(it, host, { mayCopy, mayFill, used, predicates }, onDropped)),
        compiledMap(it, host, { mayCopy, mayFill, used }),
      ]);
    };
  // No function gets the keys that are picked, or what a filter computes.
  const isUnseen = isLast || operator.pickers !== undefined || operator.kind === "filter";
  const mayCopy = isUnseen || (arePure && !later.mayCompare(DATA));
  const compile = compiler(mayCopy);
  const listsFields = operator.field === undefined && functions.some((f) => graph.byFields.has(f));
  const listing =
    listsFields && withListedFields(operator, (it) => combined(graph, operator, it), compile);
  // `--cache` and `--audit` replace standard functions, and find their callers in the stack.
  const withCalls = types.isProxy(Date.now) ? undefined : expressionWithCalls(graph, operator);
  const calling =
    withCalls &&
    aroundCalls(withCalls, operator, {
      ...host,
      id: operator.id,
      isLast: mayCopy,
      mayRunAhead: isLast || arePure,
      maySkip,
      isPure: functions.every((f) => graph.effects.get(f)!.isPure),
      isRepeatable: functions.every((f) => isRepeatable(graph, f)),
      compile: (rest) =>
        operator.kind === "map"
          ? compiledMap(rest, host, { mayCopy, mayFill, used })
          : compile(rest),
    });
  const withOthers = (...ways: Ways): Stage[] =>
    calling
      ? [...stagesOf(ways), calling, ...stagesOf([asWritten])]
      : stagesOf([...ways, asWritten]);
  const listed = listing && backingOff(listing);
  if (e === undefined) return withOthers(listed);
  const waysFor = (copies: boolean) =>
    [
      withParsedJson(e, operator, graph, compiler(copies)),
      withSideLookups(e, operator, task, host, copies, compiler(copies)),
      withEditedTexts(e, operator, host, compiler(copies)),
      compiler(copies)(e),
    ].map((it) => it && backingOff(it));
  const ways = waysFor(mayCopy);
  if (ways.at(-1) === undefined) return withOthers(listed);
  const mayTry = !mayCopy && arePure && !has(e, "count");
  const copied = mayTry && unlessCompared(firstOf(waysFor(true))!, later);
  return withOthers(listed, copied, ...ways);
}

type Ways = readonly (ChangeBatch | undefined | false)[];

function stagesOf(ways: Ways): Stage[] {
  const change = firstOf(ways);
  return change ? [{ change }] : [];
}

/**
 * Keeps results with copies of objects, until their types allow a later function to compare two.
 */
function unlessCompared(change: ChangeBatch, { mayCompare }: LaterFunctions): ChangeBatch {
  const verdicts = new Plans<boolean>();
  let isRefused = false;
  return (batch, base) => {
    const result = isRefused ? undefined : change(batch, base);
    if (result)
      isRefused = new Layout(result).planIn(verdicts, ({ type }) => mayCompare(type)) ?? true;
    return isRefused ? undefined : result;
  };
}

/** Gives each batch to the first way that takes it. */
function firstOf(given: Ways): ChangeBatch | undefined {
  const ways = given.flatMap((it) => it || []);
  if (ways.length < 2) return ways[0];
  return (batch, base) =>
    ways.reduce<ReturnType<ChangeBatch>>((result, way) => result ?? way(batch, base), undefined);
}

/** Calls the user's functions in a loop. */
function callingBatches(
  { graph, progress }: FlowTask,
  operator: Narrow,
  scope: object,
  { isLast, arePure }: LaterFunctions,
): ChangeBatch | undefined {
  const mayRunAhead = isLast || arePure;
  const { kind, f, field, id, site } = operator;
  if (kind === "filter") {
    const use: FieldUse = graph.uses.get(f) ?? "kept";
    const uses = field === undefined ? graph.uses.get(f) : new Map([[field, use]]);
    const isPure = graph.effects.get(f)?.isPure === true;
    if (uses === undefined || !(mayRunAhead || isPure)) return undefined;
    const isTrue = (verdict: unknown) => settled(verdict, "filter", site);
    return filterLoop(
      progress,
      id,
      { f, field, scope, isTrue, isPure, isRepeatable: isRepeatable(graph, f) },
      uses,
    );
  }
  const mapping = kind === "map" ? mappingOf(graph, operator) : undefined;
  if (mapping === undefined || mapping.functions.includes(undefined)) return undefined;
  const options = {
    progress,
    id,
    scope: operator.pickers ? undefined : scope,
    isLast,
    mayRunAhead,
  };
  const map = new BatchedMap(mapping.functions as MappedFunction[], options);
  return (batch, base) => {
    const { columns, rows } = map.columnsOf(batch, base) ?? {};
    if (columns === undefined || rows === undefined) return undefined;
    return mappedOf(mapping.batchOf(columns, rows), batch.rows);
  };
}

/** Whether a function's result follows from its record, and nothing shows that it was called. */
function isRepeatable({ effects, expressions, isOptimized }: Graph, f: object): boolean {
  const own = effects.get(f);
  if (isOptimized === false || !own?.isPure || own.reads || own.changes) return false;
  return !has(expressions.get(f)!, "count", "scope");
}

/** The functions of a map, undefined where one needs records, and the batch of their columns. */
interface Mapping {
  readonly functions: readonly (MappedFunction | undefined)[];
  batchOf(columns: Column[], rows: Int32Array): Batch;
}

function mappingOf(graph: Graph, { f, selects, pickers, getters }: Narrow): Mapping | undefined {
  const mapped = (by: Picker): MappedFunction | undefined => {
    if (typeof by === "string") return copying([by]);
    const returned = graph.returns.get(by);
    return (
      returned && {
        f: by,
        returned,
        isPure: graph.effects.get(by)!.isPure,
        isRepeatable: isRepeatable(graph, by),
      }
    );
  };
  if (selects !== undefined) {
    const names = [...new Set(selects)];
    return { functions: names.map(mapped), batchOf: (columns, rows) => ({ names, columns, rows }) };
  }
  if (pickers !== undefined) {
    // A row has the picked values, and then perhaps the record.
    const record = getters!.length > pickers.length ? [copying([])] : [];
    return {
      functions: [...pickers.filter((by) => by !== undefined).map(mapped), ...record],
      batchOf(columns, rows) {
        const values = pickers.map((by) => (by === undefined ? NO_COLUMN : columns.shift()!));
        return asBatch(columnOf(listOf([...values, ...columns])), rows);
      },
    };
  }
  const own = mapped(f as Picker);
  // Such a result may be a promise, which the plain path refuses.
  if (own?.returned.kind === "value" && !own.returned.parts[0]!.path) return undefined;
  return { functions: [own], batchOf: ([column], rows) => asBatch(column!, rows) };
}

/** Stands for a function that gives the value at this path of its record. */
function copying(path: Path): MappedFunction {
  const returned = { kind: "value", parts: [{ path }], uses: NO_USES, isAll: true } as const;
  return { f: undefined, returned, isPure: true, isRepeatable: true };
}

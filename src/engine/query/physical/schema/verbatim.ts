/**
 * Carries columns to the output as the input has them, where their JavaScript values lose
 * something: the text `3.10` of a number in CSV, or the order of a map's keys in Parquet. The
 * reader adds a hidden *twin* of such a column, operators copy it along, and the writer takes the
 * twin.
 *
 * What always holds: no function can see a twin, and none can have changed its column.
 */

import { type DataType, fieldNames, isProven, memberOf } from "../../../../types/data-type.ts";
import { resultOf } from "../../expressions/expression.ts";
import type { FieldUse, Path } from "../../expressions/uses.ts";
import { has } from "../../expressions/walk.ts";
import { PASSES } from "../graph-builder.ts";
import type { Graph, Operator, OperatorOf } from "../operators.ts";
import { usedFields } from "../used-fields.ts";
import { inputsOf, type Origin, originsIn } from "./lineage.ts";
import { type Schemas, spreadFields, typeOf } from "./schemas.ts";

/**
 * An operator gives the field `name` a twin: that of the field at `from` in its input, or with an
 * empty path a missing one.
 */
export interface TwinCopy {
  readonly id: number;
  readonly name: string;
  readonly from: Path;
}

/** By the id of a `distinct` that may get leftover twins: the fields whose twin counts. */
export type ComparedTwins = Readonly<Record<number, readonly Path[] | undefined>>;

/** A search that visits more operators for one column is given up. */
const VISITS_MAX = 1000;

/** The columns of a graph's only output that can come verbatim, and the copies that they need. */
export function planTwins(
  graph: Graph,
  schemas: Schemas,
  hasTwin: (source: number, type: DataType) => boolean,
): { names: string[]; copies: TwinCopy[]; compared: ComparedTwins } {
  const { of } = graph.outputs[0]!;
  const all = graph.outputs.length === 1 ? (fieldNames(schemas.of(of)) ?? []) : [];
  const [usedWith, dropped] = [usesByCompared(graph, all), droppedNames(graph, schemas)];
  const traced = all.flatMap((name) => {
    const found = isProven(memberOf(schemas.of(of), name)) && trace(of, name, schemas, dropped);
    if (!found) return [];
    const [{ copies }, used] = [found, usedWith(found.distincts.map(({ id }) => id))];
    const isPossible = ({ id, name: field }: TwinCopy): boolean => {
      const operator = graph.operators[id]!;
      if (typeof used[id] !== "object") return false;
      // Only a literal can get a further field.
      if (operator.kind === "map" && operator.selects === undefined)
        return resultOf(graph.expressions.get(operator.f)!).kind === "object";
      // Integers make the most groups, for which a twin would nearly double the time.
      if (operator.kind === "aggregate")
        return memberOf(schemas.of(operator), field).kind !== "int";
      return (
        operator.kind !== "source" ||
        hasTwin(operator.source, memberOf(schemas.of(operator), field))
      );
    };
    const isRead = copies.some(({ id }) => graph.operators[id]!.kind === "source");
    return isRead && copies.every(isPossible) ? [{ name, ...found }] : [];
  });
  const copies = new Map(
    traced.flatMap((it) => it.copies).map((it) => [`${it.id} ${it.name}`, it]),
  );
  const compared = comparedTwins(graph, schemas, traced);
  return { names: traced.map(({ name }) => name), copies: [...copies.values()], compared };
}

/**
 * A spread also copies the twin of a field that was renamed or replaced. In a plain chain it equals
 * the twin under the new name, but a join or a `concat` brings records with another one, or none.
 */
function comparedTwins({ operators }: Graph, schemas: Schemas, traced: Trace[]): ComparedTwins {
  if (operators.every(({ parents }) => parents.length <= 1)) return {};
  const [copies, passed] = [
    traced.flatMap((it) => it.copies),
    traced.flatMap((it) => it.distincts),
  ];
  const compared: Record<number, Path[]> = {};
  for (const [id, own] of Map.groupBy(passed, (it) => it.id)) {
    const [paths, type] = [own.map(({ path }) => path), schemas.of(operators[id]!)];
    const nests = ({ kind }: DataType) => kind === "struct" || kind === "tuple";
    const isFlat = type.kind === "struct" && !type.fields.some((it) => nests(it.type));
    const isLeft = (it: TwinCopy) => it.id < id && !paths.some(([name]) => name === it.name);
    if (!isFlat || copies.some(isLeft)) compared[id] = paths;
  }
  return compared;
}

/**
 * What is used of each operator's records, if these `distinct`s may compare a twin. Those on its
 * way to the output may, since records that are written differently are different.
 */
function usesByCompared(graph: Graph, names: string[]): (distincts: number[]) => FieldUse[] {
  const known = new Map<string, FieldUse[]>();
  return (distincts) => {
    if (!known.has(`${distincts}`)) {
      const operators = graph.operators.map((it) =>
        distincts.includes(it.id) || getsCopies(it, graph) ? { ...it, reads: [PASSES] } : it,
      );
      const needed = new Map([[graph.outputs[0]!.of, names]]);
      known.set(`${distincts}`, usedFields(operators, graph, needed));
    }
    return known.get(`${distincts}`)!;
  };
}

/** The fields that a rest pattern or `delete` leaves out. Their twins stay in the record. */
function droppedNames({ operators }: Graph, schemas: Schemas): Set<string> {
  const origins = operators.flatMap((it) => originsIn(schemas.lineageOf(it).result));
  const parts = origins.flatMap((it) => (it.kind === "object" ? it.parts : []));
  return new Set(parts.flatMap(({ except }) => except ?? []));
}

/** Whether it is a filter that reads whole rows of a source, and can get them without twins. */
export function getsCopies(filter: Operator, { uses, effects, expressions }: Graph): boolean {
  if (filter.kind !== "filter" || filter.field !== undefined || uses.has(filter.f)) return false;
  let parent = filter.parents[0]!;
  while (parent.kind === "filter") parent = parent.parents[0]!;
  const onlyReads = effects.get(filter.f)?.changes === false;
  return parent.kind === "source" && onlyReads && !has(expressions.get(filter.f)!, "scope");
}

interface Trace {
  readonly copies: TwinCopy[];
  /** Those that the column passes, and its place in their records. */
  readonly distincts: { readonly id: number; readonly path: Path }[];
}

/** Follows a field back to the sources. False if it may be anything but their unchanged column. */
function trace(
  last: Operator,
  field: string,
  schemas: Schemas,
  dropped: ReadonlySet<string>,
): Trace | false {
  const copies: TwinCopy[] = [];
  const resolveAt = (operator: Operator, path: Path): Found => {
    const { result, input } = schemas.lineageOf(operator);
    return resolve(result, path, { input, dropped });
  };
  const open: (readonly [Operator, Path])[] = [[last, [field]]];
  for (const [operator, path] of open) {
    const [{ id, kind }, name] = [operator, path[0]!];
    if (open.length > VISITS_MAX || kind === "repeat") return false;
    if (kind === "source") {
      if (path.length > 1) return false;
      copies.push({ id, name, from: path });
      continue;
    }
    let [at, found] = [operator, resolveAt(operator, path)];
    const isCopied = kind === "aggregate" || found?.some(({ isAlone }) => isAlone);
    const picker = operator.kind === "aggregate" ? pickerOf(operator) : undefined;
    if (picker && found?.length === 1)
      [at, found] = [picker, resolveAt(picker, found[0]!.path.slice(1))];
    if (found === undefined) return false;
    if (isCopied) {
      const isObject = schemas.of(operator).kind === "struct";
      if (!isObject || path.length > 1 || found.length !== 1) return false;
      const [only, isBlank] = [found[0]!, found[0] === BLANK && kind === "map"];
      if (!isBlank && only.path.length < 2) return false;
      copies.push({ id, name, from: only.path.slice(1) });
      if (isBlank) continue;
    }
    for (const {
      path: [port, ...rest],
    } of found)
      open.push([inputsOf(at)[Number(port)]!, rest]);
  }
  const passed = open.filter(([{ kind }]) => kind === "distinct");
  return { copies, distincts: passed.map(([{ id }, path]) => ({ id, path })) };
}

/** The operator that calls the functions of an aggregate, if it has any. */
function pickerOf({ picked, parents }: OperatorOf<"aggregate">): Operator | undefined {
  return picked.recordIndex === undefined ? undefined : parents[0];
}

/** The places in the input that a value may come from. `isAlone` if it leaves its record. */
type Found = readonly { readonly path: Path; readonly isAlone: boolean }[] | undefined;

/** A field that is set to null. Without a twin of its own, it would get one from a spread. */
const BLANK = { path: [], isAlone: true };

interface Scope {
  readonly input: DataType;
  readonly dropped: ReadonlySet<string>;
}

function resolve(origin: Origin, path: Path, scope: Scope): Found {
  const [first, ...rest] = path;
  const union = (all: readonly Found[]) =>
    all.includes(undefined) ? undefined : all.flatMap((it) => it!);
  switch (origin.kind) {
    case "missing":
      return first === undefined ? [BLANK] : [];
    case "computed":
    case "number":
    case "guess":
    case "list":
    case "member":
    case "side":
      return undefined;
    case "input":
      return [{ path: [...origin.path, ...path], isAlone: first === undefined }];
    case "either": {
      const found = union(origin.items.map((it) => resolve(it, path, scope)));
      // A twin is copied for every record, also where the other branch was taken.
      return first === undefined || found?.some(({ isAlone }) => isAlone) ? undefined : found;
    }
    case "tuple":
      return origin.items[Number(first)] && resolve(origin.items[Number(first)]!, rest, scope);
    case "measure":
      return /^(first|last)$/.test(origin.measure) ? resolve(origin.of, path, scope) : undefined;
    case "object": {
      const found: Found[] = [];
      // A later spread that has lost the field may still have its twin.
      let mayLeak = false;
      for (const { name, origin: part, except } of [...origin.parts].reverse()) {
        if (name !== undefined && name === first)
          return union([...found, resolve(part, rest, scope)]);
        const fields = name === undefined ? spreadFields(typeOf(part, scope.input), except) : [];
        const field = fields.find((each) => each.name === first);
        if (field !== undefined) found.push(resolve(part, path, scope));
        if (field !== undefined && !field.mayBeAbsent) break;
        mayLeak ||= name === undefined && scope.dropped.has(first!);
      }
      return found.length > 0 && !mayLeak ? union(found) : undefined;
    }
  }
}

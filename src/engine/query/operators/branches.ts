/**
 * Hands the records of an operator to several readers. Most columns give each branch objects of
 * its own. So that other records behave alike, a branch that may change them gets copies.
 *
 * A copy loses the identity of objects, which a program may compare. So if a record may hold an
 * object of the program's, such a branch gets the record itself, after those that change nothing.
 * A further one then gets copies of the parts that have changed.
 */

import type { Batch } from "../../../api/batch.ts";
import { reachesObject, saverOfBranch } from "../../task/map/saved-record.ts";
import type { Expression } from "../expressions/expression.ts";
import { isMovable } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import {
  ANY_EFFECTS,
  bothUses,
  type Effects,
  type FieldUse,
  interfere,
  NO_USES,
  useAt,
} from "../expressions/uses.ts";
import { DATA, type ValueType } from "../expressions/value-type.ts";
import { nodesOf } from "../expressions/walk.ts";
import {
  functionsAt,
  type Graph,
  isFilter,
  type Operator,
  pickersAt,
} from "../physical/operators.ts";
import { usesOf } from "../physical/projections.ts";
import { asColumn, sharesObjects } from "./batches/columns.ts";
import { mayCompareObjects } from "./compiled/writers/identities.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import type { FlowTask, Push } from "./flow-task.ts";
import type { WorkLink } from "./work.ts";

/** The operators of a task, and their connections. */
export interface Linked {
  readonly task: FlowTask;
  readonly links: readonly WorkLink[];
}

/** `reader` is undefined for an output. */
export interface Branch {
  readonly push: Push;
  readonly reader?: Operator;
}

export interface Branches {
  /** In the order in which they get a record. */
  readonly ordered: readonly Branch[];
  /** Whether one may change a record that an earlier one has got. */
  readonly changesShared: boolean;
  readonly push: Push;
  /** Whether all can get this batch itself. */
  share(batch: Batch): boolean;
}

export function intoBranches(linked: Linked, from: Operator, given: readonly Branch[]): Branches {
  const { spec, graph } = linked.task;
  const functionsOf = ({ reader }: Branch) => (reader ? functionsFrom(linked, reader) : []);
  const mayChange = (it: Branch) => effectsIn(graph, functionsOf(it)).some(({ isPure }) => !isPure);
  // A call gets its record later, so no other branch may change that afterwards.
  const rankOf = (it: Branch) => Number(mayChange(it)) + Number(functionsOf(it).some(isCall));
  const isData = holdsOnlyData(linked, from);
  const ordered = isData ? given : given.toSorted((a, b) => rankOf(a) - rankOf(b));
  const changing = ordered.filter(mayChange);
  const isAudited = spec.reportsNondeterminism === true;
  const copied = isAudited ? given : isData ? changing : [];
  const saved = copied.length === 0 ? changing.slice(0, -1) : [];
  const takers = ordered.map((branch) => {
    const { push, reader } = branch;
    if (copied.includes(branch))
      return copying(push, isAudited ? "kept" : changeableBy(linked, reader!));
    return saved.includes(branch) ? saving(push, changeableBy(linked, reader!)) : sharing(push);
  });
  return {
    ordered,
    changesShared: copied.length === 0 && changing.length > 0,
    push(first) {
      let record = first;
      for (const take of takers) record = take(record);
    },
    share(batch) {
      // Each branch would parse these lines again.
      if (batch.names.length === 0 && batch.recordAt?.json) return false;
      return !(copied.length + saved.length > 0 && sharesObjects(asColumn(batch)));
    },
  };
}

/** Gives a branch its record, and returns that for the next branch. */
type Taker = (record: unknown) => unknown;

function sharing(push: Push): Taker {
  return (record) => {
    push(record);
    return record;
  };
}

function copying(push: Push, use: FieldUse): Taker {
  const copier = new RecordCopier();
  return sharing((record) => push(reachesObject(record, use) ? copier.copyIfFit(record) : record));
}

function saving(push: Push, use: FieldUse): Taker {
  const saver = saverOfBranch();
  return (record) => {
    const before = reachesObject(record, use) ? saver.save(record) : undefined;
    push(record);
    return before ? before() : record;
  };
}

/** What functions with effects may get of the records that this operator reads. */
function changeableBy(linked: Linked, reader: Operator): FieldUse {
  const { graph } = linked.task;
  const arePure = (all: readonly object[]) => effectsIn(graph, all).every((it) => it.isPure);
  if (arePure(functionsFrom(linked, reader))) return NO_USES;
  if (reader.kind !== "filter" && reader.kind !== "map" && reader.kind !== "flatMap") return "kept";
  if (reader.kind !== "filter") return usesOf(graph, reader) ?? "kept";
  const own = reader.field === undefined ? graph.uses.get(reader.f) : useAt([reader.field], "kept");
  return linked.links
    .filter(([from]) => from === reader.id)
    .map(([, to]) => changeableBy(linked, graph.operators[to]!))
    .reduce<FieldUse | undefined>(bothUses, arePure([reader.f]) ? NO_USES : (own ?? "kept"))!;
}

/** By the id of an operator. Each one of a chain asks about all later ones. */
const knownFunctions = new WeakMap<Linked, Map<number, readonly object[]>>();

/** The user's functions that get an operator's records later in the task. */
function functionsAfter(linked: Linked, { id }: Operator): readonly object[] {
  const known = knownFunctions.get(linked) ?? new Map<number, readonly object[]>();
  knownFunctions.set(linked, known);
  const { operators } = linked.task.graph;
  if (!known.has(id)) {
    const readers = linked.links.filter(([from]) => from === id).map(([, to]) => operators[to]!);
    known.set(
      id,
      readers.flatMap((it) => functionsFrom(linked, it)),
    );
  }
  return known.get(id)!;
}

/**
 * Whether the readers of an operator must get single records, since functions from there on take
 * turns. Batches go on through a filter, a map or a join that has no part in this, unless a call
 * follows, which begins only between two batches.
 */
export function endsBatches(linked: Linked, operator: Operator): boolean {
  if (!mustTakeTurns(linked, operator)) return false;
  const { graph, work } = linked.task;
  if (functionsAfter(linked, operator).some(isCall)) return true;
  const [link, other] = linked.links.filter(([from]) => from === operator.id);
  const reader = graph.operators[link![1]]!;
  if (other || work.shuffles.includes(reader.id) || !/^(map|filter|join)$/.test(reader.kind))
    return true;
  return effectsIn(graph, functionsAt(reader)).some((it) => it.reads || it.changes);
}

/** Whether a function after this operator may change what another one of the task reads. */
function mustTakeTurns(linked: Linked, operator: Operator): boolean {
  const { graph, work } = linked.task;
  const folds = linked.links.some(([, to]) => {
    const reader = graph.operators[to]!;
    return (
      work.shuffles.includes(to) &&
      reader.kind === "aggregate" &&
      reader.measures.some((it) => it.fold)
    );
  });
  // The functions of a fold run before the shuffle too, and have no expression.
  return interfere([
    ...effectsIn(graph, functionsAfter(linked, operator)),
    ...(folds ? [ANY_EFFECTS] : []),
  ]);
}

/** What gets an operator's records later in the task. */
export interface LaterFunctions {
  /** Set if no function of the user's does. */
  readonly isLast: boolean;
  /** Set if they read only their arguments, and change nothing. */
  readonly arePure: boolean;
  /** Given the type of the records: whether one is asynchronous, or may compare two objects. */
  mayCompare(type: ValueType): boolean;
  /** Those of the filters that the records pass before anything else can notice them. */
  readonly predicates: readonly Expression[];
}

export function laterFunctions(linked: Linked, operator: Operator): LaterFunctions {
  const effects = effectsIn(linked.task.graph, functionsAfter(linked, operator));
  return {
    isLast: isLastFunction(linked, operator),
    arePure: effects.every((it) => it.isPure && !it.reads),
    mayCompare: (type) => mayCompareAfter(linked, operator, () => type),
    predicates: predicatesAfter(linked, operator),
  };
}

/**
 * Whether a function after a broadcast join could tell that its probing records share objects, with
 * each other or between their fields. They would not after a shuffle.
 */
export function mayShowSharing(linked: Linked, join: Operator, port: number): boolean {
  const { arePure, mayCompare } = laterFunctions(linked, join);
  // A map with pickers passes its record on.
  const passes = (it: Operator) => pickersAt(it) !== undefined || functionsAt(it).length === 0;
  return (!arePure || mayCompare(DATA)) && !holdsOnlyData(linked, join.parents[port]!, passes);
}

/** Each operator of a chain asks about all later ones, so a type is derived only if it matters. */
function mayCompareAfter(linked: Linked, { id }: Operator, typeIn: () => ValueType): boolean {
  const { graph, work } = linked.task;
  return linked.links.some(([from, to, port]) => {
    if (from !== id || work.shuffles.includes(to)) return false;
    const reader = graph.operators[to]!;
    if (reader.kind === "calls") return true;
    const getsRecord = reader.kind !== "filter" || reader.field === undefined;
    const all = functionsAt(reader).map((f) => graph.expressions.get(f));
    const compares = (e: Expression) =>
      mayCompareObjects(e) && (!getsRecord || mayCompareObjects(e, typeIn()));
    if (all.some((e) => !e || compares(e))) return true;
    let type: ValueType | undefined;
    return mayCompareAfter(
      linked,
      reader,
      () => (type ??= resultType(graph, reader, port, typeIn())),
    );
  });
}

function resultType(graph: Graph, reader: Operator, port: number, given: ValueType): ValueType {
  if (reader.kind === "filter") return given;
  if (reader.kind === "join" && reader.picked[port]!.recordIndex === undefined)
    return isFilter(reader.how) ? given : { kind: "tuple", items: [DATA, DATA].with(port, given) };
  const e = reader.kind === "map" && !reader.pickers && graph.expressions.get(reader.f);
  return e ? typeOf(e, given) : DATA;
}

function isLastFunction(linked: Linked, { id }: Operator): boolean {
  const { links, task } = linked;
  return links.every(([from, to, port]) => {
    const reader = task.graph.operators[to]!;
    if (from !== id || task.work.shuffles.includes(to)) return true;
    const calls = /^(filter|calls)$/.test(reader.kind) || reader.reads[port]!.functions?.length;
    return !calls && isLastFunction(linked, reader);
  });
}

function predicatesAfter(linked: Linked, { id }: Operator): Expression[] {
  const { graph, work } = linked.task;
  const [link, other] = linked.links.filter(([from]) => from === id);
  const reader = link && !other ? graph.operators[link[1]] : undefined;
  if (reader?.kind !== "filter" || reader.field !== undefined) return [];
  const e = graph.expressions.get(reader.f);
  const isStored = work.outputs.some((it) => it.id === id);
  return e && isMovable(e) && !isStored ? [e, ...predicatesAfter(linked, reader)] : [];
}

/** A `mapAsync` or `mapBatches` stands for its function and all later ones, with any effects. */
function functionsFrom(linked: Linked, reader: Operator): object[] {
  if (linked.task.work.shuffles.includes(reader.id)) return [];
  if (reader.kind === "calls") return [reader];
  return [...functionsAt(reader), ...functionsAfter(linked, reader)];
}

function isCall(it: object): boolean {
  return Reflect.get(it, "kind") === "calls";
}

function effectsIn({ effects }: Graph, functions: readonly object[]): Effects[] {
  return functions.map((f) => effects.get(f) ?? ANY_EFFECTS);
}

/**
 * Whether each object in an operator's records was made for that record. The operators on their way
 * must also pass `allows`, except for filters and joins.
 */
function holdsOnlyData(
  linked: Linked,
  operator: Operator,
  allows: (operator: Operator) => boolean = () => true,
): boolean {
  const { graph, work } = linked.task;
  if (work.inputs.some(({ root, isStored }) => isStored && root === operator.id)) return true;
  if (operator.kind === "source") {
    const { only, lookingAt, guarantee } = graph.sources[operator.source]!.format;
    return only !== undefined || lookingAt !== undefined || guarantee === "string";
  }
  if (work.shuffles.includes(operator.id))
    return operator.kind !== "groups" || typeof operator.each === "number";
  const makesData = (f: object) =>
    graph.expressions.has(f) && !nodesOf(graph.expressions.get(f)!).some(mayGiveKnownObject);
  return (
    operator.kind !== "calls" &&
    (operator.kind === "filter" || functionsAt(operator).every(makesData)) &&
    (/^(filter|join)$/.test(operator.kind) || allows(operator)) &&
    linked.links.every(
      ([from, to]) => to !== operator.id || holdsOnlyData(linked, graph.operators[from]!, allows),
    )
  );
}

function mayGiveKnownObject(e: Expression): boolean {
  if (e.kind !== "constant") return e.kind === "opaque" || e.kind === "scope";
  return typeof e.value === "object" && e.value !== null;
}

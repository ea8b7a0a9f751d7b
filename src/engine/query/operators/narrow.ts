/**
 * The operators that call a function for each record, and hand on the result at once. Each is one
 * closure, which calls that of the next operator. Each has code of its own, so V8 joins them.
 */

import { type Batch, valueAt } from "../../../api/batch.ts";
import type { Site, UserFunction } from "../../../api/dataset/nodes.ts";
import { ownCopy } from "../../../base/compiled.ts";
import { show } from "../../../base/wording/show.ts";
import { nearest } from "../../../base/wording/suggest.ts";
import { isTwin } from "../../../formats/rows/twins.ts";
import { getterOf } from "../physical/graph-builder.ts";
import type { Getter, Operator, OperatorOf } from "../physical/operators.ts";
import { asColumn } from "./batches/columns.ts";
import { type FlowTask, type Push, refusedAt } from "./flow-task.ts";
import type { PacedResults } from "./paced-results.ts";
import type { Meter } from "./profile.ts";

export function narrowPush(
  { id, kind, f, field, site, calls }: OperatorOf<"map" | "flatMap" | "filter">,
  scope: object,
  next: Push,
  meter: Meter,
  takeAll: TakeAll = () => false,
  paced?: PacedResults,
): Push {
  if (calls.length === 0) return ownCopy(id, planned)(f, next);
  const call = { f, scope, next, check: (result: unknown) => settled(result, kind, site) };
  meter.edge.isCounted = kind !== "flatMap";
  if (kind === "map") return ownCopy(id, mapping)(call, meter);
  if (kind === "flatMap" && paced !== undefined) {
    return (record) => {
      const results = f(record, scope);
      if (Array.isArray(results) || !takeAll(results))
        paced.pushAll(iterableOf(results, site), next);
    };
  }
  if (kind === "flatMap")
    return ownCopy(id, flattening)(
      { ...call, check: (results) => iterableOf(results, site) },
      takeAll,
    );
  return ownCopy(id, filtering)(call, meter, field === undefined ? undefined : getterOf(field));
}

/** May take all results of a `flatMap` at once, in the place of `next`; false if it has not. */
type TakeAll = (results: unknown) => boolean;

/** `check` refuses a result that the method cannot take, and else returns it. */
interface Call<Checked = unknown> {
  readonly f: UserFunction;
  readonly scope: object;
  readonly next: Push;
  readonly check: (result: unknown) => Checked;
}

function planned(f: UserFunction, next: Push): Push {
  return (record) => next(f(record));
}

/** It measures itself, as does a filter. One more closure would cost 5 ns for each record. */
function mapping({ f, scope, next, check }: Call, { profile, edge }: Meter): Push {
  return (record) => {
    const isTimed = --edge.left <= 0 || profile.sampling !== undefined;
    if (isTimed) profile.enter(edge);
    next(check(f(record, scope)));
    if (isTimed) profile.leave(edge);
  };
}

function flattening({ f, scope, next, check }: Call<Iterable<unknown>>, takeAll: TakeAll): Push {
  return (record) => {
    const results = f(record, scope);
    if (Array.isArray(results)) for (let i = 0; i < results.length; i++) next(results[i]);
    else if (!takeAll(results)) for (const result of check(results)) next(result);
  };
}

function filtering(
  { f, scope, next, check }: Call,
  { profile, edge }: Meter,
  get: Getter | undefined,
): Push {
  return (record) => {
    const isTimed = --edge.left <= 0 || profile.sampling !== undefined;
    if (isTimed) profile.enter(edge);
    const verdict = f(get === undefined ? record : get(record), scope);
    if (verdict === true || (verdict !== false && check(verdict))) next(record);
    if (isTimed) profile.leave(edge);
  };
}

/** Refuses a promise, which would count as a record, or as true. */
export function settled(result: unknown, method: string, site: Site): unknown {
  if (!(result instanceof Promise)) return result;
  result.catch(() => undefined);
  const advice = method === "map" ? "Use mapAsync()." : "Wait for it in a mapAsync() before.";
  throw refusedAt(site, `The function of ${method}() returned a promise. ${advice}`);
}

/** Checks what the function of a `flatMap` has returned. */
export function iterableOf(results: unknown, site: Site): Iterable<unknown> {
  settled(results, "flatMap", site);
  const iterable = results as
    | Partial<Iterable<unknown> & AsyncIterable<unknown>>
    | null
    | undefined;
  if (iterable?.[Symbol.iterator] !== undefined) return results as Iterable<unknown>;
  const message =
    iterable?.[Symbol.asyncIterator] === undefined
      ? `The function of flatMap() returned ${show(results)}. Return an array of records, [] for ` +
        "none, or yield them in a function*."
      : "The function of flatMap() is async. Wait in a mapAsync() before it.";
  throw refusedAt(site, message);
}

/**
 * Watches the fields that an operator gets by name. A program that is not type-checked may have
 * misspelt one, which would look like a missing value in every record.
 */
export class FieldWatch {
  readonly #site: Site;
  readonly #fields: readonly string[];
  #unseen: readonly string[];
  #sample: object | undefined;
  #hasRecords = false;

  private constructor(fields: readonly string[], site: Site) {
    this.#fields = fields;
    this.#unseen = fields;
    this.#site = site;
  }

  /** Undefined if the program names no field of the parent `port`. */
  static of(operator: Operator, port: number): FieldWatch | undefined {
    const { fields } = operator.reads[port]!;
    if (fields.length === 0 || (operator.kind === "join" && operator.isRuntimeFilter))
      return undefined;
    return new FieldWatch(fields, operator.calls[0]?.site ?? operator.site);
  }

  before(next: Push, id: number): Push {
    return ownCopy(id, watching)((record) => this.#look(record), next);
  }

  /** Whether the batch has a column for each field, and a record has had each. */
  seesAll({ names, recordAt }: Batch): boolean {
    if (!this.#fields.every((name) => names.includes(name))) return false;
    if (recordAt === undefined) this.#unseen = [];
    return this.#unseen.length === 0;
  }

  /** For records that are stored, and so reach the operator through no `Push`. */
  lookAtAll(batch: Batch): void {
    if (this.#unseen.length === 0 || this.seesAll(batch)) return;
    const records = asColumn(batch);
    for (const row of batch.rows) if (!this.#look(valueAt(records, row))) return;
  }

  /** Returns whether a field is still unseen. */
  #look(record: unknown): boolean {
    const fields: object = Object(record);
    this.#hasRecords = true;
    if (typeof record === "object") this.#sample ??= record ?? undefined;
    if (this.#unseen.some((name) => hasField(fields, name)))
      this.#unseen = this.#unseen.filter((name) => !hasField(fields, name));
    return this.#unseen.length > 0;
  }

  /** Warns of each field that none of the task's records had. */
  finish(task: FlowTask): void {
    const sample = this.#sample;
    for (const name of this.#hasRecords ? this.#unseen.filter((it) => !isTwin(it)) : []) {
      const advice =
        sample === undefined || Array.isArray(sample)
          ? "These records have no fields. Pass a function instead of a name."
          : spellingAdvice(name, sample);
      task.warn(
        this.#site,
        `No record of a task has a field ${show(name)}, so it counts as missing. ${advice}`,
      );
    }
  }
}

/** A getter of the record's class is a field. What every object inherits is none. */
function hasField(record: object, name: string): boolean {
  return name in Object.prototype ? Object.hasOwn(record, name) : name in record;
}

function watching(look: (record: unknown) => boolean, next: Push): Push {
  let isLooking = true;
  return (record) => {
    if (isLooking) isLooking = look(record);
    next(record);
  };
}

/** The record may lack the columns that no operator names, so its fields are not listed. */
function spellingAdvice(name: string, sample: object): string {
  const meant = nearest(name, Object.keys(sample));
  if (meant !== undefined) return `Did you mean ${show(meant)}?`;
  return name.includes(".")
    ? "A name is not a path. For a nested field, pass a function."
    : "sheaf peek shows the fields of a file.";
}

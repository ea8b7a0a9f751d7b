/**
 * What the operators of one attempt share.
 *
 * This folder is what the tasks of a dataset run. `flow.ts` connects the operators of a task, and
 * `flow-attempts.ts` runs records through them. Operators such as `join/` and `aggregate/` have a
 * folder each, with their row form and their batch form. They build on `shuffle/`, on `vectors/`
 * (columns that own their values), `batches/` (columns in flight) and `encoding/` (records and keys
 * as bytes). `collect/` makes batches of single records.
 */

import type { Batch } from "../../../api/batch.ts";
import type { Context } from "../../../api/context.ts";
import { type Site, WARN, type WarningScope } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { SheafError } from "../../../base/error.ts";
import type { AttemptContext } from "../../task/attempt-context.ts";
import type { AttemptHost } from "../../task/step-code.ts";
import type { AnyTaskSpec } from "../../task/task-spec.ts";
import type { WholeGraph } from "../physical/add-writers.ts";
import type { Operator } from "../physical/operators.ts";
import type { Work } from "./work.ts";

export interface FlowTask extends AttemptHost {
  readonly graph: WholeGraph;
  readonly work: Work;
  readonly spec: AnyTaskSpec;
  readonly context: AttemptContext;
  /** Adds a warning about a line of the program to the attempt's result. */
  readonly warn: (site: Site, message: string) => void;
  readonly watcher?: FlowWatcher | undefined;
}

type Take = (key: unknown, value: unknown) => void;

/** Follows records through the operators, for `sheaf replay`. */
export interface FlowWatcher {
  /** Wraps the function that takes the task's input. */
  readonly before: (take: Take, current: () => RecordOrigin) => Take;
  /** Wraps the function that takes what an operator gives. */
  readonly after: (operator: Operator, next: Push) => Push;
}

/** Takes a record. It returns when the record has gone as far as it can. */
export type Push = (record: unknown) => void;

/** Takes the records of a batch, whose row 0 has the ordinal `base`. */
export type TakeBatch = (batch: Batch, base: number) => void;

/** An operator that keeps or writes what it gets, so that a record cannot be taken back. */
export interface Sink {
  /** Throws what `push` would throw because of the record, and changes nothing. */
  check(record: unknown): void;
  push: Push;
  /** False if it has taken no record of the batch, and must get them one by one. */
  takeBatch?(batch: Batch, base?: number): boolean;
  /** Set if a function of the user's may fail in `takeBatch`, which then needs its `base`. */
  readonly callsUser?: boolean;
  /** Set if it takes a batch in pieces. Gives the first of them. */
  readonly firstPiece?: (batch: Batch) => Batch & { readonly left?: Int32Array | undefined };
  /** Called after the last record. */
  finish?(): void | Promise<void>;
  /** Closes its files after a failure. */
  discard?(): void;
}

/** What the second argument of a function has besides its sides. */
export function scopeOf(task: FlowTask, site: Site): WarningScope & Pick<Context, "count"> {
  let hasWarned = false;
  const warn = (message: () => string): void => {
    if (!hasWarned) task.warn(site, message());
    hasWarned = true;
  };
  return { count: task.context.count, [WARN]: warn };
}

/** An error about a value of a record, shown with a line of the program. */
export function refusedAt(site: Site, message: string): SheafError {
  return errorAt(site, new SheafError("VALUE_INVALID", message));
}

const MAKERS: ReadonlySet<Operator["kind"]> = new Set(["map", "flatMap", "calls", "groups"]);

/** The line that has made an operator's records, which is where an unfit field comes from. */
export function makerOf(operator: Operator): Site {
  for (let at: Operator | undefined = operator; at !== undefined; at = at.parents[0]) {
    if (at.parents.length > 1) break;
    const isOwn = at.calls.some(({ method }) => method !== "select" && method !== "take");
    if (isOwn && MAKERS.has(at.kind)) return at.site;
  }
  return operator.site;
}

/**
 * Runs an operator that has foreign calls as two: one makes the calls for the rows of a batch, and
 * the next compiles the rest (`split-calls.ts`). Rows that its loop refuses get the rest as a
 * generated function, since the user's own would repeat their calls.
 */

import { type Batch, type Column, valueAt } from "../../../../../api/batch.ts";
import type { Site } from "../../../../../api/dataset/nodes.ts";
import { stackOf } from "../../../../../api/defined-in.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { isCausedByRecord } from "../../../../task/record-failure.ts";
import { functionOf } from "../../../expressions/compile.ts";
import type { Expression } from "../../../expressions/expression.ts";
import type { FieldUse } from "../../../expressions/uses.ts";
import { hasAll } from "../../batches/batch-loops.ts";
import {
  backingOff,
  type ChangeBatch,
  mappedOf,
  OddRows,
  type Stage,
} from "../../batches/batch-ways.ts";
import { BatchedMap, type MapOptions } from "../../batches/batched-map.ts";
import {
  asBatch,
  asColumn,
  columnOf,
  isWhole,
  listOf,
  narrowedTo,
  sharesObjects,
} from "../../batches/columns.ts";
import type { Push } from "../../flow-task.ts";
import { iterableOf, settled } from "../../narrow.ts";
import type { Narrow } from "../../narrow-expressions.ts";
import { compiledMap } from "../compiled-map.ts";
import { Layout, Plans } from "../layout.ts";
import { type SplitCalls, splitCalls } from "./split-calls.ts";

export interface CallOptions extends MapOptions {
  readonly scope: object;
  /** Set if a row whose call throws is left to the user's function, which may be tried again. */
  readonly maySkip: boolean;
  readonly isPure: boolean;
  readonly isRepeatable: boolean;
  readonly compile: (rest: Expression) => ChangeBatch | undefined;
}

interface Split extends SplitCalls {
  readonly restOf: (pair: unknown, scope: object) => unknown;
}

interface Running {
  readonly split: Split;
  readonly operands: ChangeBatch;
  readonly calls: BatchedMap;
  readonly rest: ChangeBatch | undefined;
}

const plansByExpression = new WeakMap<Expression, Plans<Split>>();

/** With `isLast`, the results may have copies of objects. */
export function aroundCalls(e: Expression, operator: Narrow, options: CallOptions): Stage {
  const { f, kind, field, sides, site } = operator;
  const plans = plansByExpression.get(e) ?? new Plans<Split>();
  plansByExpression.set(e, plans);
  const { progress, scope, isPure, isRepeatable, maySkip } = options;
  const hasResources = sides.some(({ node }) => node.kind === "resource");
  const all = new Map<Split, Running>();
  const start = (split: Split): Running => {
    const [names, values] = split.counts.map((length) =>
      Array.from({ length }, (_, at) => `${at}`),
    );
    const ofOperands = new Map<string, FieldUse>(names!.map((name) => [name, "kept"]));
    const uses = new Map<string, FieldUse>().set("0", split.uses).set("1", ofOperands);
    const parts = values!.map((name) => ({ name }));
    const returned = { kind: "list", parts, uses, isAll: false } as const;
    const own = { f: split.calls, returned, isPure, isRepeatable };
    const calls = new BatchedMap([own], { ...options, endsAtError: maySkip });
    const operands: ChangeBatch = split.operands
      ? backingOff(compiledMap(split.operands, options, { mayCopy: true }))
      : ({ rows }) => ({ ...listOf([]), rows });
    return { split, operands, calls, rest: options.compile(split.rest) };
  };
  const asWritten = (record: unknown) => () =>
    f(field === undefined ? record : (record as Record<string, unknown>)[field], scope);
  let now: Running | undefined;
  let given: Batch | undefined;
  const odd = new OddRows();
  let hasFailedOften = false;
  const change: ChangeBatch = (batch, base) => {
    const records = asColumn(batch);
    if (sharesObjects(records)) return undefined;
    if (hasFailedOften) {
      hasFailedOften = false;
      return undefined;
    }
    const split = new Layout(batch, undefined, maySkip).planIn(plans, (input) => {
      const found = splitCalls(e, input, {
        hasResources,
        isFilter: kind === "filter",
        maySkip,
        isRepeatable,
      });
      return found && { ...found, restOf: functionOf(found.rest) };
    });
    if (split === undefined || (split.copies && !options.isLast)) return undefined;
    now = all.get(split) ?? start(split);
    all.set(split, now);
    given = batch;
    const operands = now.rest && now.operands(batch, base);
    if (operands === undefined || operands.left) return undefined;
    const { uses } = split;
    const isPart = typeof uses === "object" && !isWhole(batch);
    if (isPart && !hasAll(batch, uses)) return undefined;
    const own = isPart ? columnOf({ names: batch.names, columns: batch.columns }) : records;
    let called: ReturnType<BatchedMap["columnsOf"]>;
    try {
      called = now.calls.columnsOf(pairsOf(own, asColumn(operands), batch.rows), base);
    } catch (error) {
      throw ownError(error, site, asWritten(valueAt(records, progress.read().ordinal - base)));
    }
    if (called === undefined) return undefined;
    noteFastPath("foreign calls", called.rows.length);
    if (operands.columns.length > 0) noteFastPath("foreign operands", called.rows.length);
    const { columns, rows, hasFailed } = called;
    hasFailedOften = !odd.allows(batch.rows, rows.length, hasFailed);
    const pairs = pairsOf(records, columns[0]!, rows);
    return { ...mappedOf(pairs, batch.rows, rows.length, hasFailed), hasTriedNext: hasFailed };
  };
  const plain = (pair: unknown, next: Push): void => {
    const [record] = pair as unknown[];
    let result: unknown;
    try {
      result = now!.split.restOf(pair, scope);
    } catch (error) {
      throw ownError(error, site, asWritten(record));
    }
    if (kind === "flatMap") for (const each of iterableOf(result, site)) next(each);
    else if (kind === "map") next(result);
    else if (settled(result, kind, site)) next(record);
  };
  const rest: ChangeBatch = (pairs, base) => {
    const result = now!.rest!(pairs, base);
    return result && kind === "filter" ? narrowedTo(given!, result.rows) : result;
  };
  const unlessRefused = backingOff(change);
  return {
    // The function itself is quicker for one row that a speculative loop has left.
    change: (batch, base) => (batch.rows.length > 1 ? unlessRefused(batch, base) : undefined),
    rest: { change: rest, plain },
  };
}

function pairsOf(one: Column, other: Column, rows: Int32Array): Batch {
  return asBatch(columnOf(listOf([one, other])), rows);
}

/**
 * The error of the user's function has its line and its names, and may come from an earlier
 * statement. If the function has a state, its second call may fail for that reason, or not at all.
 * The first error then gets the line of the operator, unless it has one of its own.
 */
function ownError(error: unknown, site: Site, call: () => unknown): unknown {
  if (!isCausedByRecord(error) || !(error instanceof Error)) return error;
  try {
    call();
  } catch (own) {
    const isSame = own instanceof Error && own.message === error.message;
    if (isSame || own instanceof TypeError || own instanceof RangeError) return own;
  }
  Reflect.set(error, "stack", error.stack + stackOf(site).replace(/^.*/, ""));
  return error;
}

/** Runs the plan of a map (`map-plan.ts`) on batches, and makes columns of what it computes. */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfFlags,
  NO_COLUMN,
  rowRange,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { isCallOf, nodesOf } from "../../expressions/walk.ts";
import type { Projection } from "../../physical/projections.ts";
import { type ChangeBatch, mappedOf, OddRows } from "../batches/batch-ways.ts";
import { asBatch, narrowedTo } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import { type HeldResults, ResultColumn } from "../batches/result-column.ts";
import { ResultDictionary } from "../batches/result-dictionary.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { Layout, Plans } from "./layout.ts";
import { loopedLists } from "./looped-lists.ts";
import { MapPlan, type Results } from "./map-plan.ts";
import { parsedTexts } from "./parsed-texts.ts";
import { fusedFilter } from "./rewrites/fused-filter.ts";
import { testedMatch, withReadFields } from "./rewrites/read-fields.ts";
import { withStoredSplits } from "./rewrites/split-lists.ts";
import { bind, type LoopHost, uncut } from "./row-loop.ts";
import { ResultParts } from "./runtime/result-parts.ts";
import { ResultTexts } from "./runtime/result-texts.ts";
import { ResultDecimals } from "./writers/decimal-writer.ts";
import { ENCODINGS, type Encoding, valueIndexOf } from "./writers/encodings.ts";

type Result =
  | Int32Array
  | Float64Array
  | ResultParts
  | ResultTexts
  | ResultDictionary
  | ResultDecimals
  | ResultColumn;

/** So many rows show whether the filters after a map are selective. */
const TRIED_ROWS = 512;

const plansByExpression = new WeakMap<Expression, Plans<MapPlan>>();
/** The `valueIndexOf` of what an encoding could not hold, once for each such encoding. */
const variedByExpression = new WeakMap<Expression, number[]>();

export interface MapOptions {
  /** Set if no later function of this task could tell objects from copies. */
  readonly mayCopy: boolean;
  /** Other fields may be undefined. */
  readonly used?: Projection;
  /** Set if a field that a record lacks may be undefined instead. */
  readonly mayFill?: boolean;
  readonly gives?: Results;
  /** For "filtered": those of the filters that alone get the results. */
  readonly predicates?: readonly Expression[];
  /** False if the function must run as written on such records. */
  readonly takes?: (record: ValueType) => boolean;
}

export function compiledMap(e: Expression, host: LoopHost, options: MapOptions): ChangeBatch {
  const { mayCopy, mayFill = false, used = "all", gives = "one", predicates } = options;
  if (!mayCopy && nodesOf(e).some((it) => isCallOf(it, "requireUnchanged"))) return () => undefined;
  const plans = plansByExpression.get(e) ?? new Plans<MapPlan>();
  plansByExpression.set(e, plans);
  const held: HeldResults = { bytes: 0, hasChangeable: false };
  const passed = gives === "one" ? undefined : { count: 0, rows: new Int32Array(BATCH_ROWS_MAX) };
  const [copies, odd] = [new ReusingBudget(), new OddRows()];
  const buffers = new Map<number, Result>();
  const varied = variedByExpression.get(e) ?? [];
  variedByExpression.set(e, varied);
  const resultAt = (encoding: Encoding, at: number): Result => {
    const key = ENCODINGS.length * at + ENCODINGS.indexOf(encoding);
    if (!buffers.has(key)) buffers.set(key, resultFor(encoding, held));
    return buffers.get(key)!;
  };
  const usedAsText = JSON.stringify(used);
  const wanted = { lists: loopedLists(e), parsed: parsedTexts(e) };
  const change: ChangeBatch = (batch, base) => {
    const layout = new Layout(
      batch,
      wanted,
      gives,
      mayCopy,
      mayFill,
      uncut.has(e),
      usedAsText,
      ...(predicates ?? []),
    );
    const plan = layout.planIn(plans, (input) => {
      if (options.takes?.(input.type) === false) return undefined;
      const read = withReadFields(e, gives === "listed" ? "all" : used, mayFill);
      const own = gives === "one" && !uncut.has(e) ? withStoredSplits(read) : read;
      const whole = predicates ? fusedFilter(read, predicates, input.type) : own;
      const bound = whole && bind(whole, input, e);
      return bound && new MapPlan(bound, { mayCopy, gives, varied, used });
    });
    if (!plan?.isPossible) return undefined;
    const { columns, loopColumns } = layout;
    if (!plan.takes(columns) || (!mayCopy && plan.repeatsObjectOf(columns))) return undefined;
    const results = plan.encodings.map(resultAt);
    if (held.bytes > 0)
      for (const it of buffers.values()) if (it instanceof ResultColumn) it.clear();
    held.bytes = 0;
    if (passed) passed.count = 0;
    const arrays = results.map((it) =>
      ArrayBuffer.isView(it)
        ? it
        : "codes" in it
          ? it.codes
          : "places" in it
            ? it.places
            : it.numbers,
    );
    let count = plan.loop
      ? plan.loop.run(host, loopColumns, batch.rows, base, [held, passed, ...results, ...arrays])
      : batch.rows.length;
    const hasFailed = count === undefined;
    if (count === undefined) {
      if (results.some(isFull)) {
        // Each new plan is compiled and warmed up again, so all unfit encodings go at once.
        for (const [at, it] of results.entries())
          if (isFull(it) || (it instanceof ResultDictionary && it.isTooVaried))
            varied.push(valueIndexOf(plan.encodings, at));
        plans.clear();
        buffers.clear();
        return change(batch, base);
      }
      const failed = host.progress.read().ordinal - base;
      count = plan.loop!.keepsEarlierRows ? batch.rows.indexOf(failed) : 0;
      while (passed?.rows[passed.count - 1] === failed) passed.count--;
    }
    if (!odd.allows(batch.rows, count, hasFailed)) return void results.forEach(forgetRows);
    const origins = passed?.rows.subarray(0, passed.count) ?? batch.rows.subarray(0, count);
    const rows = gives === "listed" ? rowRange(0, origins.length) : origins;
    const computed = results.map((it, at): Column => {
      if (it instanceof Float64Array) return { kind: "date", values: it, mayLack: true };
      if (it instanceof ResultDecimals)
        return { kind: "number", values: it.numbers, mayLack: true };
      if (plan.encodings[at] === "integers") return NO_COLUMN;
      return it instanceof Int32Array ? columnOfFlags(it) : it.take(rows);
    });
    const integers = (at: number) => results[at] as Int32Array;
    const copy = (index: number, at?: number): Column => {
      if (gives !== "listed") return columns[index]!;
      const from = at === undefined ? origins : integers(at).subarray(0, rows.length);
      return gathered(columns[index]!, from, copies);
    };
    copies.release();
    const made = { rows, buffers: copies, copy, integers, computed: (at: number) => computed[at]! };
    const result = narrowedTo(asBatch(plan.assemble(made), rows), rows);
    const mapped = mappedOf(result, batch.rows, count, hasFailed);
    return gives === "listed" ? { ...mapped, origins } : mapped;
  };
  return change;
}

/** A map that drops rows which later filters would drop. It refuses batches unless that pays. */
export function filteringMap(
  e: Expression,
  host: LoopHost,
  options: MapOptions,
  onDropped?: (rows: number) => void,
): ChangeBatch {
  const { predicates, ...others } = options;
  const match = testedMatch(e, options.used ?? "all", predicates![0]!);
  const map = match
    ? compiledMap(match, host, { ...others, gives: "guarded" })
    : compiledMap(e, host, { ...options, gives: "filtered" });
  let [given, passed] = [0, 0];
  return (batch, base) => {
    const pays = match !== undefined || given < TRIED_ROWS || 2 * passed < given;
    const result = pays ? map(batch, base) : undefined;
    if (result === undefined) return undefined;
    const count = batch.rows.length - (result.left?.length ?? 0);
    onDropped?.(count - result.rows.length);
    given += count;
    passed += result.rows.length;
    noteFastPath("fused filters", count);
    return result;
  };
}

function isFull(result: Result): boolean {
  return "isFull" in result && result.isFull;
}

function forgetRows(result: Result): void {
  if (result instanceof ResultColumn) result.begin();
  else if (result instanceof ResultParts) result.count = 0;
  else if (result instanceof ResultTexts) result.to.position = 0;
}

function resultFor(encoding: Encoding, held: HeldResults): Result {
  if (encoding === "flags" || encoding === "integers") return new Int32Array(BATCH_ROWS_MAX);
  if (encoding === "parts") return new ResultParts();
  if (encoding === "texts") return new ResultTexts();
  if (encoding === "decimals" || encoding === "fractions") return new ResultDecimals();
  if (encoding === "times") return new Float64Array(BATCH_ROWS_MAX);
  return encoding === "dictionary" || encoding === "labels"
    ? new ResultDictionary()
    : new ResultColumn(encoding === "dates", held);
}

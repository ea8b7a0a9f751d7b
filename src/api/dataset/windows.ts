/**
 * Window functions: what `window` computes for each record from the others of its group. Each is a
 * measure with a frame. `engine/query/operators/window/` computes them.
 */

import { jobInvalid } from "../../base/error.ts";
import { checkArity } from "../arity.ts";
import { checkBy, checkCount, checkFlag, wrongArgument } from "./arguments.ts";
import type { By, ValueOf } from "./fields.ts";
import {
  type Measure,
  type Measures,
  measureOf,
  measuresOf,
  type NullableTotal,
  type Numeric,
  OF,
  withNullableSum,
} from "./measures.ts";
import type { Frame, MeasureNode, SortOrder } from "./nodes.ts";

const UNIT_MS = { seconds: 1e3, minutes: 6e4, hours: 36e5, days: 864e5 } as const;

/**
 * The aggregates that a window offers. For `countDistinct` and `quantile`, the values of one frame
 * must fit in memory.
 */
export interface FrameMeasures<T> extends Omit<Measures<T>, "sum" | "list" | "minBy" | "maxBy"> {
  /** The exact sum. As in SQL, it is `undefined` if the frame has only missing values. */
  sum<const B extends Numeric<T>>(by: B): Measure<NullableTotal<ValueOf<T, B>>>;
}

/**
 * How far a frame reaches back: by `rows`, by a `range` if the first sort key is a number, or by a
 * duration if it is a date. A day has 24 hours.
 */
export type Distance =
  | { readonly rows: number }
  | { readonly range: number }
  | { readonly seconds: number }
  | { readonly minutes: number }
  | { readonly hours: number }
  | { readonly days: number };

/** What `window` passes to its function. Its own aggregates cover the whole group. */
export interface WindowMeasures<T> extends FrameMeasures<T> {
  /** The position in the group, from 1. */
  rowNumber(): Measure<number>;
  /** Records with equal sort keys share a rank, and leave a gap after it: 1, 1, 3. */
  rank(): Measure<number>;
  /** The rank without gaps: 1, 1, 2. */
  denseRank(): Measure<number>;
  /** The value of the record `offset` rows earlier; 1 by default. */
  lag<const B extends By<T, unknown>>(by: B, offset?: number): Measure<ValueOf<T, B> | undefined>;
  /** The value of the record `offset` rows later; 1 by default. */
  lead<const B extends By<T, unknown>>(by: B, offset?: number): Measure<ValueOf<T, B> | undefined>;
  /**
   * Aggregates from the start of the group to this record: `ROWS UNBOUNDED PRECEDING`. With `ties`,
   * it includes later records with equal sort keys, as SQL does if `ORDER BY` has no frame.
   */
  running(options?: { readonly ties?: boolean }): FrameMeasures<T>;
  /**
   * Moving aggregates of this record and those before it, both ends included. As with SQL's `RANGE`,
   * a range or a duration also includes later records with the same first sort key.
   */
  preceding(distance: Distance): FrameMeasures<T>;
}

function ranking(name: string, frame: Frame) {
  return function rank(...given: unknown[]) {
    checkArity(`of.${name}()`, given, 0);
    return measureOf(rank, { kind: "count", by: undefined, frame });
  };
}

function shifted(frame: "lag" | "lead") {
  const call = `of.${frame}()`;
  return function shift(...given: unknown[]) {
    checkArity(call, given, 2);
    const [by, distance] = [checkBy(call, given[0]), checkCount(call, given[1] ?? 1, 0)];
    return measureOf(shift, { kind: "first", by, frame, distance });
  };
}

function framed(fields: Pick<MeasureNode, "frame" | "distance">): object {
  const methods = Object.entries(OF).map(([kind, plain]) => [
    kind,
    function measure(...given: unknown[]) {
      return measureOf(measure, { ...plain(...given).node, ...fields });
    },
  ]);
  return Object.fromEntries(methods);
}

function preceding(given: unknown): object {
  const [[unit = "", size] = [], ...others] = Object.entries(Object(given));
  if (others.length === 0 && typeof size === "number" && size >= 0 && Number.isFinite(size)) {
    if (unit === "rows") return framed({ frame: unit, distance: checkCount("rows", size, 0) });
    if (unit === "range") return framed({ frame: unit, distance: size });
    // The product has a rounding error for 1.001 seconds.
    const distance = Number((size * UNIT_MS[unit as "days"]).toPrecision(15));
    if (Object.hasOwn(UNIT_MS, unit)) return framed({ frame: "duration", distance });
  }
  const wanted = "one of rows, range, seconds, minutes, hours and days, such as { rows: 6 }";
  throw wrongArgument("of.preceding()", wanted, given);
}

const WINDOW_OF = Object.freeze({
  ...OF,
  rowNumber: ranking("rowNumber", "running"),
  rank: ranking("rank", "rank"),
  denseRank: ranking("denseRank", "denseRank"),
  lag: shifted("lag"),
  lead: shifted("lead"),
  running: (options?: unknown) =>
    framed({ frame: checkFlag("of.running()", "ties", options) ? "peers" : "running" }),
  preceding,
});

/** Calls the function that `window` was given. @throws SheafError `JOB_INVALID`. */
export function windowMeasuresOf(describe: unknown, orders: readonly SortOrder[]): MeasureNode[] {
  const measures = measuresOf(describe, "window()", WINDOW_OF);
  for (const { kind, frame = "" } of measures) {
    if (/^(list|minBy|maxBy)$/.test(kind))
      throw jobInvalid(
        `window() does not support of.${kind}(). Compute it with aggregate(), and join the result.`,
      );
    if (/rank/i.test(frame) && orders.length === 0)
      throw jobInvalid(`of.${frame}() needs an order. Call sortBy() directly before window().`);
    if (/range|duration/.test(frame) && orders.length === 0)
      throw jobInvalid(`A ${frame} in of.preceding() needs a sortBy() directly before window().`);
  }
  return measures.map(withNullableSum);
}

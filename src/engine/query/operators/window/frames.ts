/**
 * The window functions. Each takes amortized constant time for a row, however wide its frame is.
 * Only a moving `fold` starts again for each frame, and a `quantile` shifts its sorted values.
 */

import { withoutNull } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { isExactTime } from "../../../../base/fine-date.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { Vector } from "../vectors/vector.ts";
import type { GroupRows } from "./group-rows.ts";
import type { FrameState } from "./held-values.ts";
import { isWithin, type Position, positionOf } from "./positions.ts";

type Window = OperatorOf<"window">;

/** One measure over the rows of a group. */
export interface WindowFunction {
  /** The first position that it may still read. */
  oldest: number;
  /** Begins a group. */
  readonly start: () => void;
  /** Called for each position in turn. */
  readonly addResult: (position: number, to: Vector) => void;
  /** Set if it needs all rows before its first result. */
  readonly scan: ((position: number) => void) | undefined;
}

/** The window with the picked values of its key and its order alone. */
export function sortingOf(window: Window): Window {
  const { picked, measures } = window;
  const values = picked.values.slice(0, picked.values.length - measures.length);
  return { ...window, picked: { ...picked, values } };
}

export function frameOf(
  window: Window,
  index: number,
  state: FrameState,
  rows: GroupRows,
): WindowFunction {
  const measure = window.measures[index]!;
  const { frame, distance = 0 } = measure;
  const input = window.picked.values.length - window.measures.length + index;
  const start = () => state.start(0);
  const add = (position: number) => state.add(0, rows.valueAt(input, position));
  let [end, total]: [number, unknown] = [0, undefined];
  switch (frame) {
    case undefined: {
      const addResult = (position: number, to: Vector): void => {
        if (position === 0) total = state.finish();
        to.add(total);
      };
      return windowFunction(start, addResult, add);
    }
    case "running":
      return windowFunction(start, (position, to) => {
        add(position);
        to.add(state.snapshot ? state.snapshot() : state.finish());
      });
    case "peers":
      return windowFunction(start, (position, to) => {
        if (position > 0 && position < end) return to.add(total);
        end = position;
        do add(end++);
        while (rows.has(end) && rows.isPeer(end));
        total = state.snapshot ? state.snapshot() : state.finish();
        to.add(total);
      });
    case "lag":
    case "lead":
      return shifted(input, frame === "lag" ? -distance : distance, rows);
    case "rank":
    case "denseRank":
      return ranks(frame === "denseRank", rows);
    default:
      return moving(sortingOf(window), measure, input, state, rows);
  }
}

function windowFunction(
  start: () => void,
  addResult: WindowFunction["addResult"],
  scan?: WindowFunction["scan"],
): WindowFunction {
  return { oldest: Number.POSITIVE_INFINITY, start, addResult, scan };
}

const STATELESS = (): void => undefined;

function shifted(input: number, offset: number, rows: GroupRows): WindowFunction {
  const own = windowFunction(STATELESS, (position, to) => {
    const other = position + offset;
    own.oldest = Math.max(0, other);
    if (other < 0 || (offset > 0 && !rows.has(other))) return to.add(undefined);
    const { columns, start } = rows.blockAt(other);
    to.addFrom(columns[input]!, rows.start + other - start);
  });
  return own;
}

function ranks(isDense: boolean, rows: GroupRows): WindowFunction {
  let rank = 0;
  return windowFunction(STATELESS, (position, to) => {
    if (!rows.isPeer(position)) rank = 1 + (isDense && position > 0 ? rank : position);
    to.add(rank);
  });
}

function moving(
  sorting: Window,
  measure: MeasureNode,
  input: number,
  state: FrameState,
  rows: GroupRows,
): WindowFunction {
  const { frame, distance = 0 } = measure;
  const { picked, descending } = sorting;
  const key = picked.values.length - descending.length;
  const isReversed = frame !== "rows" && descending[0];
  const reaches = (earlier: Position, later: Position, by: number): boolean =>
    isReversed ? isWithin(later, earlier, by) : isWithin(earlier, later, by);
  const axis = (at: number): Position => {
    if (frame === "rows") return at;
    const { columns, start } = rows.blockAt(at);
    const column = withoutNull(columns[key]!);
    // The sink has checked their type.
    if (column.kind === "number" || column.kind === "date") {
      const value = column.values[rows.start + at - start]!;
      if (column.kind === "number" || isExactTime(value)) return value;
    }
    return positionOf(rows.valueAt(key, at), measure);
  };
  const valueAt = (at: number) => rows.valueAt(input, at);
  const way = measure.fold ? refolding : state.remove ? subtracting : stacking;
  const slide = way(state, valueAt);
  let [low, high] = [0, 0];
  let result: unknown;
  const start = (): void => {
    low = high = 0;
  };
  const own = windowFunction(start, (position, to) => {
    // Peers have one frame. Missing keys come last, and are peers of each other alone.
    if (position < high) return to.add(result);
    const [here, isFirst] = [axis(position), high === 0];
    const isMissing = Number.isNaN(here);
    do high++;
    while (frame !== "rows" && rows.has(high) && (isMissing || reaches(here, axis(high), 0)));
    while (low < position && !reaches(axis(low), here, distance)) low++;
    own.oldest = low;
    result = slide(low, high, isFirst);
    to.add(result);
  });
  return own;
}

/** Gives the result for the positions [low, high). Within a group, neither end moves back. */
type Slide = (low: number, high: number, isFirst: boolean) => unknown;

/** For states from which a value can be taken out again. */
function subtracting(state: FrameState, valueAt: (position: number) => unknown): Slide {
  let [first, end] = [0, 0];
  return (low, high, isFirst) => {
    while (!isFirst && first < low && state.remove!(valueAt(first))) first++;
    if (isFirst || first < low) {
      state.start(0);
      first = end = low;
    }
    for (; end < high; end++) state.add(0, valueAt(end));
    return state.finish();
  };
}

function refolding(state: FrameState, valueAt: (position: number) => unknown): Slide {
  return (low, high) => {
    state.start(0);
    for (let at = low; at < high; at++) state.add(0, valueAt(at));
    return state.finish();
  };
}

/** For aggregates that choose one of their values: a queue made of two stacks. */
function stacking(state: FrameState, valueAt: (position: number) => unknown): Slide {
  const choose = (earlier: unknown, later: unknown): unknown => {
    state.start(0);
    state.add(0, earlier);
    state.add(0, later);
    return state.finish();
  };
  /** The result of each suffix of the rows before `middle`, and that of those from there on. */
  const suffixes: unknown[] = [];
  let recent: unknown;
  let [middle, end] = [0, 0];
  return (low, high, isFirst) => {
    if (isFirst || low >= middle) {
      middle = end = high;
      suffixes.length = 0;
      for (let at = high - 1; at >= low; at--)
        suffixes.push(choose(valueAt(at), at === high - 1 ? valueAt(at) : suffixes.at(-1)));
    }
    for (; end < high; end++) recent = end === middle ? valueAt(end) : choose(recent, valueAt(end));
    const older = suffixes[middle - 1 - low];
    return end === middle ? older : choose(older, recent);
  };
}

/** Converts between attempts and positions on the timeline. */

import type { Lane } from "./lanes.ts";
import type { SlotTimes, TimeSpan } from "./slot-times.ts";

/** Converts a range of the width, from 0 to 1, to CSS properties. */
export function percents(from: number, to: number): { left: string; width: string } {
  return { left: `${100 * from}%`, width: `${100 * (to - from)}%` };
}

/** Returns the lane of a slot; undefined if the slot's worker is hidden. */
export function laneOf(lanes: readonly Lane[], slot: number): Lane | undefined {
  return lanes.find(({ first, last }) => slot >= first && slot < last);
}

/**
 * The middle of the visible part of an attempt; without an attempt, the middle of the visible time.
 */
export function middleOf(times: SlotTimes, at: number, { fromMs, toMs }: TimeSpan): number {
  if (at < 0) return (fromMs + toMs) / 2;
  const [start, end] = [times.rows[at]!.startMs, times.endMsAt(at)];
  if (end < fromMs || start > toMs) return (fromMs + toMs) / 2;
  return (Math.max(fromMs, start) + Math.min(toMs, end)) / 2;
}

/** The position at which an attempt is drawn; undefined if it is not visible. */
export function boxOf(
  times: SlotTimes,
  at: number,
  lanes: readonly Lane[],
  { fromMs, toMs }: TimeSpan,
): Record<"left" | "width" | "top" | "height", string> | undefined {
  const row = times.rows[at];
  const lane = row && laneOf(lanes, row.slot);
  if (row === undefined || lane === undefined) return undefined;
  const share = (ms: number): number => (ms - fromMs) / (toMs - fromMs);
  const [left, right] = [share(row.startMs), share(times.endMsAt(at))];
  if (right < 0 || left > 1) return undefined;
  const place = percents(Math.max(0, left), Math.min(1, right));
  return { ...place, top: `${lane.top}px`, height: `${lane.height}px` };
}

export interface Hit {
  readonly lane: Lane;
  readonly ms: number;
  /** The attempt, if the lane belongs to one slot. */
  readonly at?: number;
}

/** Finds the attempt under the pointer or, in a worker's lane, the time. */
export function hitTest(
  { clientX, clientY }: MouseEvent,
  canvas: HTMLCanvasElement,
  lanes: readonly Lane[],
  times: SlotTimes,
  span: TimeSpan,
): Hit | undefined {
  const box = canvas.getBoundingClientRect();
  const y = clientY - box.top;
  const lane = lanes.find(({ top, height }) => y >= top - 1 && y <= top + height + 1);
  if (lane === undefined) return undefined;
  const msOfPixel = (span.toMs - span.fromMs) / box.width;
  const ms = span.fromMs + (clientX - box.left) * msOfPixel;
  if (lane.last - lane.first > 1) return { lane, ms };
  const at = times.after(lane.first, ms - 2 * msOfPixel);
  const isThere = at < times.firstOf(lane.last) && times.rows[at]!.startMs <= ms + 2 * msOfPixel;
  return isThere ? { lane, ms, at } : undefined;
}

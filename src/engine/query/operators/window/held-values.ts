/**
 * `countDistinct` and `quantile` in a window. In `aggregate` they see a group's values once, and may
 * spill them. A window needs a result for each row, so it holds the values of one frame.
 */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import { type Accumulator, interpolate, numberOf } from "../../aggregates/aggregate.ts";
import { writeKey } from "../encoding/keys.ts";
import { refusedAt } from "../flow-task.ts";
import { RankedNumbers } from "./ranked-numbers.ts";

/** What a frame needs of an aggregate. It has only the group 0. */
export type FrameState = Pick<Accumulator, "start" | "add" | "remove" | "finish" | "snapshot">;

/** A key in a Map takes this besides its characters. */
const ENTRY_BYTES = 64;
/** A Map holds fewer entries than this. */
const ENTRIES_MAX = 2 ** 24;

/** Undefined for a measure whose accumulator serves a window. */
export function heldValues(measure: MeasureNode, bytesMax: number): FrameState | undefined {
  const checkSize = (bytes: number): void => {
    if (bytes <= bytesMax) return;
    throw refusedAt(
      measure.site,
      `The values of of.${measure.kind}() in window() do not fit in ${sizeInWords(bytesMax)}. Raise --memory, or compute it with aggregate() and join the result.`,
    );
  };
  if (measure.kind === "countDistinct") return distinctValues(measure, checkSize);
  return measure.kind === "quantile" ? sortedValues(measure, checkSize) : undefined;
}

function distinctValues({ site }: MeasureNode, checkSize: (bytes: number) => void): FrameState {
  const [counts, writer] = [new Map<string, number>(), new ByteWriter()];
  let bytes = 0;
  const change = (value: unknown, by: 1 | -1): true => {
    if (value === undefined || value === null) return true;
    writer.position = 0;
    writeKey(writer, value, site);
    const key = writer.bytes.toString("latin1", 0, writer.position);
    const count = (counts.get(key) ?? 0) + by;
    if (count === 0 || count === by) bytes += by * (ENTRY_BYTES + key.length);
    checkSize(counts.size < ENTRIES_MAX ? bytes : Number.POSITIVE_INFINITY);
    if (count === 0) counts.delete(key);
    else counts.set(key, count);
    return true;
  };
  return {
    start() {
      counts.clear();
      bytes = 0;
    },
    add: (_, value) => void change(value, 1),
    remove: (value) => change(value, -1),
    finish: () => counts.size,
  };
}

function sortedValues(measure: MeasureNode, checkSize: (bytes: number) => void): FrameState {
  const values = new RankedNumbers();
  /** NaN comes after all others, and is only counted. */
  let nans = 0;
  return {
    start() {
      values.clear();
      nans = 0;
    },
    add(_, value) {
      const number = numberOf(value, measure);
      if (Number.isNaN(number)) nans++;
      else if (number !== undefined) {
        checkSize(Float64Array.BYTES_PER_ELEMENT * values.count);
        // 0 and -0 are one value.
        values.add(number + 0);
      }
    },
    remove(value) {
      const number = numberOf(value, measure);
      if (Number.isNaN(number)) nans--;
      else if (number !== undefined) values.remove(number);
      return true;
    },
    finish() {
      const { count } = values;
      if (count + nans === 0) return undefined;
      const at = measure.share! * (count + nans - 1);
      const ranked = (rank: number) => (rank < count ? values.at(rank) : Number.NaN);
      return interpolate(ranked(Math.floor(at)), ranked(Math.ceil(at)), at % 1);
    },
  };
}

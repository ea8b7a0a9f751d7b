/** `list`. Its values go through the shuffle, and its state is always the number 0. */

import type { Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { SheafError } from "../../../base/error.ts";
import { LIST_BYTES_MAX } from "../../../base/limits.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { AggregateFunction, ShuffledValues } from "./aggregate.ts";
export const list: AggregateFunction = {
  takes: "values",
  isOrderSensitive: true,
  shuffles: "inOrder",
  resultType: (item) => ({ kind: "list", item }),
  accumulator: ({ site }) => ({
    extraBytes: 0,
    check() {},
    start() {},
    add() {},
    write: (_, to) => to.number(0),
    merge: (from) => void from.number(),
    finish: (values) => collect(values, site),
  }),
};

function collect(values: ShuffledValues, site: Site): unknown[] {
  const all: unknown[] = [];
  for (let bytes = 0; values.next(); all.push(values.value())) {
    // An array holds eight bytes for each value.
    bytes += Math.max(8, values.bytes.end - values.bytes.position);
    if (bytes <= LIST_BYTES_MAX) continue;
    const message =
      `of.list() cannot hold the values of one group: they take more than ${sizeInWords(LIST_BYTES_MAX)}. ` +
      "Use groupBy().flatMap((key, records) => ...), which reads a group of any size.";
    throw errorAt(site, new SheafError("RECORD_TOO_LARGE", message));
  }
  return all;
}
